// What a tree needs of a ZooKeeper client. There are two: the npm package `zookeeper`, and one in JavaScript.
import type { Answer } from './zookeeper-errors.js'

export interface ZooKeeperStat {
  readonly version: number
  /** Each child that is created or removed adds one. */
  readonly cversion: number
  /** The transaction that created the node. It distinguishes the node from an earlier one at the same path. */
  readonly czxid: number
  /** The id of the session that owns the node. '0': it is not ephemeral. */
  readonly ephemeralOwner: string
}

export interface ZooKeeperNode {
  readonly stat: ZooKeeperStat
  readonly data: Buffer
}

export interface ZooKeeperChildren {
  readonly names: readonly string[]
  readonly stat: ZooKeeperStat
}

export interface ClientEvents {
  /** The connection is established, for the first time or again. */
  connected(): void
  /** The connection is lost. May be called more than once. The client looks for another server by itself. */
  lost(): void
  /** The session has ended, and the object cannot be used any more. Not called after close(). */
  ended(code: number): void
  changed(event: ChangeEvent, path: string): void
}

/** Each event ends the watch that reported it. */
export type ChangeEvent = 'created' | 'deleted' | 'changed' | 'child'

export interface ClientOptions {
  /** `address:port,…`, with IP addresses. Those of IPv6 have no brackets. */
  readonly addresses: string
  /** The session timeout to request. */
  readonly timeoutMs: number
}

/**
 * Starts to connect. After that `connected` is called, or nothing at all. Undefined when the client gave up at once, as with a
 * server that refuses: it would never recover.
 */
export type StartClient = (options: ClientOptions, events: ClientEvents) => ZooKeeperClient | undefined

/** One session, from its start to close(). Requests are executed in order, and their promises never reject. */
export interface ZooKeeperClient {
  /** The session timeout that the server agreed to. */
  readonly timeoutMs: number
  readonly sessionId: string
  /** Whether the client sets its watches again after a reconnection. Otherwise the caller must. */
  readonly restoresWatches: boolean
  /** Later reads see everything that was done anywhere before this call. */
  sync(): Promise<Answer<void>>
  get(path: string): Promise<Answer<ZooKeeperNode>>
  exists(path: string, options?: { readonly watch?: boolean }): Promise<Answer<ZooKeeperStat>>
  children(path: string, options?: { readonly watch?: boolean }): Promise<Answer<ZooKeeperChildren>>
  create(path: string, data: Buffer, options: { readonly ephemeral: boolean }): Promise<Answer<void>>
  set(path: string, data: Buffer, version: number): Promise<Answer<ZooKeeperStat>>
  /** Without `version`, any version is deleted. */
  delete(path: string, version?: number): Promise<Answer<void>>
  /**
   * Ends the session if there is a connection, and waits some seconds at most for the server to confirm that. Idempotent. Must not
   * be called from within an event or response of the client.
   */
  close(): Promise<void>
}
