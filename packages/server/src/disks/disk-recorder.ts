// Records how much each local disk has written, and compares a disk with its record before it serves. Unlike an epoch, that needs no
// sibling. See docs/design/replication.md#a-disk-that-has-less-than-its-record.
import {
  changeDiskRecords,
  type ClusterTree,
  type ClusterWatch,
  copyEntryOf,
  type DiskDoubt,
  type DiskRecord,
  emptyCopyRecord,
  ignoreUnreadable,
  isRefused,
  readCluster,
  readCopyRecord,
  readDiskRecords,
  type Shard,
  unansweredDoubtOf,
} from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { identifyFolder, type Store, volumesDirectory } from '@backpack/store/internal'
import { type DaemonLog, isDiskFull } from '@backpack/system'

/** Each write stays in ZooKeeper's log permanently, so a member records new figures only this often. */
const memberEveryMs = 10 * 60_000

export interface DiskRecorderOptions {
  readonly tree: ClusterTree
  readonly watch: Pick<ClusterWatch, 'snapshot'>
  /** The data directory. */
  readonly directory: string
  readonly log: DaemonLog
}

interface AdmittedDisk {
  readonly store: Store
  readonly place: Pick<DiskRecord, 'uuid' | 'volumesFolder' | 'dataDirectory'>
  /** A doubt that could not be recorded yet. */
  unsaved: DiskDoubt | undefined
  isFinal: boolean
}

export interface Refusal {
  /** All nodes of the shard. */
  readonly ids: readonly string[]
  readonly recordedAtMs: number
  /** False if the data directory is full. No command then knows of the refusal. */
  readonly isSaved: boolean
}

export class DiskRecorder {
  readonly #options: DiskRecorderOptions
  readonly #disks = new Map<string, AdmittedDisk>()
  #recordedAtMs = Number.NEGATIVE_INFINITY

  constructor(options: DiskRecorderOptions) {
    this.#options = options
  }

  /** Call it before the store takes a request, for one store at a time. Throws the errors of the tree and of the store's disk. */
  async admit(id: string, path: string, store: Store): Promise<Refusal | undefined> {
    const { tree, directory, log } = this.#options
    const records = await readDiskRecords(tree).catch(ignoreUnreadable)
    const place = {
      uuid: store.uuid ?? '',
      volumesFolder: await identifyFolder(volumesDirectory(path)),
      dataDirectory: await identifyFolder(directory),
    }
    const disk: AdmittedDisk = { store, place, unsaved: undefined, isFinal: false }
    const before = records?.[id]?.uuid === place.uuid ? records[id] : undefined
    const verdict = before && judgeDisk(before, disk)
    let record = recordOf(disk, before?.doubt?.kind === 'copied' ? before.doubt : undefined)
    let refusal: Omit<Refusal, 'isSaved'> | undefined
    if (before !== undefined && verdict !== undefined) {
      const copies = await readCopyRecord(tree).catch(() => emptyCopyRecord)
      const shard = shardOf((await readCluster(tree)).shards.values(), id)
      const ids = shard?.nodes.map((node) => node.id) ?? []
      // A sibling that has become current since an earlier doubt arose may have got its photos from this disk.
      const revision = before.doubt?.revision ?? copies.revision
      // A refill copies only the newest versions, so the disk may never reach its old figures again.
      const entry = ids.length > 1 && before.doubt?.kind === 'lacking' ? copies.stores[id] : undefined
      const kind = entry?.state === 'current' && entry.revision > revision ? 'copied' : verdict
      const doubt = { kind, recordedAtMs: before.atMs, revision }
      record = kind === 'lacking' ? { ...before, doubt } : { ...record, doubt: record.doubt ?? doubt }
      log.warn({ store: id, ...doubt }, 'a disk may have less than the server has recorded')
      if (kind === 'lacking' && ids.length > 1) await store.lineage.markUnverified(id, {})
      if (shard !== undefined && isRefused({ ...records, [id]: record }, shard))
        refusal = { ids, recordedAtMs: before.atMs }
    }
    const isSaved = await this.#change((present) => void (present[id] = record))
    if (!isSaved) disk.unsaved = record.doubt
    if (refusal === undefined) this.#disks.set(id, disk)
    return refusal && { ...refusal, isSaved }
  }

