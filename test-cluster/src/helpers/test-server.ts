// One `backpack start`, as its owner and its application see it. It ends with the test, and prints a transcript if that fails.
import { randomUUID } from 'node:crypto'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFailed } from 'vitest'
import { freePorts } from '../servers/free-port.js'
import { runHosted } from './command-host.js'
import { type CommandResult, type RunningCommand, startCommand } from './run-command.js'
import type { sharedServers } from './shared-servers.js'
import { temporaryDirectory } from './temporary-directory.js'

/** Only guards against hangs. The server may have workers and a million photos. */
const startMsMax = 300_000

export interface TestServerOptions {
  /** The root of a built checkout. Default: BACKPACK_MODEL_BUILD, or this checkout. */
  readonly build?: string
  readonly directory?: string
  readonly disks?: readonly string[]
  /** Default: another free one at each start. */
  readonly port?: number
  /** Further options of `backpack start`. */
  readonly args?: readonly string[]
  /** The environment of the server and the commands. */
  readonly env?: Readonly<Record<string, string>>
  /** The path of a module that the server loads first. */
  readonly preload?: string
  /** For servers that share a transcript. The caller then prints it. */
  readonly transcript?: string[]
}

export class TestServer {
  readonly directory: string
  readonly transcript: string[]
  /** Changes with each start, unless the port is given. */
  url = ''
  /** Set it before a start to upgrade or roll back. */
  build: string
  /** Set while the server runs. */
  process: RunningCommand | undefined
  readonly #options: TestServerOptions
  #clusterArgs: string[] = []

  constructor(options: TestServerOptions = {}) {
    this.#options = options
    this.directory = options.directory ?? join(temporaryDirectory(), 'data')
    this.build = options.build ?? process.env['BACKPACK_MODEL_BUILD'] ?? join(import.meta.dirname, '../../..')
    this.transcript = options.transcript ?? []
    if (options.transcript === undefined) onTestFailed(() => console.log(this.transcript.join('\n')))
  }

