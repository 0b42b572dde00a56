// The interface to the cluster's model: a small tree of nodes with versions and watches. ZooKeeper implements it for a cluster, a
// file for one machine. Both pass test/tree/tree-contract.ts. Paths are absolute within the cluster's root (`/servers-map`) and
// have no trailing slash. The root itself exists as soon as a tree is open.
import type { Secret } from '@backpack/protocol'

export interface TreeNode {
  /** At most 1 MB. */
  readonly data: Buffer
  /** 0 when created. Each set() adds one. */
  readonly version: number
  /** Only for ephemeral nodes. 'own': this tree made the node, and the node stays while the tree is connected. */
  readonly ephemeral?: 'own' | 'foreign'
}

/** The numbered parts of a log. */
export interface LogSegments {
  /** A segment of this size is full. */
  readonly segmentBytes: number
  /** In ascending order. */
  list(): Promise<number[]>
  /** Empty if there is no such segment. */
  read(number: number): Promise<string>
  /** Appends whole lines durably, and creates a missing segment. Returns false, and writes nothing, if the segment is full. */
  append(number: number, bytes: Buffer): Promise<boolean>
  remove(number: number): Promise<void>
}

/** A machine on which `backpack start --zookeeper` runs. */
export interface OwnMachine {
  readonly id: string
  /** The name or address by which the other machines reach it. */
  readonly host: string
  /** Its stores listen on this port and the following ones. */
  readonly firstPort: number
}

/** @internal Who may use the znodes. The methods throw like those of the tree. */
export interface TreeAccess {
  /** The cluster secret with which the tree was opened. */
  readonly secret: Secret
  isOpen(): Promise<boolean>
  /** Admits only those who know a line of the secret. `keepsOthers`: also all who are admitted now. Repeat it after an interruption. */
  restrict(options?: { readonly keepsOthers?: boolean }): Promise<void>
}

export type TreeState = 'connected' | 'away' | 'closed'

export interface ClusterTree extends AsyncDisposable {
  /** 'away' while the connection is lost. It may come back with a new session. */
  readonly state: TreeState

  /** The absolute directory of the tree's file, or the data directory of `machine`. */
  readonly directory?: string | undefined

  /** @internal The file that holds the tree, and the format in which it was last read. Undefined for ZooKeeper. */
  readonly file?: { readonly path: string; readonly formatVersion: number } | undefined

  /** Set if the tree was opened for a member. The stores of that machine are then the local ones. */
  readonly machine?: OwnMachine | undefined

  /** The ZooKeeper servers. Undefined for a file. */
  readonly servers?: readonly { readonly host: string; readonly port: number }[] | undefined

  /** @internal Undefined for a file, and without a cluster secret. */
  readonly access?: TreeAccess | undefined

  /** Where the audit log is kept. Default: in nodes of this tree. */
  readonly auditSegments?: LogSegments | undefined

  /**
   * Undefined when there is no such node.
   * Every operation throws TREE_AWAY within 5 s, or sooner while the connection is known to be lost. Then a change may have been
   * made or not, but an ephemeral node will not stay. Every operation also throws TREE_CLOSED after close(), TypeError for an
   * invalid path or a child of an ephemeral node, and TREE_DAMAGED when the tree's file cannot be parsed. A change of a file whose
   * disk hangs throws TREE_AWAY after about 10 s, and may still be made when the disk responds. TREE_REFUSED means that
   * ZooKeeper does not admit this process.
   */
  get(path: string): Promise<TreeNode | undefined>

  /**
   * Compare-and-set. Returns the new version. Throws VERSION_MISMATCH when the node has another version, NODE_MISSING,
   * NODE_TOO_LARGE. If the connection was lost while the request was in flight and the next version has exactly these data, the
   * call counts as successful. So data that others may write as well, such as a counter, must identify its writer.
   */
  set(path: string, data: Buffer, version: number): Promise<number>

  /**
   * An ephemeral node is removed when this tree is closed or its process dies. Throws NODE_EXISTS, NODE_TOO_LARGE, and
   * NODE_MISSING when there is no parent.
   */
  create(path: string, data: Buffer, options?: { readonly ephemeral?: boolean }): Promise<void>

  /** Throws VERSION_MISMATCH, NODE_MISSING, NODE_NOT_EMPTY. */
  remove(path: string, version?: number): Promise<void>

  /** The sorted names of the children, without the path. Undefined when there is no such node. */
  children(path: string): Promise<string[] | undefined>

  /**
   * Calls `changed` soon after the node was created, set or removed. Also calls it after every reconnection, because changes may
   * have been missed. So it may be called without a change: read the node again each time. Returns a function that stops the
   * watch.
   */
  watchNode(path: string, changed: () => void): () => void

  /** As watchNode(), for children that are created or removed. */
  watchChildren(path: string, changed: () => void): () => void

  /** Calls `changed` when the state changes. After 'connected', earlier ephemeral nodes may be gone. */
  onState(changed: (state: TreeState) => void): () => void

  /** Removes the ephemeral nodes of this tree. Idempotent. */
  close(): Promise<void>
}