  /** Whether the node's shard still waits for the owner. Throws the errors of the tree. */
  async isRefused(id: string): Promise<boolean> {
    const { tree, watch } = this.#options
    const shard = shardOf(watch.snapshot.shards.values(), id)
    return shard !== undefined && isRefused(await readDiskRecords(tree).catch(ignoreUnreadable), shard)
  }

  /** For a store that has failed or was removed. Its record stays as it is. */
  forget(id: string): void {
    this.#disks.delete(id)
  }

  /** For a store that has closed cleanly. */
  noteClosed(id: string): void {
    const disk = this.#disks.get(id)
    if (disk !== undefined) disk.isFinal = true
  }

  /** Records the figures that have changed, and ends the doubts that a sibling has answered. Throws the errors of the tree. */
  async record(): Promise<void> {
    const { tree, watch } = this.#options
    const disks = [...this.#disks]
    if (disks.length === 0 || tree.state !== 'connected') return
    const isDue = tree.machine === undefined || performance.now() - this.#recordedAtMs >= memberEveryMs
    const copyRecord = await readCopyRecord(tree).catch(ignoreUnreadable)
    const isSaved = await this.#change((diskRecords) => {
      for (const [id, disk] of disks) {
        const before = diskRecords[id]?.uuid === disk.place.uuid ? diskRecords[id] : undefined
        if (before !== undefined && disk.unsaved !== undefined) before.doubt = disk.unsaved
        const shard = shardOf(watch.snapshot.shards.values(), id)
        const node = shard?.nodes.find((each) => each.id === id && each.storeUuid === disk.place.uuid)
        const isAnswered =
          before?.doubt !== undefined &&
          copyRecord !== undefined &&
          shard !== undefined &&
          node !== undefined &&
          copyEntryOf(copyRecord, shard, node)?.state === 'current' &&
          !disk.store.lineage.isUnverified &&
          unansweredDoubtOf({ diskRecords, copyRecord }, shard, node) === undefined
        const next = recordOf(disk, isAnswered ? undefined : before?.doubt)
        if (next.doubt?.kind === 'lacking') continue
        const hasChanged = isDue && next.writtenBytes !== before?.writtenBytes
        if (before === undefined || isAnswered || disk.isFinal || hasChanged) diskRecords[id] = next
      }
    })
    if (!isSaved) return
    for (const [, disk] of disks) disk.unsaved = undefined
    if (isDue) this.#recordedAtMs = performance.now()
  }

  /** Returns false if the disk is full or the record is unreadable. Both have alarms of their own, and neither may stop a server. */
  async #change(plan: Parameters<typeof changeDiskRecords>[1]): Promise<boolean> {
    try {
      await changeDiskRecords(this.#options.tree, plan)
      return true
    } catch (error) {
      if (isDiskFull(error) || codeOf(error) === 'MODEL_INVALID') return false
      throw error
    }
  }
}

function judgeDisk(before: DiskRecord, { store, place }: AdmittedDisk): DiskDoubt['kind'] | undefined {
  if (store.written.lacks(before)) return 'lacking'
  const { countId, writtenBytes } = store.written.figures()
  const isEqual = countId === before.countId && writtenBytes === before.writtenBytes
  // Another program may have written to the older copy, so a larger total does not show that the right disk is back.
  if (before.doubt?.kind === 'lacking' && !isEqual) return 'copied'
  const isComplete = before.isFinal && isEqual
  // A data directory that was copied with the disk has no later writes to compare with.
  const isCopiedAlone =
    isCopy(before.volumesFolder, place.volumesFolder) && !isCopy(before.dataDirectory, place.dataDirectory)
  return isCopiedAlone && !isComplete ? 'copied' : undefined
}

function isCopy(before: DiskRecord['volumesFolder'], now: DiskRecord['volumesFolder']): boolean {
  const areDated = before.existsSinceMs !== undefined && now.existsSinceMs !== undefined
  return before.inode !== now.inode || (areDated && before.existsSinceMs !== now.existsSinceMs)
}

function recordOf({ store, place, isFinal }: AdmittedDisk, doubt: DiskDoubt | undefined): DiskRecord {
  return { ...place, ...store.written.figures(), atMs: Date.now(), isFinal, doubt }
}

function shardOf(shards: Iterable<Shard>, id: string): Shard | undefined {
  return [...shards].find(({ nodes, leaving = [] }) => [...nodes, ...leaving].some((node) => node.id === id))
}
