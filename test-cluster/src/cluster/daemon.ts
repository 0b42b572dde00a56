// Runs a store, coordinator or replicator in its own process, started as a user starts it.
import { get } from 'node:http'
import { ServerProcess } from '../servers/server-process.js'
import type { ClusterMember } from './cluster-member.js'

const responseMs = 2_000

export interface DaemonSettings {
  readonly name: string
  readonly port: number
  /** Holds a store's data or a coordinator's spool. */
  readonly directory: string
  /** The file to run. */
  readonly program: string
  readonly args: readonly string[]
  readonly env: NodeJS.ProcessEnv
  /** These URLs return 200 when it is ready. */
  readonly readyUrls: readonly string[]
  readonly logPath: string | undefined
}

export class Daemon implements ClusterMember {
  readonly #settings: DaemonSettings
  #process: ServerProcess | undefined

  constructor(settings: DaemonSettings) {
    this.#settings = settings
  }

  get name(): string {
    return this.#settings.name
  }

  get directory(): string {
    return this.#settings.directory
  }

  get port(): number {
    return this.#settings.port
  }

  /** Without a trailing slash. */
  get url(): string {
    return `http://127.0.0.1:${this.port}`
  }

  get address(): string {
    return this.url
  }

  get pid(): number {
    return this.#process?.pid ?? 0
  }

  get running(): boolean {
    return this.#process?.running === true
  }

  /** The tail of its output since its last start. */
  get output(): string {
    return this.#process?.output ?? ''
  }

  /** Resolves when its output since its last start matches. Rejects when it exits before that, or on timeout. */
  async printed(pattern: RegExp): Promise<RegExpExecArray> {
    if (this.#process === undefined) throw new TypeError(`${this.name} was never started`)
    return this.#process.printed(pattern)
  }

  /** Also for the first start. Rejects with its output when it does not become ready. */
  async restart(): Promise<void> {
    await this.kill()
    const { name, args, env, logPath, readyUrls } = this.#settings
    this.#process = new ServerProcess(process.execPath, [this.#settings.program, ...args], { env, logPath })
    await this.#process.serves(name, async () => (await Promise.all(readyUrls.map(isReady))).every(Boolean))
  }

  async kill(): Promise<void> {
    this.#process?.kill('SIGKILL')
    await this.#process?.ended()
  }

  /** Sends SIGTERM, so that it finishes requests in flight. Resolves when it has exited. */
  async stop(): Promise<void> {
    await this.#process?.stop()
  }

  /** Suspends the process. Its connections stay open, but it does not respond. */
  freeze(): void {
    this.#process?.kill('SIGSTOP')
  }

  thaw(): void {
    this.#process?.kill('SIGCONT')
  }
}

function isReady(url: string): Promise<boolean> {
  return new Promise((resolve) => {
    const request = get(url, { agent: false, timeout: responseMs }, (response) => {
      response.resume()
      resolve(response.statusCode === 200)
    })
    request.on('timeout', () => request.destroy())
    request.on('error', () => resolve(false))
  })
}
