// Preserves the names and versions that a volume has lost, before recovery discards the index log or the bytes that show them. The
// markers go to a new volume, so nothing that is left of the old one is overwritten. See docs/design/formats/losses.md.
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { StoreError } from '../../errors.js'
import { type Draft, NeedleWriter, noteInIndex } from '../blob/write-needles.js'
import type { DiskFiles } from '../disk/disk-files.js'
import { memoryFiles } from '../disk/memory-files.js'
import type { StateFileContext } from '../disk/state-file.js'
import { type IndexRecord, isErased } from '../volume/index-format.js'
import { type LostNeedle, substituteFor } from '../volume/loss-markers.js'
import { needleLength } from '../volume/needle-format.js'
import { addRemovedBytes } from '../volume/removed-bytes.js'
import { type Superblock, superblockBytes } from '../volume/superblock.js'
import { Volume } from '../volume/volume.js'
import { indexFileName, volumeIdMax } from '../volume/volume-file.js'
import { noteRolledBack } from './rolled-back.js'

/** More than a process ever leaves unsynced in a volume: the longest needle, and what durability 'os' leaves unsynced. */
export const unsyncedBytesMax = 1_200 * 1024 * 1024
/** A write of this size may use the ballast of a full disk. */
const writeBytes = 64 * 1024
const syncBytes = 4 * 1024 * 1024

type Each<Item> = Iterable<Item> | AsyncIterable<Item>
type Batch = { readonly draft: Draft; readonly lengthBytes: number }[]

/** What is known about a volume whose index log is about to change. All lists are in order of offset. */
export interface LossEvidence {
  readonly superblock: Pick<Superblock, 'volumeId' | 'storeId' | 'writer'>
  /** The records that the log is about to drop. Undefined if the volume has no log of its own. */
  readonly listed: Each<IndexRecord> | undefined
  /** The regions that the log will list as damage. */
  readonly damage: readonly IndexRecord[]
  /** The needles with a valid header whose data is damaged or cut off. */
  readonly broken: readonly IndexRecord[]
  /** The log will end at this offset of the volume. */
  readonly endBytes: number
  readonly sealedAtBytes: number | undefined
}

export interface LossRecorderContext extends StateFileContext {
  /** The folder of the volumes. */
  readonly directory: string
  /** If false, the new volumes exist only in memory. */
  readonly writable: boolean
  readonly progress?: { report(): void } | undefined
}

export class LossRecorder {
  /** The volumes that it has written, in order of id. The caller closes them. */
  readonly volumes: Volume[] = []
  readonly #context: LossRecorderContext
  readonly #files: DiskFiles
  readonly #needles = new NeedleWriter()

  constructor(context: LossRecorderContext) {
    this.#context = context
    this.#files = context.writable ? context.files : memoryFiles
  }

