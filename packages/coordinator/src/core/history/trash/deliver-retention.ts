// Sends the retention setting to the stores. Every coordinator does so after each poll of the stores, for those whose statistics show
// another revision. That covers stores that were down, are new or were replaced. See docs/design/formats/retention.md.
import {
  adoptRetention,
  type ClusterTree,
  type ClusterWatch,
  lowerEmptied,
  readRetention,
  type ServerNode,
} from '@backpack/cluster-model'
import { messageOf, type Retention, retentionTarget } from '@backpack/protocol'
import type { NodeClient } from '@backpack/store-client'
import { anySignal, type DaemonLog, type Jobs, type PeriodicJob, retentionSchema } from '@backpack/system'
import pMap from 'p-map'
import * as z from 'zod'
import { canUploadElsewhere } from '../../alarms/disk-alarms.js'
import type { CoordinatorLimits } from '../../limits.js'
import type { NodeFigures } from '../../nodes/measurements.js'

export interface DeliveryContext {
  readonly tree: ClusterTree
  readonly watch: ClusterWatch
  readonly nodes: Pick<NodeClient, 'post' | 'identify'>
  readonly limits: CoordinatorLimits
}

export interface UndeliveredStore {
  readonly serverId: string
  readonly reason: string
}

/** The store syncs a file before it responds. */
const responseMsMax = 15_000
const responseSchema = z.object({ retention: retentionSchema.nullable() })

/** Sends the setting that the tree has now to every store, and returns those that lack it. Throws the errors of the tree. */
export async function deliverRetention(
  context: DeliveryContext,
  signal?: AbortSignal,
): Promise<UndeliveredStore[]> {
  const retention = await readRetention(context.tree)
  const deliver = async (node: ServerNode): Promise<UndeliveredStore[]> => {
    try {
      await offer(context, node, { retention }, signal)
      return []
    } catch (error) {
      signal?.throwIfAborted()
      return [{ serverId: node.id, reason: messageOf(error) }]
    }
  }
  return (await pMap(context.watch.snapshot.servers.values(), deliver, concurrencyOf(context))).flat()
}

export class RetentionDelivery {
  readonly #context: DeliveryContext & { readonly log: Pick<DaemonLog, 'warn'> }
  readonly #job: PeriodicJob
  #responded: ReadonlyMap<string, NodeFigures> = new Map()
  /** The ids of the stores whose trash need not yield, because uploads can go to another shard. */
  #spared: ReadonlySet<string> = new Set()
  /** When a poll last found no time in the future, on the clock of performance.now(). */
  #checkedAtMs = performance.now()
  #lowering: Parameters<typeof lowerEmptied>[1] | undefined

  constructor(
    context: DeliveryContext & {
      readonly jobs: Jobs
      readonly log: Pick<DaemonLog, 'warn'>
    },
  ) {
    this.#context = context
    this.#job = context.jobs.start({
      name: 'retention-delivery',
      failure: 'a store has not received the retention setting',
      run: (signal) => this.#run(signal),
    })
  }

  /** Call it after each poll, with the figures by node id, and the time that a version would get now. */
  noteRound(responded: ReadonlyMap<string, NodeFigures>, versionTimeMs: number): void {
    const { snapshot } = this.#context.watch
    const shards = snapshot.retention?.yields === true ? [...snapshot.shards.values()] : []
    const spared = shards.filter(({ id }) => canUploadElsewhere(snapshot, id, responded))
    this.#spared = new Set(spared.flatMap(({ nodes }) => nodes.map(({ id }) => id)))
    this.#responded = responded
    this.#checkEmptied(versionTimeMs)
    if (this.#job.status.failing || this.#lowering !== undefined || this.#due().length > 0)
      void this.#job.runNow()
  }

  close(): Promise<void> {
    return this.#job.close()
  }

  /**
   * A trash that was emptied while the clock was ahead would keep nothing until that date. The clock may have been corrected at any
   * moment since the last check, so the trash counts as emptied then, and keeps what was deleted since.
   */
  #checkEmptied(versionTimeMs: number): void {
    const { watch, limits } = this.#context
    const afterMs = versionTimeMs + limits.clockDifferenceMsMax
    const isAhead = Object.values(watch.snapshot.retention?.emptied ?? {}).some((atMs) => atMs > afterMs)
    if (!isAhead) this.#checkedAtMs = performance.now()
    const toMs = Math.floor(versionTimeMs - (performance.now() - this.#checkedAtMs))
    this.#lowering = isAhead ? { afterMs, toMs } : undefined
  }

  #due(): ServerNode[] {
    const { servers, retention } = this.#context.watch.snapshot
    return [...servers.values()].filter(({ id }) => {
      const held = this.#responded.get(id)?.retention
      if (held === undefined) return false
      const knowsRoom = (held.hasRoomElsewhere ?? false) === this.#spared.has(id)
      return held.isAwaited || held.revision !== (retention?.revision ?? 0) || !knowsRoom
    })
  }

  async #run(signal: AbortSignal): Promise<void> {
    if (this.#lowering !== undefined) {
      const emptiedUntil = new Date(this.#lowering.toMs).toISOString()
      await lowerEmptied(this.#context.tree, this.#lowering, { signal })
      this.#context.log.warn(
        { emptiedUntil },
        'a trash was emptied at a time that is in the future now, so versions that are still on a disk may be restorable again: check the clock, and empty that trash again',
      )
    }
    const deliver = (node: ServerNode) =>
      this.#deliver(node, signal).catch((error: unknown) => {
        if (!signal.aborted) this.#job.noteFailure(error, { server: node.id })
      })
    await pMap(this.#due(), deliver, concurrencyOf(this.#context))
  }

  async #deliver(node: ServerNode, signal: AbortSignal): Promise<void> {
    const { tree, watch } = this.#context
    const { retention } = watch.snapshot
    const held = await offer(
      this.#context,
      node,
      { retention, hasRoomElsewhere: this.#spared.has(node.id) },
      signal,
    )
    if (held === undefined || held.revision <= (retention?.revision ?? 0)) return
    await adoptRetention(tree, held, { signal })
  }
}

/** Returns the setting that the store has afterwards, which may be a newer one. */
async function offer(
  { nodes }: DeliveryContext,
  node: ServerNode,
  { retention, hasRoomElsewhere }: { retention: Retention | undefined; hasRoomElsewhere?: boolean },
  signal: AbortSignal | undefined,
): Promise<Retention | undefined> {
  const deadline = anySignal([AbortSignal.timeout(responseMsMax), ...(signal ? [signal] : [])])
  const response = await nodes.post(node, retentionTarget, deadline, {
    retention: retention ?? null,
    hasRoomElsewhere,
  })
  return responseSchema.parse(response).retention ?? undefined
}

function concurrencyOf({ limits }: DeliveryContext) {
  return { concurrency: Math.max(1, Math.floor(limits.statsAskedMax)) }
}
