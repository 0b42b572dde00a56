// Keeps the UUIDs of the stores in the model, so that daemons and gateways can sign for one store alone. One coordinator, the
// leader, writes them. A store with a new disk has a new UUID, and proves with the cluster secret that it belongs here.
import {
  changeCopyRecord,
  type ClusterTree,
  type ClusterWatch,
  copyEntryOf,
  type CopyRecord,
  type EpochRecord,
  epochRecordCodec,
  planOriginals,
  planRemounted,
  readIfValid,
  recordOtherStore,
  type ReplicationQueue,
  type ServerNode,
  setStoreUuid,
  type Shard,
  treePaths,
} from '@backpack/cluster-model'
import { lineageTarget } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import { type NodeClient, queryUuid, sendHistoryGap } from '@backpack/store-client'
import type { NodeFigures } from './measurements.js'

export interface StoreUuidsContext {
  readonly tree: ClusterTree
  readonly watch: ClusterWatch
  readonly currentCopies: { readonly record: CopyRecord }
  readonly queue: Pick<ReplicationQueue, 'figures' | 'parked'>
  readonly nodes: Pick<NodeClient, 'identify' | 'getJson' | 'post'>
  /** Whether there is a cluster secret. Without one, nobody can prove anything. */
  readonly signs: boolean
  readonly log: DaemonLog
}

export class StoreUuids {
  readonly #context: StoreUuidsContext
  /** What was logged about a server, so that it is logged only once. */
  readonly #logged = new Map<string, string>()

  constructor(context: StoreUuidsContext) {
    this.#context = context
  }

  /** Never rejects. `responded` has the figures of the nodes by node id. */
  async publish(responded: ReadonlyMap<string, NodeFigures>, signal: AbortSignal): Promise<void> {
    const { servers, shards, setup } = this.#context.watch.snapshot
    for (const node of servers.values()) {
      const seen = responded.get(node.id)?.storeUuid
      if (seen === undefined || signal.aborted) continue
      try {
        if (seen !== node.storeUuid) await this.#publishOne(node, seen, signal)
        else if (this.#reportTwin(node, seen) === undefined) this.#logged.delete(node.id)
      } catch (err) {
        // The next round tries again.
        this.#warnOnce(node, `error ${seen}`, 'the UUID of a store was not published', { err })
      }
    }
    for (const shard of setup === 'daemons' ? shards.values() : [])
      await followOriginals(this.#context, shard, { responded, signal }).catch((err: unknown) =>
        this.#context.log.info({ err, shard: shard.id }, 'the first stores of a shard were not recorded'),
      )
  }

  async #publishOne(node: ServerNode, seen: string, signal: AbortSignal): Promise<void> {
    const { tree, watch, nodes, signs } = this.#context
    const storeUuid = signs ? await nodes.identify(node, signal) : seen
    // It has another secret, or none, which is allowed.
    if (storeUuid === undefined) return
    const twin = this.#reportTwin(node, storeUuid)
    if (twin !== undefined) {
      // Without a secret, a copy may serve, so it needs its UUID to be told from an empty store. But a disk of another shard is a wrong one.
      const areSiblings = [...watch.snapshot.shards.values()].some((shard) =>
        [node, twin].every((one) => shard.nodes.some(({ id }) => id === one.id)),
      )
      if (signs || (node.storeUuid !== undefined && !areSiblings)) return
    }
    // Without a record of the store's epochs, the old UUID is the only sign that it has lost its data. That of a
    // local store is not replaced here.
    const isReplaced = node.storeUuid !== undefined && (node.localDirectory ?? node.machine) === undefined
    if (isReplaced) {
      // No replicator may have noticed it yet.
      const lineage = await nodes.getJson({ ...node, storeUuid }, lineageTarget, signal)
      if (await recordOtherStore(this.#context, watch.snapshot, { nodeId: node.id, lineage }))
        await sendHistoryGap(nodes, { ...node, storeUuid }, 'wiped', signal)
    }
    await setStoreUuid(tree, node.id, storeUuid)
  }

  /** Logs and returns another server that has this UUID in the model. */
  #reportTwin(node: ServerNode, storeUuid: string): ServerNode | undefined {
    const twin = this.#context.watch.snapshot.servers
      .values()
      .find((other) => other.id !== node.id && other.storeUuid === storeUuid)
    const message = 'two servers are one store: remove one, or the line "uuid" from store.json of a copy'
    if (twin !== undefined) this.#warnOnce(node, `twin ${twin.id}`, message, { other: twin.id })
    return twin
  }

  #warnOnce({ id }: ServerNode, what: string, message: string, fields: object): void {
    if (this.#logged.get(id) === what) return
    this.#logged.set(id, what)
    this.#context.log.warn({ server: id, ...fields }, message)
  }
}

/**
 * Until a replicator has compared a shard, only their UUIDs show that its stores run without their disks. So this records the stores that
 * have its first data, and ends the wait for one of them. Throws the errors of the tree and the stores.
 */
async function followOriginals(
  { tree, nodes, currentCopies: { record } }: StoreUuidsContext,
  shard: Shard,
  {
    responded,
    signal,
  }: { readonly responded: ReadonlyMap<string, NodeFigures>; readonly signal: AbortSignal },
): Promise<void> {
  const known = shard.nodes.filter(
    ({ id, storeUuid }) => storeUuid !== undefined && responded.get(id)?.storeUuid === storeUuid,
  )
  const hasData = known.some(({ id }) => (responded.get(id)?.blobs ?? 0) > 0)
  if (hasData && planOriginals(record, shard) !== record.stores) {
    const epochs = await Promise.all(shard.nodes.map((node) => readEpochRecord(tree, node)))
    if (epochs.every((each) => each?.run === undefined))
      await changeCopyRecord(tree, (latest) => planOriginals(latest, shard))
  }
  const node = known.find((each) => copyEntryOf(record, shard, each)?.emptiedWhile === 'new')
  if (node === undefined || planRemounted(record, node) === record.stores) return
  // The response of this round may be older than the loss.
  await changeCopyRecord(tree, async (latest) =>
    (await queryUuid(nodes, node, signal)) === node.storeUuid ? planRemounted(latest, node) : latest.stores,
  )
}

/** What replicators have recorded about the node, read from the tree now. */
export function readEpochRecord(tree: ClusterTree, { id }: ServerNode): Promise<EpochRecord | undefined> {
  return readIfValid(tree, `${treePaths.lineage}/${id}`, epochRecordCodec)
}
