// What a tree needs of a ZooKeeper client, and the meaning of its result codes. There are two clients: the npm package `zookeeper`,
// and one in JavaScript.
import { ClusterError } from '@backpack/protocol'
import { manualPage } from '@backpack/system'
import { treeErrors } from '../tree-rules.js'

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
  /** `user:password` for the scheme `digest`. Each connection sends them before its first request. */
  readonly logins?: readonly string[] | undefined
}

export interface CreateOptions {
  readonly ephemeral: boolean
  /** See aclOf(). Default: everybody. */
  readonly admits?: readonly string[] | undefined
}

/** Gives all five permissions to the logins with these digests. Without any, it gives them to everybody. */
export function aclOf(admits: readonly string[] = []): { perms: number; scheme: string; auth: string }[] {
  const perms = 0b11111
  if (admits.length === 0) return [{ perms, scheme: 'world', auth: 'anyone' }]
  return admits.map((auth) => ({ perms, scheme: 'digest', auth }))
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
  sync(): Promise<ZooKeeperResponse<void>>
  get(path: string): Promise<ZooKeeperResponse<ZooKeeperNode>>
  exists(path: string, options?: { readonly watch?: boolean }): Promise<ZooKeeperResponse<ZooKeeperStat>>
  children(
    path: string,
    options?: { readonly watch?: boolean },
  ): Promise<ZooKeeperResponse<ZooKeeperChildren>>
  create(path: string, data: Buffer, options: CreateOptions): Promise<ZooKeeperResponse<void>>
  setAcl(path: string, admits: readonly string[]): Promise<ZooKeeperResponse<void>>
  set(path: string, data: Buffer, version: number): Promise<ZooKeeperResponse<ZooKeeperStat>>
  /** Without `version`, any version is deleted. */
  delete(path: string, version?: number): Promise<ZooKeeperResponse<void>>
  /**
   * Ends the session if there is a connection, and waits some seconds at most for the server to confirm that. Idempotent. Must not
   * be called from within an event or response of the client.
   */
  close(): Promise<void>
}

/** How a request ended. 'lost': it is unknown whether it was carried out. */
export type Outcome =
  'done' | 'missing' | 'exists' | 'mismatch' | 'notEmpty' | 'parentEphemeral' | 'lost' | 'refused'

const outcomeByCode = new Map<number, Outcome>([
  [0, 'done'],
  // Connection loss, marshalling error (while it closes), timeout, invalid state, expired, closing, session moved.
  [-4, 'lost'],
  [-5, 'lost'],
  [-7, 'lost'],
  [-9, 'lost'],
  [-112, 'lost'],
  [-116, 'lost'],
  [-118, 'lost'],
  [-101, 'missing'],
  [-103, 'mismatch'],
  [-108, 'parentEphemeral'],
  [-110, 'exists'],
  [-111, 'notEmpty'],
])

const noAuth = -102

/** What the administrator can do about a refusal, by its code. */
export const refusalReasons: ReadonlyMap<number, string> = new Map([
  [
    noAuth,
    `a permission is missing in the ACL of that znode or its parent. The cluster secret is missing or wrong: give it with --cluster-secret-file or BACKPACK_CLUSTER_SECRET. If it was changed or lost, see ${manualPage('machines/security.md')}`,
  ],
  [-115, 'the server rejects the login. Use servers without DigestAuthenticationProvider.enabled=false'],
  [
    -124,
    'the server demands authentication of a kind that this process does not have. Use servers without sessionRequireClientSASLAuth and enforce.auth.enabled',
  ],
])

export interface ZooKeeperResponse<Value> {
  readonly outcome: Outcome
  readonly code: number
  /** Set when the outcome is 'done'. */
  readonly value: Value | undefined
}

/** Drops the value unless the request is done: the client then gives null or parts of it. */
export function responseOf<Value>(code: number, value?: Value): ZooKeeperResponse<Value> {
  const outcome = outcomeByCode.get(code) ?? 'refused'
  return { outcome, code, value: outcome === 'done' ? value : undefined }
}

/** For responses that are neither done nor lost. `path` is that of the request. */
export function errorOf({ outcome, code }: ZooKeeperResponse<unknown>, path: string): Error {
  switch (outcome) {
    case 'missing':
      return treeErrors.missing(path)
    case 'exists':
      return treeErrors.exists(path)
    case 'mismatch':
      return treeErrors.mismatch(path)
    case 'notEmpty':
      return treeErrors.notEmpty(path)
    case 'parentEphemeral':
      return new TypeError(`The parent of ${path} is ephemeral and has no children`)
    case 'done':
    case 'lost':
    case 'refused': {
      const reason = refusalReasons.get(code)
      const message = `ZooKeeper refused a request about ${path} (its code ${code})${reason ? `: ${reason}` : ''}`
      return new ClusterError(code === noAuth ? 'TREE_REFUSED' : 'TREE_AWAY', message, { path, code })
    }
  }
}
