// Runs the commands of the manual for a single store, section by section, with directories and a port of its own.
import { readProcedures, runAsTyped } from '@backpack/test-cluster/page-commands'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { StoreOptions } from '../../src/index.js'
import { runDaemon, type RunningDaemon } from '../helpers/daemon.js'

export const sections = readProcedures()

/** A machine as the page describes it. Its store runs in this process, and each command in its own. */
export class Machine {
  readonly #root = temporaryDirectory()
  readonly #storeOptions: Partial<StoreOptions>
  #daemon: RunningDaemon | undefined
  url = ''

  constructor(storeOptions: Partial<StoreOptions> = {}) {
    this.#storeOptions = storeOptions
    for (const folder of ['/var/lib', '/backup', '/mnt/larger'])
      mkdirSync(this.path(folder), { recursive: true })
  }

  /** Where a path of the page is. */
  path(path: string): string {
    return join(this.#root, path)
  }

  async start(): Promise<void> {
    const path = this.path('/var/lib/backpack')
    this.#daemon = await runDaemon({ storeOptions: { ...this.#storeOptions, path } })
    this.url = this.#daemon.url
  }

  async stop(): Promise<void> {
    if (this.#daemon === undefined) throw new Error('The store was not started')
    await this.#daemon.drain()
    await this.#daemon.store.close()
  }

  /** Runs all commands of a section. Rejects when one of them fails. Returns what they printed. */
  async run(heading: string): Promise<string> {
    const commands = sections.get(heading)
    if (commands === undefined) throw new Error(`The page has no section ${heading}`)
    let printed = ''
    for (const command of commands) printed += await this.runCommand(command)
    return printed
  }

  async runCommand(command: string): Promise<string> {
    if (command === 'systemctl stop backpack-store') await this.stop()
    else if (command === 'systemctl start backpack-store') await this.start()
    else
      return runAsTyped(command, {
        root: this.#root,
        here: new Map([['http://127.0.0.1:10001/', this.url]]),
      })
    return ''
  }
}
