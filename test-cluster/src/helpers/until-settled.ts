// Waits for the work that daemons do by themselves after a start or a fault, so that a test does not race with it.
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as model from '../../../packages/cluster-model/src/index.js'
import { Secret } from '../../../packages/protocol/src/index.js'
import { HttpNodeClient } from '../../../packages/store-client/src/index.js'
import { pollUntil } from '../cluster/poll-until.js'

/** The jobs of a store that move or remove needles. */
const maintenanceJobs = new Set(['compaction', 'erasure', 'volume-removal'])

/** A LocalCluster, the result of smallCluster() and a running Coordinator have these fields. */
export interface RunningCluster {
  readonly tree: model.ClusterTree
  /** For stores that refuse unsigned reads. */
  readonly clusterSecret?: string | undefined
  readonly queue?: Pick<model.ReplicationQueue, 'figures'>
  /** With it, the wait also lasts until this coordinator has seen all stores and their UUIDs. */
  readonly coordinator?: { readonly snapshot: model.ClusterSnapshot }
}

interface StoreStats {
  readonly uuid: string
  readonly jobs: readonly { readonly name: string; readonly running: boolean }[]
}

/**
 * Resolves when every store responds, has its UUID in the configuration, and is not compacting or erasing. If a replicator runs, it
 * must also have compared every store since that store's last start, have recorded it as current, and have emptied the given queue.
 * A string is the data directory of a running server. `storeIds` limits the wait to some stores. The error after a minute
 * names the work that is left.
 */
export async function untilSettled(
  cluster: RunningCluster | string,
  storeIds?: readonly string[],
): Promise<void> {
  if (typeof cluster === 'string') {
    await using tree = await model.FileTree.open({ path: join(cluster, 'cluster.json') })
    const secretFile = join(cluster, 'cluster-secret')
    const clusterSecret = existsSync(secretFile) ? readFileSync(secretFile, 'utf8').trim() : undefined
    return await untilSettled({ tree, clusterSecret }, storeIds)
  }
  const { clusterSecret } = cluster
  const client = new HttpNodeClient(
    clusterSecret === undefined ? {} : { clusterSecret: new Secret(clusterSecret) },
  )
  try {
    await pollUntil(() => requireSettled(cluster, client, storeIds), 'the background work has finished')
  } finally {
    await client.close()
  }
}

async function requireSettled(
  { tree, queue, coordinator }: RunningCluster,
  client: HttpNodeClient,
  storeIds: readonly string[] | undefined,
): Promise<true> {
  const stored = await model.readCluster(tree)
  const hasReplicator = stored.daemons.some(({ kind }) => kind === 'replicator')
  const copies = await model.readCopyRecord(tree)
  const snapshot = coordinator?.snapshot ?? stored
  // The loop would skip a store that was just added.
  if (storesOf(snapshot) !== storesOf(stored)) throw new Error('The coordinator has an earlier configuration')
  for (const shard of snapshot.shards.values()) {
    const { nodes } = shard
    for (const node of nodes) {
      const { id, storeUuid } = node
      if (storeIds?.includes(id) === false) continue
      const { uuid, jobs } = (await client.getJson(node, '/-/stats')) as StoreStats
      if (storeUuid !== uuid) throw new Error(`The UUID of store ${id} is not published`)
      const job = jobs.find(({ name, running }) => running && maintenanceJobs.has(name))
      if (job !== undefined) throw new Error(`Store ${id} is running the job ${job.name}`)
      if (!hasReplicator || nodes.length === 1) continue
      const { run } = (await client.getJson(node, '/-/lineage')) as { run: string }
      const record = await model.readIfValid(tree, `${model.treePaths.lineage}/${id}`, model.epochRecordCodec)
      if (record?.run !== run || record.problem !== undefined) throw new Error(`Store ${id} is not compared`)
      if (model.copyEntryOf(copies, shard, node)?.state !== 'current')
        throw new Error(`Store ${id} is not current`)
    }
  }
  if (!hasReplicator || queue === undefined) return true
  const { total, servers, serversUp } = await queue.figures()
  if (serversUp < servers) throw new Error('A server of the queue is unreachable')
  if (total > 0) throw new Error(`The queue has ${total} tasks`)
  return true
}

function storesOf({ shards }: model.ClusterSnapshot): string {
  return [...shards.values()]
    .flatMap((shard) => shard.nodes.map((node) => `${shard.id}/${node.id}`))
    .sort()
    .join()
}