  get #program(): string {
    return join(this.build, 'packages/store/bin/backpack.cjs')
  }

  /** Resolves after the start message, which waits a few seconds for readiness. Rejects with the output of a refused start. */
  async start(...further: string[]): Promise<this> {
    const { disks = [], args = [], env, port = 0, preload } = this.#options
    const words = ['start', this.directory, `--port=${port}`, ...disks.map((disk) => `--disk=${disk}`)]
    words.push(...args, ...further, ...this.#clusterArgs)
    this.transcript.push(`backpack ${words.join(' ')} &`)
    const flags = preload && {
      NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --import ${pathToFileURL(preload).href}`,
    }
    this.process = startCommand(this.#program, words, { env: { ...env, ...flags } })
    this.url = (await this.process.printed(/Serving \S+ at (\S+)[^]*Ctrl-C stops it/, startMsMax))[1]!
    return this
  }

  async untilReady(): Promise<void> {
    await expect.poll(async () => (await fetch(`${this.url}/-/ready`, { method: 'HEAD' })).status).toBe(200)
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    if (this.process === undefined) return
    this.transcript.push(`kill -${signal} %1`)
    this.process.kill(signal)
    await this.process.ended()
    this.process = undefined
  }

  async restart(signal?: NodeJS.Signals): Promise<this> {
    await this.stop(signal)
    return this.start()
  }

  /** Runs `backpack` with exactly these words. */
  async command(...words: string[]): Promise<CommandResult> {
    const result = await runHosted(this.#program, words, { env: { ...this.#options.env } })
    const output = (result.stdout + result.stderr).trim().replaceAll(/^/gm, '    ')
    if (!words.includes('--json'))
      this.transcript.push(`backpack ${words.join(' ')}  # exit code ${result.code}\n${output}`)
    return result
  }

  /** Adds --file, unless the command names the directory. */
  attempt(...words: string[]): Promise<CommandResult> {
    return this.command(...words, ...(words.includes(this.directory) ? [] : ['--file', this.directory]))
  }

  /** Like attempt(), but expects success. Returns the standard output. */
  async run(...words: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.attempt(...words)
    expect(code, `backpack ${words.join(' ')}\n${stderr}`).toBe(0)
    return stdout
  }

  async status<Status = { alarms: { code: string; message: string; remedy: string }[] }>(): Promise<Status> {
    return JSON.parse(await this.run('status', '--json')) as Status
  }

  /** An unsigned request for an object of the bucket `photos`. */
  request(name: string, init?: RequestInit): Promise<Response> {
    return fetch(`${this.url}/photos/${name.split('/').map(encodeURIComponent).join('/')}`, init)
  }

  /** Undefined for a missing object. A failure is returned as a content that no object has. */
  async read(name: string): Promise<Buffer | undefined> {
    const response = await this.request(name)
    const bytes = Buffer.from(await response.arrayBuffer())
    if (response.status === 404) return undefined
    return response.ok ? bytes : Buffer.from(`status ${response.status}`)
  }

  /** Uploads or deletes. */
  async write(name: string, body: Buffer | string | undefined): Promise<void> {
    const response = await this.request(
      name,
      body === undefined ? { method: 'DELETE' } : { method: 'PUT', body },
    )
    expect(response.ok, await response.text()).toBe(true)
  }

  /** The XML of the listing, which must fit on one page. */
  async listing(): Promise<string> {
    const text = await (await fetch(`${this.url}/photos?encoding-type=url`)).text()
    expect(text).toContain('<IsTruncated>false')
    return text
  }

  async names(): Promise<string[]> {
    return [...(await this.listing()).matchAll(/<Key>([^<]*)/g)].map(([, name]) => decodeURIComponent(name!))
  }

  /** Backs this server up, and returns the restored one, which is not started. Both commands may report problems. */
  async restore(target = temporaryDirectory()): Promise<TestServer> {
    const restored = this.#successor()
    for (const words of [
      ['backup', this.directory, target],
      ['restore', target, restored.directory],
    ]) {
      const { code, stderr } = await this.command(...words)
      expect([0, 3], stderr).toContain(code)
    }
    return restored
  }

  /** Stops this server, and returns one that has taken over from a copy of the disk. That one is not started. */
  async takeOver(disk = this.#options.disks?.[0] ?? join(this.directory, 'store-1')): Promise<TestServer> {
    await this.stop()
    const successor = this.#successor()
    cpSync(disk, successor.directory, { recursive: true, preserveTimestamps: true })
    await successor.run('takeover', successor.directory)
    return successor
  }

  /** Stops this server, and makes it the first member of a new cluster. It is not started. */
  async migrate({ zooKeeper, redis }: ReturnType<typeof sharedServers>): Promise<this> {
    await this.stop()
    const name = randomUUID()
    const args = [
      '--advertise=127.0.0.1',
      `--store-port=${await freePorts(3)}`,
      `--zookeeper=${zooKeeper.connectString}`,
      `--root=/${name}`,
      `--redis=${redis.map(({ address }) => address).join()}`,
    ]
    await this.run('migrate', this.directory, ...args, `--queue-key=${name}`)
    this.#clusterArgs = args
    return this
  }

  /** Returns a further machine for the cluster of this migrated server. It is not started. */
  async newMember(): Promise<TestServer> {
    const member = this.#successor()
    member.#clusterArgs = [
      ...this.#clusterArgs.filter((each) => !each.startsWith('--store-port=')),
      `--store-port=${await freePorts(3)}`,
      `--cluster-secret-file=${join(this.directory, 'cluster-secret')}`,
    ]
    return member
  }

  #successor(): TestServer {
    const directory = join(temporaryDirectory(), 'data')
    return new TestServer({ ...this.#options, build: this.build, disks: [], directory })
  }
}
