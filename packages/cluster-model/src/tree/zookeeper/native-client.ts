// The only file that uses npm `zookeeper`. It wraps one client object from init() to close(); the object is never used again. It
// uses the callback methods, which give result codes, and the default watcher, which needs no memory per watch.
import type { EventEmitter } from 'node:events'
import { HeldDescriptors } from './held-descriptors.js'
import {
  aclOf,
  type ClientEvents,
  type ClientOptions,
  type CreateOptions,
  type StartClient,
  type ZooKeeperChildren,
  type ZooKeeperClient,
  type ZooKeeperNode,
  type ZooKeeperStat,
  type ZooKeeperResponse,
  responseOf,
} from './client.js'

const ephemeralFlag = 1
const anyVersion = -1
const connectingState = 1
const connectedState = 3
/** The client ends the session after this many reads without a complete response. Its default of 10 is too low for a large node. */
const partialReadsMax = 10_000

type Callback<Values extends unknown[]> = (code: number, text: string, ...values: Values) => void

/** The part of the client that we use. Its own types leave most of it open. */
interface NativeClient extends EventEmitter {
  readonly state: number
  readonly timeout: number
  readonly client_id: string
  init(options: object): void
  close(): void
  a_sync(path: string, callback: Callback<[]>): number
  a_get(path: string, watch: boolean, callback: Callback<[ZooKeeperStat, Buffer | null]>): number
  a_exists(path: string, watch: boolean, callback: Callback<[ZooKeeperStat]>): number
  a_get_children2(path: string, watch: boolean, callback: Callback<[string[], ZooKeeperStat]>): number
  a_create(path: string, data: Buffer, flags: number, callback: Callback<[string]>): number
  a_set(path: string, data: Buffer, version: number, callback: Callback<[ZooKeeperStat]>): number
  a_set_acl(path: string, version: number, acl: ReturnType<typeof aclOf>, callback: Callback<[]>): number
  add_auth(scheme: string, login: string, callback: Callback<[]>): number
  a_delete_(path: string, version: number, callback: Callback<[]>): number
}

type ClientConstructor = new (config: object) => NativeClient

/** Rejects with the error of the import if the package is not installed or its addon does not load. */
export async function loadNativeClient(): Promise<StartClient> {
  const { default: Client } = await import('zookeeper')
  return (options, events) =>
    NativeZooKeeperClient.start(Client as unknown as ClientConstructor, options, events)
}

class NativeZooKeeperClient implements ZooKeeperClient {
  readonly restoresWatches = true
  readonly #native: NativeClient
  readonly #events: ClientEvents
  /** Held from the loss of a connection until the client is done with its socket: it has another one or is closed. */
  readonly #descriptors = new HeldDescriptors()
  #closed = false

  private constructor(native: NativeClient, events: ClientEvents) {
    this.#native = native
    this.#events = events
  }

  static start(
    Client: ClientConstructor,
    { addresses, timeoutMs, logins = [] }: ClientOptions,
    events: ClientEvents,
  ): ZooKeeperClient | undefined {
    const native = new Client({
      connect: addresses,
      timeout: timeoutMs,
      response_counter_limit: partialReadsMax,
    })
    const client = new NativeZooKeeperClient(native, events)
    // The client sends them first on this connection, and on each later one.
    native.once('connect', () => {
      for (const login of logins) native.add_auth('digest', login, () => undefined)
    })
    native.on('connect', () => {
      client.#descriptors.note()
      events.connected()
    })
    native.on('connecting', () => client.#lost())
    native.on('close', (_: unknown, code: number) => {
      client.#descriptors.release()
      if (client.#closed) return
      client.#closed = true
      events.ended(code)
    })
    for (const event of ['created', 'deleted', 'changed', 'child'] as const) {
      native.on(event, (_: unknown, path: string) => events.changed(event, path))
    }
    native.init({})
    if (native.state >= connectingState && native.state <= connectedState) return client
    void client.close()
    return undefined
  }

  get timeoutMs(): number {
    return this.#native.timeout
  }

  get sessionId(): string {
    return this.#native.client_id
  }

  sync(): Promise<ZooKeeperResponse<void>> {
    return this.#request((done) => {
      return this.#native.a_sync('/', (code) => done(code))
    })
  }

  get(path: string): Promise<ZooKeeperResponse<ZooKeeperNode>> {
    return this.#request((done) => {
      return this.#native.a_get(path, false, (code, _, stat, data) => {
        done(code, { stat, data: data ?? Buffer.alloc(0) })
      })
    })
  }

  exists(path: string, { watch = false } = {}): Promise<ZooKeeperResponse<ZooKeeperStat>> {
    return this.#request((done) => {
      return this.#native.a_exists(path, watch, (code, _, stat) => done(code, stat))
    })
  }

  children(path: string, { watch = false } = {}): Promise<ZooKeeperResponse<ZooKeeperChildren>> {
    return this.#request((done) => {
      return this.#native.a_get_children2(path, watch, (code, _, names, stat) => done(code, { names, stat }))
    })
  }

  /** The package creates only open nodes. So the ACL follows at once, also for a node that exists: an attempt that was lost may have made it. */
  async create(
    path: string,
    data: Buffer,
    { ephemeral, admits = [] }: CreateOptions,
  ): Promise<ZooKeeperResponse<void>> {
    const creating = this.#request<void>((done) => {
      return this.#native.a_create(path, data, ephemeral ? ephemeralFlag : 0, (code) => done(code))
    })
    const restricted = admits.length === 0 ? undefined : await this.setAcl(path, admits)
    const created = await creating
    return created.outcome === 'done' && restricted?.outcome === 'lost' ? restricted : created
  }

  setAcl(path: string, admits: readonly string[]): Promise<ZooKeeperResponse<void>> {
    return this.#request((done) =>
      this.#native.a_set_acl(path, anyVersion, aclOf(admits), (code) => done(code)),
    )
  }

  set(path: string, data: Buffer, version: number): Promise<ZooKeeperResponse<ZooKeeperStat>> {
    return this.#request((done) => {
      return this.#native.a_set(path, data, version, (code, _, stat) => done(code, stat))
    })
  }

  delete(path: string, version = anyVersion): Promise<ZooKeeperResponse<void>> {
    return this.#request((done) => this.#native.a_delete_(path, version, (code) => done(code)))
  }

  /** Blocks the process until the server has ended the session: 4.5 s with one that hangs. */
  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    this.#native.close()
  }

  #request<Value>(
    request: (done: (code: number, value?: Value) => void) => number,
  ): Promise<ZooKeeperResponse<Value>> {
    const invalidState = -9
    return new Promise((resolve) => {
      if (this.#closed) {
        resolve(responseOf(invalidState))
        return
      }
      const code = request((responseCode, value) => resolve(responseOf(responseCode, value)))
      // In this case the client never calls back.
      if (code < 0) resolve(responseOf(code))
      // A request that meets a broken connection closes it, and the client does not report that.
      if (this.#native.state !== connectedState) this.#lost()
    })
  }

  #lost(): void {
    this.#descriptors.hold()
    this.#events.lost()
  }
}
