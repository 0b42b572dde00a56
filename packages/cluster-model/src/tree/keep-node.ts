// Keeps an ephemeral node in the tree. It is made when its path is free, and again after it was lost. When several processes keep
// the same path, one of them has the node. That is how a leader is elected.
import { isClusterError } from '@backpack/protocol'
import { sleepUnlessAborted } from '@backpack/system'
import type { ClusterTree, TreeNode } from './cluster-tree.js'
import { makeEphemeral, removeOwn, retryMs } from './write-node.js'

export interface KeepOptions {
  /** Releases the node when it aborts. */
  readonly signal?: AbortSignal | undefined
  /**
   * How long to leave a free path to others, in ms; called each time. So the process with the fewest leader roles can be first.
   * Default: not at all.
   */
  readonly leaveToOthersMs?: (() => number) | undefined
  /** Called when this process has got the node after somebody else had it, or after it was lost. It must not throw. */
  readonly onTakenOver?: (() => void) | undefined
}

export interface HeldNode {
  /**
   * Whether this process has the node now. False while the tree is unreachable, and then until the node is known to exist in the
   * current session. A leader checks again before each action that only one process may do.
   */
  held(): boolean

  /** Resolves after the first attempt to make the node. */
  tried(): Promise<void>

  /**
   * Lets others have the node. Resolves when it is gone or the tree does not respond. In the second case it ends with the session,
   * or is removed as soon as the tree responds again. Idempotent.
   */
  release(): Promise<void>
}

/**
 * Makes the node as soon as `path` is free, and again after it was lost, until it is released or the tree is closed. Never throws:
 * while the tree is unreachable, the node is not held. Use one keeper per path on one tree.
 */
export function keepNode(
  tree: ClusterTree,
  path: string,
  data: Buffer,
  { signal, leaveToOthersMs = () => 0, onTakenOver = () => {} }: KeepOptions = {},
): HeldNode {
  const keeper = new NodeKeeper({ tree, path, leaveToOthersMs, onTakenOver }, data)
  if (signal?.aborted !== true) keeper.start()
  signal?.addEventListener('abort', () => void keeper.release(), { once: true })
  return keeper
}

interface KeeperContext {
  readonly tree: ClusterTree
  readonly path: string
  readonly leaveToOthersMs: () => number
  readonly onTakenOver: () => void
}

class NodeKeeper implements HeldNode {
  readonly #tree: ClusterTree
  readonly #path: string
  readonly #data: Buffer
  #stop: (() => void)[] = []
  /** Whether this process made the node that was seen last. */
  #created = false
  #held = false
  /** Counts the losses of the connection. What was seen before a loss is not trusted. */
  #losses = 0
  #timer: NodeJS.Timeout | undefined
  #checks: Promise<void> = Promise.resolve()
  #checkPending = false
  #released: Promise<void> | undefined
  readonly #leaveToOthersMs: () => number
  readonly #onTakenOver: () => void
  #hasChecked = false
  readonly #releasing = new AbortController()

  constructor({ tree, path, leaveToOthersMs, onTakenOver }: KeeperContext, data: Buffer) {
    this.#tree = tree
    this.#path = path
    this.#data = data
    this.#leaveToOthersMs = leaveToOthersMs
    this.#onTakenOver = onTakenOver
  }

  start(): void {
    const stopState = this.#tree.onState((state) => {
      if (state === 'connected') {
        this.#checkSoon()
        return
      }
      this.#held = false
      this.#losses++
    })
    this.#stop = [stopState, this.#tree.watchNode(this.#path, () => this.#checkSoon())]
    this.#checkSoon()
  }

  held(): boolean {
    return this.#held && this.#released === undefined && this.#tree.state === 'connected'
  }

  tried(): Promise<void> {
    return this.#checks
  }

  release(): Promise<void> {
    this.#released ??= this.#release()
    return this.#released
  }

  async #release(): Promise<void> {
    for (const stop of this.#stop) stop()
    clearTimeout(this.#timer)
    this.#releasing.abort()
    await this.#checks
    if (this.#created) await removeOwn(this.#tree, this.#path, this.#data)
  }

  /** One check at a time. Any number of changes during a check cause one more check. */
  #checkSoon(): void {
    if (this.#checkPending || this.#released !== undefined) return
    this.#checkPending = true
    this.#checks = this.#checks.then(async () => {
      this.#checkPending = false
      if (this.#released !== undefined) return
      try {
        await this.#check()
      } catch (error) {
        if (!isClusterError(error)) throw error
        this.#held = false
        if (error.code !== 'TREE_CLOSED') this.#checkLater()
      }
    })
  }

  async #check(): Promise<void> {
    const losses = this.#losses
    const node = await this.#readNode()
    if (this.#releasing.signal.aborted) return
    this.#created &&= node?.ephemeral === 'own'
    if (node === undefined) {
      // If the response is lost, the node may exist nevertheless. Then the next check finds it, and it is ours.
      this.#created = true
      this.#created = await makeEphemeral(this.#tree, this.#path, this.#data)
    }
    const wasWithout = this.#hasChecked && !this.#held
    this.#hasChecked = true
    this.#held = this.#created && losses === this.#losses
    if (wasWithout && this.#held) this.#onTakenOver()
    // Somebody else was quicker. The tree reports the end of a node only if it was seen, and this one may have come and gone
    // between two checks. Or the connection was lost meanwhile, and may be back already.
    const missed = node === undefined && !this.#created
    if (missed || losses !== this.#losses) this.#checkSoon()
  }

  /** Reads the node again after other processes have had a chance to create it. */
  async #readNode(): Promise<TreeNode | undefined> {
    const node = await this.#tree.get(this.#path)
    const waitMs = node === undefined ? this.#leaveToOthersMs() : 0
    if (waitMs === 0) return node
    await sleepUnlessAborted(waitMs, { signal: this.#releasing.signal, ref: false })
    return this.#tree.get(this.#path)
  }

  #checkLater(): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#checkSoon(), retryMs).unref()
  }
}
