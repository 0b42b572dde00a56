// Keeps a session with ZooKeeper. The client reconnects to the same session by itself. When the session has expired, or probably
// has, a new client object replaces the old one.
import { setImmediate as macrotask } from 'node:timers/promises'
import { ClusterError, type HostAndPort, showAddress } from '@backpack/protocol'
import type { ClientChoice } from './choose-client.js'
import type { TreeState } from '../cluster-tree.js'
import { treeErrors } from '../tree-rules.js'
import { type ChangeEvent, refusalReasons, type ZooKeeperClient } from './client.js'
import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import { anySignal, type DaemonLog, sleepUnlessAborted } from '@backpack/system'

/** How long an operation waits for a connection that was just lost. It does not wait when the loss was longer ago. */
const reconnectWaitMs = 3_000
/** The wait between attempts to begin a session. */
const pauseMs = 200
const attemptMsMin = 2_000
const resolveMsMax = 2_000
const heartbeatsPerSession = 8

/** Where the tree logs events of its connection. A pino logger fits. */
export type TreeLog = Pick<DaemonLog, 'info' | 'warn'>

export interface LinkOptions {
  readonly servers: readonly HostAndPort[]
  readonly sessionTimeoutMs: number
  readonly log: TreeLog
  readonly choice: ClientChoice
  readonly logins?: readonly string[] | undefined
  /** Asked before each connection after the first is used. Until it agrees, the link stays away. It must not reject. */
  readonly admits?: ((client: ZooKeeperClient) => Promise<boolean>) | undefined
}

export interface LinkEvents {
  stateChanged(state: TreeState): void
  /** Called whenever the connection is established, before stateChanged(). A new client needs its watches set again. */
  connected(client: ZooKeeperClient): void
  changed(event: ChangeEvent, path: string): void
}

export class ZooKeeperLink {
  readonly #options: LinkOptions
  readonly #events: LinkEvents
  readonly #addresses: ServerAddresses
  #client: ZooKeeperClient | undefined
  #state: TreeState = 'away'
  #lostAtMs = performance.now()
  #expiry: NodeJS.Timeout | undefined
  /** Fires periodically during a session. A missed heartbeat shows that the process was stopped. */
  #heartbeat: NodeJS.Timeout | undefined
  #heartbeatAtMs = 0
  /** 0 before the first session. */
  #sessionMs = 0
  #waiters = new Set<() => void>()
  #connecting: Promise<void> | undefined
  /** Why a server has refused a new session, since there last was one. */
  #refusal: string | undefined
  readonly #closing = new AbortController()

  constructor(options: LinkOptions, events: LinkEvents) {
    this.#options = options
    this.#events = events
    this.#addresses = new ServerAddresses(options.servers)
  }

