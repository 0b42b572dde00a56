// What a server gives up together with one of its disks: changes that no other copy has received, and the trash.
import {
  type ClusterSnapshot,
  type ClusterTree,
  ignoreUnreadable,
  readLatestCopyRecord,
  type ServerNode,
  type Shard,
  shardCopiesOf,
} from '@backpack/cluster-model'
import { effectiveRetention, messageOf } from '@backpack/protocol'
import { describeLag } from '@backpack/coordinator/core'
import { placeOf } from '@backpack/coordinator/internal'
import { countOf, formatLocalTime } from '@backpack/system'
import { readBacklog } from '../../backup/read-backlog.js'
import { readOwnHistory } from '../../backup/store-facts.js'
import { readStoreIdentity } from '../../directory/data-directory.js'
import { countDamaged } from '../../disks/count-damaged.js'
import { queryStats } from '../../disks/query-stats.js'
import { costOfMissedWrites } from '../../takeover/operator-messages.js'
import { readEpochRecord } from '../../takeover/server-identity.js'
import { choosePromotion, chooseRestored, type Promotion } from './promote-copies.js'
import { queryTrashSinceMs } from './refuse-trash-loss.js'
import { diskResponseMs } from './survey-disks.js'

interface Server {
  readonly tree: ClusterTree
  readonly snapshot: ClusterSnapshot
  readonly directory: string
}

export interface Loss {
  /** What the other copies lack, as text without a final full stop. */
  readonly lack?: string | undefined
  /** Set if another copy is recorded as current, so that no acknowledged write is lost. */
  readonly isCovered?: boolean
  /** Set if the only survivors count as restored or have damage, so that they may lack nothing at all. */
  readonly isUncertain?: boolean
  /** The copy that must serve instead, although it is outdated. */
  readonly promotion?: Promotion | undefined
}

/** What is lost if the stores `leaving` go without being read. `survivors` are the working copies. The server may be running or stopped. */
export async function findLoss(
  server: Server,
  shard: Shard,
  { leaving, survivors }: { readonly leaving: readonly string[]; readonly survivors: readonly string[] },
): Promise<Loss> {
  // The record covers only the names in buckets, so the queue counts too.
  const queued = await describeLack(server, shard, survivors)
  const record = await readLatestCopyRecord(server.tree)
  const copies = shardCopiesOf(record, shard)
  if (copies === undefined) return { lack: queued ?? (await describeDamage(server, survivors)) }
  const isLeaving = ({ id }: ServerNode) => leaving.includes(id)
  const survives = ({ id }: ServerNode) => survivors.includes(id)
  const isLastCurrent = copies.current.every(isLeaving)
  const lagging = [
    ...copies.unmerged.filter(isLeaving),
    ...(isLastCurrent ? copies.behind.filter(survives) : []),
  ]
  const promotion = isLastCurrent ? choosePromotion(record, shard, survivors) : undefined
  const sentences = [
    ...(queued === undefined ? [] : [queued]),
    ...lagging.map((node) => describeLag(server.snapshot, record, { shard, node })),
    ...(promotion === undefined ? [] : [costOfMissedWrites]),
  ]
  const isUncertain =
    isLastCurrent &&
    promotion === undefined &&
    (await chooseRestored(server.tree, shard, survivors)) !== undefined
  if (sentences.length > 0) return { lack: sentences.join('. '), promotion, isUncertain }
  const lack = await describeDamage(server, survivors)
  return lack === undefined ? { isCovered: copies.current.some(survives) } : { lack, isUncertain: true }
}

/** Even a current copy cannot stand in for the photos that are damaged on it. Undefined if a survivor is not known to have any. */
async function describeDamage(
  { snapshot, directory }: Server,
  survivors: readonly string[],
): Promise<string | undefined> {
  const isRunning = snapshot.daemons.some(({ kind }) => kind === 'coordinator')
  const countOn = async (node: ServerNode) => {
    const { place, isLocal } = placeOf(node, directory)
    if (isLocal && !isRunning) return (await readStoreIdentity(place)) === undefined ? 0 : countDamaged(place)
    const reports = await queryStats([node], AbortSignal.timeout(diskResponseMs), diskResponseMs)
    return reports.get(node.id)?.figures.damagedBlobs ?? 0
  }
  let lack: string | undefined
  for (const node of survivors.flatMap((id) => snapshot.servers.get(id) ?? [])) {
    try {
      const count = await countOn(node)
      if (count === 0) return undefined
      lack = `it may have the last intact copy of ${countOf(count, 'damaged photo')}`
    } catch (error) {
      lack ??= `${placeOf(node, directory).place} cannot be read (${messageOf(error)})`
    }
  }
  return lack
}

