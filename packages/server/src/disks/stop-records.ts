// Records what a store has at a clean stop, so that the next start can tell a complete copy of its disk from an older one. See
// docs/design/replication.md#when-an-intact-disk-counts-as-restored.
import {
  changeCopyRecord,
  type ClusterTree,
  type CopyRecord,
  emptyCopyRecord,
  type EpochRecord,
  epochRecordCodec,
  judgeEpochs,
  planLost,
  planReturned,
  readCluster,
  readCopyRecord,
  readIfValid,
  reduceCopyRecord,
  retryOnConflict,
  type ServerNode,
  type Shard,
} from '@backpack/cluster-model'
import type { Lineage } from '@backpack/store/internal'
import { replacePrivateFile, syncDirectory } from '@backpack/system'
import { randomUUID } from 'node:crypto'
import { rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { isPresent } from '../directory/data-directory.js'
import { epochRecordPathOf } from '../takeover/server-identity.js'

interface RecordedStore {
  readonly tree: ClusterTree
  /** The data directory. */
  readonly directory: string
  readonly id: string
  readonly lineage: Lineage
}

/** Call it when the store has closed. `run` is the result of Lineage.endEpoch(). Throws the errors of the tree and the data directory. */
export async function recordStop(store: RecordedStore, run: string): Promise<void> {
  const { tree, id, lineage } = store
  const report = lineage.report()
  const { stores, revision } = await readCopyRecord(tree)
  await changeEpochRecord(store, async (record) => {
    if (record.problem !== undefined || !continues(record, lineage)) return undefined
    if (tree.machine === undefined) await replacePrivateFile(witnessPathOf(store), '')
    const stop = {
      format: 1,
      run,
      contents: lineage.contents(),
      changedAtMs: Math.max(report.changedAtMs, record.changedAtMs ?? 0),
      witness: await readWitness(store),
      currentIn: stores[id]?.state === 'current' ? revision : undefined,
    } as const
    return { ...record, run: report.run, stop }
  })
}

/** Call it before the store takes a request, because a write makes the record of its stop worthless. Throws like recordStop(). */
export async function compareWithStop(store: RecordedStore): Promise<void> {
  const { tree, id, lineage } = store
  const record = await readIfValid(tree, epochRecordPathOf(id), epochRecordCodec)
  if (record?.stop === undefined) return removeWitness(store)
  const { stop } = record
  const shard = [...(await readCluster(tree)).shards.values()].find(({ nodes }) =>
    nodes.some((node) => node.id === id),
  )
  const node = shard?.nodes.find((each) => each.id === id)
  const place = shard && node && { shard, node }
  // An unreadable record is no fault of the disk, and is reported elsewhere.
  const before = await readCopyRecord(tree).catch(() => emptyCopyRecord)
  const isAwaited = place !== undefined && isLastCurrent(before, place, stop.currentIn)
  const hasStopped = lineage.report().earlierRuns.includes(stop.run)
  const isLatest = (record.problem === undefined || isAwaited) && stop.witness === (await readWitness(store))

  if (hasStopped && isLatest && stop.contents === lineage.openedContents) {
    await lineage.markComplete(id, stop.changedAtMs)
    if (isAwaited)
      await changeCopyRecord(tree, (copies) =>
        isLastCurrent(copies, place, stop.currentIn) ? planReturned(copies, place) : copies.stores,
      )
  } else if (!hasStopped && continues(record, lineage)) await lineage.markUnverified(id, {})

  if (isAwaited && !continues(record, lineage)) {
    // The shard takes no writes without a current store, so the record stays valid for the right disk.
    await reduceCopyRecord(tree, (copies) => planLost(copies, [id]))
  } else if (tree.machine === undefined) await removeWitness(store)
  else await changeEpochRecord(store, ({ stop: _, ...rest }) => rest)
}

function continues(record: EpochRecord, lineage: Lineage): boolean {
  return judgeEpochs(record, lineage.report(), () => false) === undefined
}

/** Whether all siblings have been outdated ever since the revision `currentIn`, in which the node was current. */
function isLastCurrent(
  { stores }: CopyRecord,
  { shard, node }: { readonly shard: Shard; readonly node: ServerNode },
  currentIn = -1,
): boolean {
  const siblings = shard.nodes.filter(({ id }) => id !== node.id).map(({ id }) => stores[id])
  return (
    siblings.length > 0 &&
    siblings.every((entry) => entry?.state === 'outdated' && entry.revision <= currentIn && !entry.isUnmerged)
  )
}

/** The change is conditional, so that it never replaces a verdict of a replicator. */
function changeEpochRecord(
  { tree, id }: RecordedStore,
  plan: (record: EpochRecord) => EpochRecord | Promise<EpochRecord | undefined>,
): Promise<void> {
  const path = epochRecordPathOf(id)
  return retryOnConflict(async () => {
    const node = await tree.get(path)
    const next = node && (await plan(epochRecordCodec.decode(path, node.data)))
    if (node && next) await tree.set(path, epochRecordCodec.encode(next), node.version)
  })
}

/**
 * A server's data directory may be restored together with a disk, and its old record would then match. So the record names the inode and
 * the ctime of an empty file, which no copy preserves. Without that file, the result matches nothing.
 */
async function readWitness(store: RecordedStore): Promise<string | undefined> {
  if (store.tree.machine !== undefined) return undefined
  const stats = await stat(witnessPathOf(store), { bigint: true }).catch(() => undefined)
  return stats === undefined ? randomUUID() : `${stats.ino}-${stats.ctimeNs}`
}

/** Unlike a change of the configuration, this works on a full disk. */
async function removeWitness(store: RecordedStore): Promise<void> {
  if (!(await isPresent(witnessPathOf(store)))) return
  await rm(witnessPathOf(store))
  await syncDirectory(store.directory)
}

function witnessPathOf({ directory, id }: RecordedStore): string {
  return join(directory, `stopped-${id}`)
}