  /** Returns the number of lost needles. When it resolves, the evidence may be discarded. Throws the errors of the disk. */
  async preserve(evidence: LossEvidence): Promise<number> {
    const { volumeId, storeId, writer } = evidence.superblock
    const { writable, log } = this.#context
    const torn: IndexRecord[] = []
    const known = { endBytes: evidence.broken.length === 0 ? 0 : endOf(evidence.broken.at(-1)) }
    const needles = await this.write(lostNeedles(evidence, torn, known), storeId)
    const cutBytes = known.endBytes - Math.max(evidence.endBytes, superblockBytes)
    if (writable) await addRemovedBytes(this.#context, cutBytes, 'lost')
    if (needles > 0)
      log.warn(
        { volumeId, needles },
        'a volume has lost data. Reads of the affected blobs fail until they are restored, replaced or deleted',
      )
    // A reader may see a write in progress. What compaction has copied in part still has its original.
    if (torn.length > 0 && writable && writer !== 'moved' && writer !== 'bin')
      await noteRolledBack(this.#context, torn)
    return needles
  }

  /** Writes a marker or a tombstone for each needle, and returns their number. When it resolves, they are durable. */
  async write(lost: Each<LostNeedle>, storeId: number): Promise<number> {
    let volume: Volume | undefined
    try {
      for await (const batch of batchesOf(lost)) {
        volume ??= await this.#createVolume(storeId)
        const { file } = volume
        const drafts = batch.map(({ draft }) => draft)
        await this.#needles.write(file, drafts, file.committedBytes)
        noteInIndex(volume, batch, file.committedBytes)
        for (const { lengthBytes } of batch) file.committedBytes += lengthBytes
        if (file.committedBytes - file.syncedBytes >= syncBytes) await sync(volume)
        this.#context.progress?.report()
      }
      if (volume === undefined) return 0
      await sync(volume)
    } catch (error) {
      if (volume !== undefined) await this.#discard(volume)
      throw error
    }
    this.volumes.push(volume)
    return volume.index.recordCount
  }

  async close(): Promise<void> {
    for (const volume of this.volumes) await volume.close()
  }

  /** The id of a missing volume is not used again, so that the owner can put that file back. */
  async #createVolume(storeId: number): Promise<Volume> {
    const { directory } = this.#context
    let lastId = this.volumes.at(-1)?.id ?? 0
    for (const name of await readdir(directory))
      if (/^\d{8}\.(?:volume|index|sealed)$/.test(name)) lastId = Math.max(lastId, Number.parseInt(name, 10))
    if (lastId >= volumeIdMax)
      throw new StoreError('WRITE_FAILED', `A store has at most ${volumeIdMax} volumes`)
    return Volume.create(this.#files, directory, { volumeId: lastId + 1, storeId, writer: 'small' })
  }

  /** The evidence is still there. Without this, each failed start would leave a volume on a disk that is full already. */
  async #discard(volume: Volume): Promise<void> {
    await volume.close()
    await this.#files.remove(join(this.#context.directory, indexFileName(volume.id)))
    await this.#files.remove(volume.file.path)
  }
}

/**
 * Yields the needles that were synced once, and cannot be read now. `torn` gets the broken ones that may never have been synced. Older
 * versions need no filter: whatever has replaced them outranks their markers too. `known` gets the end of the last listed needle.
 */
async function* lostNeedles(
  { listed, damage, broken, endBytes, sealedAtBytes = Number.POSITIVE_INFINITY }: LossEvidence,
  torn: IndexRecord[],
  known: { endBytes: number },
): AsyncGenerator<IndexRecord, void, undefined> {
  let nextDamage = 0
  let nextBroken = 0
  for await (const record of listed ?? []) {
    if (record.offsetBytes >= sealedAtBytes) break
    known.endBytes = Math.max(known.endBytes, endOf(record))
    for (; endOf(broken[nextBroken]) <= endOf(record); nextBroken++) {
      // Its own record is in a damaged block, but the log lists a later needle.
      if (endOf(broken[nextBroken]) <= record.offsetBytes) yield broken[nextBroken] as IndexRecord
    }
    while (endOf(damage[nextDamage]) <= record.offsetBytes) nextDamage++
    const isGone = record.offsetBytes >= (damage[nextDamage]?.offsetBytes ?? endBytes)
    if (isGone && !record.damage && !isErased(record)) yield record
  }
  // A power cut can tear any needle of the last write, but it does not remove a log.
  const syncedBytes = listed === undefined ? endBytes : endBytes - unsyncedBytesMax
  for (const needle of broken.slice(nextBroken)) {
    if (needle.offsetBytes < syncedBytes || Number.isFinite(sealedAtBytes)) yield needle
    else torn.push(needle)
  }
}

function endOf(record: IndexRecord | undefined): number {
  return record === undefined ? Number.POSITIVE_INFINITY : record.offsetBytes + record.lengthBytes
}

async function* batchesOf(lost: Each<LostNeedle>): AsyncGenerator<Batch, void, undefined> {
  const batch: Batch = []
  let bytes = 0
  for await (const needle of lost) {
    const draft = { ...substituteFor(needle), replaces: undefined }
    const lengthBytes = needleLength(draft)
    batch.push({ draft, lengthBytes })
    bytes += lengthBytes
    if (bytes < writeBytes) continue
    yield batch.splice(0)
    bytes = 0
  }
  if (batch.length > 0) yield batch
}

async function sync({ file, index }: Volume): Promise<void> {
  await file.file.dataSync()
  file.syncedBytes = file.committedBytes
  await index.flush(file.syncedBytes)
  await index.dataSync()
}