/** A sentence without a full stop about an unavailable disk that is given up. */
export function describeLoss({
  place,
  lack,
  isCovered,
  isUncertain,
}: Loss & { readonly place: string }): string {
  if (isCovered === true)
    return `${place} is unavailable. Another copy is current, so no acknowledged write is lost`
  return `${place} is unavailable, and ${lack === undefined ? 'may have photos that no other copy has' : `${isUncertain === true ? 'may have' : 'has'} changes that no other copy has: ${lack}`}`
}

/** What the queue and the epoch records say that each survivor lacks, unless they have everything together. */
async function describeLack(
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

/** Copies get only current objects, so the trash from before a disk has joined is on the older disks alone. Returns the time until which it is lost. */
export async function findTrashLoss(
  server: Server,
  {
    shard,
    leavingId,
    survivors,
  }: { readonly shard: Shard; readonly leavingId: string; readonly survivors: readonly string[] },
): Promise<number | undefined> {
  const { snapshot, directory } = server
  const { keepDeletedMs } = effectiveRetention(snapshot.retention)
  if (keepDeletedMs === undefined) return undefined
  // Ids rise, so a lower one has joined earlier.
  const isElsewhere = (id: string) =>
    snapshot.servers.get(id)?.machine && snapshot.servers.get(id)?.localDirectory === undefined
  if (isElsewhere(leavingId) && survivors.some((id) => Number(id) < Number(leavingId))) return undefined
  const createdAtMs = (id: string) => createdAtMsOf(snapshot.servers.get(id), directory)
  const sinceMsOf = (id: string) => {
    const node = snapshot.servers.get(id)
    if (node === undefined || node.localDirectory !== undefined) return createdAtMs(id)
    return queryTrashSinceMs([node]).catch(() => Date.now())
  }
  const sinceMs = Math.min(Date.now(), ...(await Promise.all(survivors.map(sinceMsOf))))
  const neededMs = Math.max(Date.now() - keepDeletedMs, (await createdAtMs(leavingId)) + 1_000)
  if (survivors.length > 0 && sinceMs <= neededMs) return undefined
  return (await hasWholeHistory(server, shard, survivors)) ? undefined : sinceMs
}

/** Returns warnings for the result of findTrashLoss(). */
export function warnOfTrash(shard: Shard | undefined, untilMs: number | undefined): string[] {
  if (shard === undefined || untilMs === undefined) return []
  return [
    `The trash is not copied, so the trash of shard ${shard.id} begins at ${formatLocalTime(untilMs)}. If anything was deleted or overwritten earlier, it can no longer be restored from the trash`,
  ]
}

/** Whether one of these stores has been in the shard from its beginning, and has neither missed nor dropped a version. */
async function hasWholeHistory(
  { tree, directory }: Server,
  shard: Shard,
  ids: readonly string[],
): Promise<boolean> {
  // A store learns of its gaps only when it catches up.
  const record = await readLatestCopyRecord(tree).catch(ignoreUnreadable)
  const { current = [] } = (record && shardCopiesOf(record, shard)) ?? {}
  for (const node of current.filter(
    ({ id, localDirectory }) => ids.includes(id) && localDirectory !== undefined,
  )) {
    const { run, problem } = (await readEpochRecord(tree, node.id)) ?? {}
    if (run === undefined || problem !== undefined) continue
    if (readOwnHistory(placeOf(node, directory).place)?.keptSinceMs === 0) return true
  }
  return false
}

/** 0 for a replica and for a disk that is missing. */
async function createdAtMsOf(node: ServerNode | undefined, directory: string): Promise<number> {
  if (node?.localDirectory === undefined) return 0
  return Date.parse((await readStoreIdentity(placeOf(node, directory).place))?.createdAt ?? '') || 0
}
