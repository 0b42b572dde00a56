// A read skips the nodes that this coordinator considers down. But such a node may be back, and have the only copy of a write:
//
//   C1   fails to reach A, and considers it down
//   A    returns
//   C2   writes x=2 to A, cannot reach B, and acknowledges
//   C1   would query only B, which is outdated now, and return 503
//
// So a read of a bucket first checks those nodes again. A refused connection costs it one round trip. A silent node must not delay
// every read. By default, reads wait 500 ms for the first check of an outage. After that, a check is sent every 100 ms, and reads wait
// for it during the first 10 ms. See docs/design/protocol.md#leases-and-rechecks.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import type { NodeClient } from '@backpack/store-client'
import type { CoordinatorLimits } from '../limits.js'
import type { NodeHealth } from '../nodes/node-health.js'

interface RecheckContext {
  readonly nodes: Pick<NodeClient, 'peek'>
  readonly health: NodeHealth
  readonly limits: Pick<CoordinatorLimits, 'recheckFirstMs' | 'recheckEveryMs' | 'nodeRecoveryMs'>
}

interface Recheck {
  /** Identifies the outage. */
  readonly downSinceMs: number | undefined
  /** On the clock of performance.now(). */
  readonly sentAtMs: number
  /** Undefined once the node has responded or failed, or reads have waited long enough. */
  wait: Promise<void> | undefined
}

const waitedShare = 0.1

export class NodeRechecks {
  readonly #context: RecheckContext
  /** By node id: the latest request, unless it ended promptly or its connection was refused. */
  readonly #latest = new Map<string, Recheck>()

  constructor(context: RecheckContext) {
    this.#context = context
  }

  /**
   * Afterwards the nodes that are back count as up. They are queried for this stored name, without a disk read. Never rejects.
   * Call it before each attempt, because an upload that gives up on a slow disk makes its node count as down at any time.
   */
  async run(shards: readonly Shard[], name: string): Promise<void> {
    const { health, limits } = this.#context
    const checked = new Set<ServerNode>()
    // Another node can begin to count as down during the wait.
    while (true) {
      const waits: Promise<void>[] = []
      for (const { nodes } of shards) {
        if (nodes.every(({ id }) => health.isUp(id))) continue
        const up = nodes.filter(({ id }) => health.isUp(id))
        const mayBeStale =
          up.length > 0 && up.every(({ id }) => health.hasFailedWithin(id, limits.nodeRecoveryMs))
        for (const node of nodes.filter((each) => !up.includes(each) && !checked.has(each))) {
          checked.add(node)
          const wait = mayBeStale ? this.#insist(node, name) : this.#recheck(node, name, waitedShare)
          if (wait !== undefined) waits.push(wait)
        }
      }
      if (waits.length === 0) return
      await Promise.all(waits)
    }
  }

  /**
   * For a shard in which every node that is up has failed recently. Those may be outdated, so a 503 is likely enough to
   * justify a delay. A check that is already in flight may have been sent before the node returned. So the read waits for that one to
   * end, and then for the whole of one that was sent after the read began.
   */
  async #insist(node: ServerNode, name: string): Promise<void> {
    await this.#latest.get(node.id)?.wait
    if (!this.#context.health.isUp(node.id)) await this.#recheck(node, name, 1)
  }

  /** `share` is the part of the time for which reads wait for a silent node. */
  #recheck(node: ServerNode, name: string, share: number): Promise<void> | undefined {
    const { health, limits } = this.#context
    const latest = this.#latest.get(node.id)
    if (latest === undefined || latest.downSinceMs !== health.downSinceMs(node.id))
      return this.#send(node, name, limits.recheckFirstMs)
    if (latest.wait !== undefined) return latest.wait
    const isDue = share === 1 || performance.now() - latest.sentAtMs >= limits.recheckEveryMs
    return isDue ? this.#send(node, name, limits.recheckEveryMs * share) : undefined
  }

  #send(node: ServerNode, name: string, waitMs: number): Promise<void> {
    const downSinceMs = this.#context.health.downSinceMs(node.id)
    const recheck: Recheck = { downSinceMs, sentAtMs: performance.now(), wait: undefined }
    this.#latest.set(node.id, recheck)
    recheck.wait = new Promise((resolve) => {
      const end = () => {
        clearTimeout(timer)
        recheck.wait = undefined
        resolve()
      }
      // If this process was paused, the response is read first.
      const timer = setTimeout(() => setImmediate(end), waitMs)
      void this.#query(node, name, recheck).then(end)
    })
    return recheck.wait
  }

  /** A failure is not recorded: by the time that a request times out, a later one may have succeeded. */
  async #query(node: ServerNode, name: string, recheck: Recheck): Promise<void> {
    const { nodes, health, limits } = this.#context
    const failure = await nodes.peek(node, name).then(
      () => undefined,
      (error: unknown) => error,
    )
    const hasResponded = failure === undefined || codeOf(failure) === 'NODE_REFUSED'
    if (hasResponded) health.noteSuccess(node.id)
    const isPrompt = performance.now() - recheck.sentAtMs < limits.recheckEveryMs
    // A busy process notices a refusal late, but the node is not silent.
    if (hasResponded || isPrompt || isConnectionRefused(failure)) this.#latest.delete(node.id)
  }
}

function isConnectionRefused(error: unknown): boolean {
  return error instanceof Error && (error.cause as NodeJS.ErrnoException | undefined)?.code === 'ECONNREFUSED'
}
