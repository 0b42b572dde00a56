import { type Daemon, type DaemonOptions, startDaemon, Store, type StoreOptions } from '@backpack/store'
import { pino } from 'pino'
import { onTestFinished } from 'vitest'
import { freePort } from '../servers/free-port.js'
import { temporaryDirectory } from './temporary-directory.js'

export interface StoreNodeOptions {
  readonly id?: string
  /** By default the whole disk may be used, and writes are not synced. */
  readonly store?: Partial<StoreOptions>
  readonly daemon?: Partial<DaemonOptions>
}

/** A real store with its daemon in this process. */
export class StoreNode {
  readonly id: string
  readonly host = '127.0.0.1'
  readonly #options: StoreNodeOptions
  #path = temporaryDirectory()
  #port = 0
  #running: { readonly store: Store; readonly daemon: Daemon } | undefined

  private constructor(options: StoreNodeOptions) {
    this.id = options.id ?? '1'
    this.#options = options
    onTestFinished(() => this.stop())
  }

  /** Runs on a free port until the test ends. */
  static async start(options: StoreNodeOptions = {}): Promise<StoreNode> {
    const node = new StoreNode(options)
    // No other process may take the port while the node is stopped.
    node.#port = await freePort()
    await node.restart()
    return node
  }

  /** The directory of the store. */
  get path(): string {
    return this.#path
  }

  get port(): number {
    return this.#port
  }

  /** Without a trailing slash. */
  get url(): string {
    return `http://${this.host}:${this.port}`
  }

  get store(): Store {
    if (this.#running === undefined) throw new Error(`Node ${this.id} is stopped`)
    return this.#running.store
  }

  async stop(): Promise<void> {
    const running = this.#running
    this.#running = undefined
    await running?.daemon.drain()
    await running?.store.close()
  }

  /** Starts at the same port with the same data. */
  async restart(): Promise<void> {
    await this.stop()
    const { store: storeOptions, daemon: daemonOptions } = this.#options
    const store = await Store.open({
      reserveBytes: 0,
      durability: 'os',
      ...storeOptions,
      path: this.#path,
    })
    const daemon = await startDaemon({
      host: this.host,
      port: this.#port,
      log: pino({ level: 'silent' }),
      limits: { drainMs: 100 },
      ...daemonOptions,
      store,
    })
    this.#port = daemon.port
    this.#running = { store, daemon }
  }

  /** Starts at the same port without data. */
  restartEmpty(): Promise<void> {
    return this.restartIn(temporaryDirectory())
  }

  /** Starts at the same port with the data in this directory. */
  async restartIn(path: string): Promise<void> {
    this.#path = path
    // These hooks run in reverse order, so the store is closed before its new directory is removed.
    onTestFinished(() => this.stop())
    await this.restart()
  }

  /** The bytes of a blob. Undefined when this node does not have it. */
  async read(name: string): Promise<Buffer | undefined> {
    return (await this.store.get(name))?.data
  }
}