  /** Call it only once. Throws TREE_AWAY when there is no session after `connectTimeoutMs`. */
  async open(connectTimeoutMs: number): Promise<void> {
    this.#connecting = this.#connect()
    const connected = this.#connecting.then(() => 'connected' as const)
    if ((await this.#within(connectTimeoutMs, connected)) === 'connected') return
    const names = this.#options.servers.map(showAddress).join(', ')
    const reason =
      this.#refusal ??
      'check the host names and ports, and that these servers are running and reachable without TLS'
    const message = `No connection to ZooKeeper at ${names} within ${connectTimeoutMs} ms: ${reason}`
    throw new ClusterError('TREE_AWAY', message, { servers: names })
  }

  /** Also 'away' after the process was stopped for so long that its session may be over, until the server has responded. */
  get state(): TreeState {
    return this.#state === 'connected' && this.#wasStopped() ? 'away' : this.#state
  }

  /**
   * The client while it is connected. Waits a little for a connection that was just lost, up to `deadlineMs` of
   * performance.now(). Throws TREE_AWAY, TREE_CLOSED.
   */
  async client(deadlineMs: number): Promise<ZooKeeperClient> {
    while (true) {
      if (this.#state === 'closed') throw treeErrors.closed()
      if (this.state === 'connected' && this.#client !== undefined) return this.#client
      // After a pause of this process, the next heartbeat notes the loss.
      const lostAtMs = this.#state === 'connected' ? performance.now() : this.#lostAtMs
      const leftMs = Math.min(deadlineMs, lostAtMs + reconnectWaitMs) - performance.now()
      if (leftMs <= 0) throw new ClusterError('TREE_AWAY', 'There is no connection to ZooKeeper at present')
      await this.#stateChange(leftMs)
    }
  }

  /** Ends the session and its ephemeral nodes if there is a connection. Idempotent. */
  async close(): Promise<void> {
    if (this.#state === 'closed') return
    clearTimeout(this.#expiry)
    clearInterval(this.#heartbeat)
    this.#setState('closed')
    this.#closing.abort()
    // The client may still be in the callback of a response, where it must not be closed.
    await macrotask()
    await this.#client?.close()
    await this.#connecting?.catch(() => undefined)
  }

  /** Tries until there is a session or the link is closed. */
  async #connect(): Promise<void> {
    while (!this.#closing.signal.aborted) {
      const client = await this.#attempt()
      if (client !== undefined) {
        this.#begin(client)
        return
      }
      await this.#pause(pauseMs)
    }
  }

  /** A client with a new session. Undefined when there is none in time. */
  async #attempt(): Promise<ZooKeeperClient | undefined> {
    const { sessionTimeoutMs, logins } = this.#options
    const addresses = await this.#addresses.resolve(
      anySignal([this.#closing.signal, AbortSignal.timeout(resolveMsMax)]),
    )
    if (addresses === '' || this.#closing.signal.aborted) return undefined
    const attempt = new AbortController()
    let begun = false
    const holder: { client?: ZooKeeperClient } = {}
    const isCurrent = () => begun && holder.client !== undefined && holder.client === this.#client
    const client = this.#options.choice.start(
      { addresses, timeoutMs: sessionTimeoutMs, logins },
      {
        connected: () => (isCurrent() ? this.#reconnected() : attempt.abort()),
        lost: () => {
          if (isCurrent()) this.#lost()
        },
        ended: (code) => {
          if (isCurrent()) this.#ended(code)
        },
        changed: (event, path) => {
          if (isCurrent()) this.#events.changed(event, path)
        },
      },
    )
    if (client === undefined) return undefined
    holder.client = client
    // A single server that does not respond takes two thirds of the session timeout.
    const attemptMs = Math.max(attemptMsMin, addresses.split(',').length * sessionTimeoutMs)
    const limit = anySignal([attempt.signal, this.#closing.signal, AbortSignal.timeout(attemptMs)])
    await aborted(limit)
    // A new session must not see an older state than the session before it.
    const response = attempt.signal.aborted ? await this.#within(attemptMs, client.sync()) : undefined
    if (response?.outcome === 'refused') this.#noteRefusal(response.code)
    const admits = this.#sessionMs === 0 ? undefined : this.#options.admits
    const isUsable =
      response?.outcome === 'done' &&
      (admits === undefined || (await this.#within(attemptMs, admits(client))) === true)
    begun = isUsable && !this.#closing.signal.aborted
    if (begun) return client
    await macrotask()
    await client.close()
    return undefined
  }

  #noteRefusal(code: number): void {
    const reason = refusalReasons.get(code) ?? `the server refuses the session with its code ${code}`
    if (reason !== this.#refusal) this.#options.log.warn({ code }, `no ZooKeeper session: ${reason}`)
    this.#refusal = reason
  }

  #begin(client: ZooKeeperClient): void {
    this.#refusal = undefined
    this.#client = client
    this.#connecting = undefined
    this.#sessionMs = client.timeoutMs
    this.#heartbeatAtMs = performance.now()
    clearInterval(this.#heartbeat)
    this.#heartbeat = setInterval(
      () => this.#onHeartbeat(client),
      this.#sessionMs / heartbeatsPerSession,
    ).unref()
    const { name, reason } = this.#options.choice
    this.#options.log.info({ session: client.sessionId, client: name, reason }, 'connected to ZooKeeper')
    this.#connected(client)
  }

  #onHeartbeat(client: ZooKeeperClient): void {
    const mayHaveExpired = this.#state === 'connected' && this.#wasStopped()
    this.#heartbeatAtMs = performance.now()
    if (!mayHaveExpired) return
    this.#options.log.warn(
      {},
      'this process was paused; checking whether the ZooKeeper session is still valid',
    )
    this.#lost()
    void client.sync().then(({ outcome }) => {
      if (outcome === 'done' && client === this.#client && this.#state === 'away') this.#reconnected()
    })
  }

  /** The server ends a session when it receives nothing for the whole timeout. The last message may be a third of the timeout old. */
  #wasStopped(): boolean {
    return performance.now() - this.#heartbeatAtMs > this.#sessionMs / 2
  }

  #reconnected(): void {
    const client = this.#client
    if (client === undefined) return
    const resume = (isAdmitted: boolean) => {
      if (!isAdmitted || client !== this.#client) return
      clearTimeout(this.#expiry)
      this.#connected(client)
    }
    // A copy of ZooKeeper's data also has the sessions, so the same session can continue in an older state.
    if (this.#options.admits === undefined) resume(true)
    else void this.#options.admits(client).then(resume)
  }

  #connected(client: ZooKeeperClient): void {
    if (this.#state === 'closed') return
    this.#state = 'connected'
    this.#events.connected(client)
    this.#announce('connected')
  }

  #lost(): void {
    if (this.#state !== 'connected') return
    this.#lostAtMs = performance.now()
    this.#setState('away')
    // While no server can be reached, nobody reports that the session has expired.
    this.#expiry = setTimeout(() => this.#renew('expired unseen'), this.#sessionMs).unref()
  }

  #ended(code: number): void {
    this.#options.log.warn({ code }, 'the ZooKeeper session has ended')
    if (this.#state === 'connected') this.#lostAtMs = performance.now()
    this.#setState('away')
    this.#renew('ended')
  }

  /** Replaces the current client object with a new one. */
  #renew(reason: string): void {
    if (this.#state === 'closed' || this.#connecting !== undefined) return
    clearTimeout(this.#expiry)
    this.#options.log.warn({ reason }, 'starting a new ZooKeeper session')
    const old = this.#client
    this.#client = undefined
    this.#connecting = macrotask().then(async () => {
      await old?.close()
      await this.#connect()
    })
    // Nobody waits for this before close().
    this.#connecting.catch(() => undefined)
  }

  #setState(state: TreeState): void {
    if (this.#state === state || this.#state === 'closed') return
    this.#state = state
    this.#announce(state)
  }

  #announce(state: TreeState): void {
    for (const wake of [...this.#waiters]) wake()
    this.#events.stateChanged(state)
  }

  #stateChange(limitMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        clearTimeout(timer)
        this.#waiters.delete(wake)
        resolve()
      }
      const timer = setTimeout(wake, limitMs)
      this.#waiters.add(wake)
    })
  }

  /** Undefined if the promise has not settled in time, or the link is closed. */
  async #within<Result>(ms: number, promise: Promise<Result>): Promise<Result | undefined> {
    const settled = new AbortController()
    const signal = anySignal([this.#closing.signal, settled.signal])
    try {
      return await Promise.race([promise, sleepUnlessAborted(ms, { signal }).then(() => undefined)])
    } finally {
      settled.abort()
    }
  }

  /** Ends early when the link is closed. */
  async #pause(ms: number): Promise<void> {
    await sleepUnlessAborted(ms, { signal: this.#closing.signal })
  }
}

/** Resolves host names before the client sees them. The client would do it itself, but block the whole process meanwhile. */
class ServerAddresses {
  readonly #servers: readonly HostAndPort[]
  /** The last known addresses, by host. */
  readonly #known = new Map<string, readonly string[]>()
  /** One lookup at a time per host. Each one occupies one of the few threads that files need as well. */
  readonly #lookups = new Map<string, Promise<void>>()

  constructor(servers: readonly HostAndPort[]) {
    this.#servers = servers
  }

  /**
   * Returns `address:port,…` for the client, or '' when no name resolves. A name that is not resolved when `signal` aborts keeps
   * its last known addresses. Never throws.
   */
  async resolve(signal: AbortSignal): Promise<string> {
    const names = [...new Set(this.#servers.map(({ host }) => host))].filter((host) => isIP(host) === 0)
    const all = Promise.all(names.map((name) => this.#lookUp(name)))
    await Promise.race([all, aborted(signal)])
    const found = this.#servers.flatMap(({ host, port }) => {
      const addresses = isIP(host) === 0 ? (this.#known.get(host) ?? []) : [host]
      return addresses.map((address) => `${address}:${port}`)
    })
    return [...new Set(found)].join(',')
  }

  #lookUp(name: string): Promise<void> {
    const present = this.#lookups.get(name)
    if (present !== undefined) return present
    const lookingUp = lookup(name, { all: true })
      .then(
        (found) => {
          const addresses = found.map(({ address }) => address)
          this.#known.set(name, addresses)
        },
        // Another server may be usable. If none is, the caller reports it.
        () => undefined,
      )
      .then(() => {
        this.#lookups.delete(name)
      })
    this.#lookups.set(name, lookingUp)
    return lookingUp
  }
}

/** Resolves when the signal aborts. */
function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve()
    else signal.addEventListener('abort', () => resolve(), { once: true })
  })
}
