// A child process with a tree open, which can be killed or stopped. It runs from the source.
import { bundleSource } from '@backpack/test-cluster/bundle-source'
import { LineProcess } from '@backpack/test-cluster/line-process'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { TreeAddress } from '../../src/tree/open-tree.js'
import type { Order, Reply } from './tree-child.js'

let main: string | undefined

function bundledChild(): string {
  main ??= bundleSource(join(import.meta.dirname, 'tree-child.ts'))
  return main
}

export class TreeProcess {
  readonly #process = new LineProcess(process.execPath, [bundledChild()])

  /** Resolves once its tree is open. Killed when the test ends, if it still runs; it also ends when this process does. */
  static async start(address: TreeAddress, options: object = {}): Promise<TreeProcess> {
    const child = new TreeProcess()
    onTestFinished(() => child.kill())
    await child.ask({ what: 'open', address, options })
    return child
  }

  get pid(): number {
    return this.#process.pid
  }

  async create(path: string, data: string, { ephemeral = false } = {}): Promise<void> {
    await this.ask({ what: 'create', path, data, ephemeral })
  }

  /** Resolves once it is held. */
  async takeTurn(path: string): Promise<void> {
    await this.ask({ what: 'turn', path })
  }

  /** One command at a time. */
  async ask(order: Order): Promise<Reply> {
    const reply = await this.#process.call<Reply>(order)
    if (reply.error !== undefined) throw new Error(`The child: ${reply.error}`)
    return reply
  }

  signal(signal: NodeJS.Signals): void {
    this.#process.signal(signal)
  }

  async kill(): Promise<void> {
    await this.#process.end()
  }
}
