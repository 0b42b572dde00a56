// What a server gives up together with one of its disks: changes that no other copy has received, and the trash.
import { type ClusterSnapshot, type ClusterTree, type ServerNode, type Shard } from '@backpack/cluster-model'
import { countOf, formatLocalTime } from '@backpack/command-line'
import { effectiveRetention } from '@backpack/protocol'
import { placeOf } from '@backpack/coordinator/internal'
import { readBacklog } from '../../backup/read-backlog.js'
import { readStoreIdentity } from '../../directory/data-directory.js'
import { readEpochRecord } from '../../takeover/server-identity.js'

interface Server {
  readonly tree: ClusterTree
  readonly snapshot: ClusterSnapshot
  readonly directory: string
}

/**
 * For a disk that is unavailable: what each of the working copies `survivors` lacks, unless they have everything together. It reads
 * the queue from its file, so the server may be running or stopped.
 */
export async function describeLack(
  { tree, snapshot, directory }: Server,
  shard: Shard,
  survivors: readonly string[],
): Promise<string | undefined> {
  const { tasks, needRepair } = await readBacklog(directory, snapshot.queue)
  const records = await Promise.all(shard.nodes.map(({ id }) => readEpochRecord(tree, id)))
  // Until the first comparison, the first node is the one that had the photos before the others were added, unless it was replaced since.
  const firstNoticedMs = Math.min(...records.map((record) => record?.sinceMs ?? Infinity))
  const hasOriginal =
    records.every((record) => record?.run === undefined || record.problem === 'new') &&
    (await createdAtMsOf(shard.nodes[0], directory)) <= firstNoticedMs
  const lacks: string[] = []
  for (const [at, node] of shard.nodes.entries()) {
    if (!survivors.includes(node.id)) continue
    const { run, problem } = records[at] ?? {}
    const isTracked =
      !needRepair.has(node.id) && ((run !== undefined && problem === undefined) || (hasOriginal && at === 0))
    const missed = [...tasks.values()].filter(
      ({ to, from }) => to === node.id && !from.some((id) => survivors.includes(id)),
    )
    if (isTracked && missed.length === 0) return undefined
    const { place } = placeOf(node, directory)
    lacks.push(
      missed.length > 0
        ? `${place} lacks ${countOf(missed.length, 'queued change')}`
        : `${place} has not caught up with the other copies`,
    )
  }
  return lacks.join('; ')
}

/** Copies get only current objects, so the trash from before a disk has joined is on the older disks alone. Returns warnings. */
export async function warnOfTrash(
  { snapshot, directory }: Server,
  {
    shard,
    leavingId,
    survivors,
  }: { readonly shard: Shard; readonly leavingId: string; readonly survivors: readonly string[] },
): Promise<string[]> {
  const { keepDeletedMs } = effectiveRetention(snapshot.retention)
  if (keepDeletedMs === undefined) return []
  // The ages of disks on other machines are unknown here. Ids rise, so a lower one has joined earlier.
  const isElsewhere = (id: string) =>
    snapshot.servers.get(id)?.machine && snapshot.servers.get(id)?.localDirectory === undefined
  if (isElsewhere(leavingId) && survivors.some((id) => Number(id) < Number(leavingId))) return []
  const createdAtMs = (id: string) => createdAtMsOf(snapshot.servers.get(id), directory)
  const sinceMs = Math.min(Date.now(), ...(await Promise.all(survivors.map(createdAtMs))))
  const neededMs = Math.max(Date.now() - keepDeletedMs, (await createdAtMs(leavingId)) + 1_000)
  if (survivors.length > 0 && sinceMs <= neededMs) return []
  return [
    `The trash is not copied, so what was deleted or overwritten in shard ${shard.id} before ${formatLocalTime(sinceMs)} can no longer be restored from it`,
  ]
}

/** 0 for a replica and for a disk that is missing. */
async function createdAtMsOf(node: ServerNode | undefined, directory: string): Promise<number> {
  if (node?.localDirectory === undefined) return 0
  return Date.parse((await readStoreIdentity(placeOf(node, directory).place))?.createdAt ?? '') || 0
}
