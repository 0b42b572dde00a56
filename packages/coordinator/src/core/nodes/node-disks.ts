// What the nodes have reported about their disks, with their leases and statistics. A node with a slow disk is up, and counts for every
// read. But whatever another copy can do in its place goes there.
import type { ClusterSnapshot, ServerNode } from '@backpack/cluster-model'
import type { DiskReport } from '@backpack/protocol'
import type { DiskVerdict } from '@backpack/store-client'
import * as z from 'zod'

export const diskReportSchema = z.object({
  waitMs: z.number(),
  stalledMs: z.number(),
  slowForMs: z.number().optional(),
})

/** How long a report counts: for the disk's queue, and for its slowness. An idle coordinator polls every 15 s. */
const validMs = { queue: 2_000, slowness: 30_000 }
/** A read leaves the first node if it would wait there this many times as long as elsewhere, plus the margin. */
const congestion = { factor: 2, marginMs: 20 }
/** A shorter queue does not explain why a request gets no response. */
const busyWaitMsMin = 250
/** A disk that has finished nothing for this long hangs. */
const stalledMsMin = 3_000

/** The times are on the clock of performance.now(). */
interface KnownDisk {
  readonly report: DiskReport
  readonly atMs: number
  /** When this process learned that the disk is slow. */
  readonly slowSinceMs: number | undefined
}

export class NodeDisks {
  readonly #isUp: (nodeId: string) => boolean
  /** By node id. */
  readonly #known = new Map<string, KnownDisk>()

  constructor(isUp: (nodeId: string) => boolean) {
    this.#isUp = isUp
  }

  note(nodeId: string, report: DiskReport): void {
    const atMs = performance.now()
    const slowSinceMs =
      report.slowForMs === undefined ? undefined : (this.#known.get(nodeId)?.slowSinceMs ?? atMs)
    this.#known.set(nodeId, { report, atMs, slowSinceMs })
  }

  /** Whether the node has ever sent a report. */
  has(nodeId: string): boolean {
    return this.#known.has(nodeId)
  }

  isSlow({ id }: Pick<ServerNode, 'id'>): boolean {
    const known = this.#known.get(id)
    return known?.slowSinceMs !== undefined && performance.now() - known.atMs < validMs.slowness
  }

  /** Whether the node's disk is slow, and one of the others is up and has a better one. */
  isAvoided(node: Pick<ServerNode, 'id'>, others: readonly ServerNode[]): boolean {
    return this.isSlow(node) && others.some((other) => this.#isUp(other.id) && !this.isSlow(other))
  }

  /** Whether one of the others would serve a read from its disk clearly sooner. */
  isCongested(node: ServerNode, others: readonly ServerNode[]): boolean {
    const waitMs = this.#waitMs(node)
    if (waitMs <= congestion.marginMs) return false
    const { factor, marginMs } = congestion
    return others.some((other) => this.#isUp(other.id) && waitMs > factor * this.#waitMs(other) + marginMs)
  }

  /** See DiskWatch. `copies` are the nodes of its shard. */
  verdictOn(nodeId: string, sentAtMs: number, copies: readonly ServerNode[]): DiskVerdict | undefined {
    const known = this.#known.get(nodeId)
    // A disk that is known to be slow explains any silence. If the node counted as unreachable, reads would overlook its versions.
    const otherwise = this.isSlow({ id: nodeId }) ? 'stalled' : undefined
    if (known === undefined || performance.now() - known.atMs >= validMs.queue) return otherwise
    const { report, slowSinceMs } = known
    if ((slowSinceMs ?? 0) > sentAtMs && this.isAvoided({ id: nodeId }, copies)) return 'outrun'
    if (report.stalledMs >= stalledMsMin) return 'stalled'
    return report.waitMs >= busyWaitMsMin ? 'busy' : otherwise
  }

  #waitMs(node: ServerNode): number {
    if (this.isSlow(node)) return Number.POSITIVE_INFINITY
    const known = this.#known.get(node.id)
    return known === undefined || performance.now() - known.atMs >= validMs.queue ? 0 : known.report.waitMs
  }
}

const copiesByNode = new WeakMap<object, ReadonlyMap<string, readonly ServerNode[]>>()

/** The nodes of the shard that this node is in, including itself. */
export function copiesOf({ shards }: Pick<ClusterSnapshot, 'shards'>, nodeId: string): readonly ServerNode[] {
  let copies = copiesByNode.get(shards)
  if (copies === undefined) {
    copies = new Map([...shards.values()].flatMap(({ nodes }) => nodes.map(({ id }) => [id, nodes] as const)))
    copiesByNode.set(shards, copies)
  }
  return copies.get(nodeId) ?? []
}
