// Appends needles to one volume at a time. Blobs that arrive during a write share the next write and its sync (group commit). A
// commit has a fixed order: write the data, sync it, note it in the index, publish it in the key map, acknowledge it.
import { writeError } from '../disk/disk-errors.js'
import { versionMs } from '../volume/blob-version.js'
import { StoreError } from '../../errors.js'
import { pendingIndexBytesMax } from '../volume/index-log.js'
import type { KeyMap } from '../key-map/key-map.js'
import { needleLength } from '../volume/needle-format.js'
import type { WriterName } from '../volume/superblock.js'
import type { Volume } from '../volume/volume.js'
import type { VolumeSet } from '../volume/volume-set.js'
import { noteInIndex, DataInPlace, type Draft, NeedleWriter } from './write-needles.js'
import type { VolumeSyncer } from './volume-syncer.js'
import type { NeedleLocation } from '../volume/needle-location.js'
import { type DaemonLog, sleep } from '@backpack/system'

const batchBytesMax = 8 * 1024 * 1024
/** With durability 'os', a sync is started when this many bytes were written since the last one. */
const unsyncedBytesMax = 64 * 1024 * 1024
const indexFlushBytes = 1024 * 1024

/** Is notified of the outcome of an append. */
export interface NeedleCaller {
  stored(entry: NeedleLocation, draft: Draft): void
  failed(error: unknown, draft: Draft): void
}

interface Waiting {
  readonly draft: Draft
  readonly lengthBytes: number
  readonly caller: NeedleCaller
}

export interface WriterOptions {
  readonly name: WriterName
  readonly volumes: VolumeSet
  readonly keyMap: Pick<KeyMap, 'publish'>
  readonly durability: 'sync' | 'os'
  readonly batchBlobsMax: number
  readonly flushIntervalMs: number
  readonly log: DaemonLog
  readonly syncer: VolumeSyncer
  /** Called when an index log has grown. */
  readonly onIndexed: () => void
}

export class VolumeWriter {
  readonly #options: WriterOptions
  readonly #needles = new NeedleWriter()
  #volume: Volume | undefined
  #queue: Waiting[] = []
  #running: Promise<void> | undefined
  #publishing: Promise<void> = Promise.resolve()
  #flushing: Promise<void> | undefined
  #closed = false
  /** Set while something waits to be flushed. */
  #timer: NodeJS.Timeout | undefined
  /** The number of commits. Together with `blobs` it shows how well blobs share syncs. */
  batches = 0
  blobs = 0

  constructor(options: WriterOptions) {
    this.#options = options
  }

  /**
   * Resolves when the needle is as durable as `durability` promises and the key map points to it. Rejects with DISK_FULL, WRITE_FAILED
   * or SYNC_FAILED if the needle is not stored. Rejects with KEY_MAP_AWAY if it is stored but not yet published. It is published when
   * the key map is reachable again.
   */
  append(draft: Draft): Promise<NeedleLocation> {
    return new Promise((stored, failed) => this.add(draft, { stored, failed }))
  }

  /** Like append(), for many needles of one caller: a promise for each of them would cost as much as to write it. */
  add(draft: Draft, caller: NeedleCaller): void {
    this.#queue.push({ draft, lengthBytes: needleLength(draft), caller })
    this.#running ??= this.#run()
  }

  /**
   * Reserves a volume with room for a needle of this length. Until the caller clears `isTaken`, only the caller writes after its last
   * needle, and this writer accepts only that needle.
   */
  async takeVolume(lengthBytes: number): Promise<Volume> {
    while (true) {
      const volume = await this.#withRoom(lengthBytes)
      // Compaction may have chosen it meanwhile.
      if (volume.file.retired || volume.file.sealed) continue
      volume.file.isTaken = true
      return volume
    }
  }

  /**
   * Switches to another volume. When it resolves, everything appended to this one is published, or must be sent to Redis again.
   * `retired` must be set first.
   */
  async leave(volume: Volume): Promise<void> {
    while (this.#volume === volume) {
      // A running writer looks for another volume before its next batch.
      if (this.#running === undefined) await this.#finish(volume)
      if (this.#running === undefined && this.#volume === volume) this.#volume = undefined
      else await sleep(1)
    }
    await this.#publishing
  }

  /** Makes everything durable that was appended before. Throws SYNC_FAILED. */
  async sync(): Promise<void> {
    const file = this.#volume?.file
    if (this.#volume === undefined || file === undefined || file.sealed) return
    if (file.syncedBytes < file.committedBytes)
      await this.#options.syncer.sync(this.#volume, file.committedBytes)
  }

  async #run(): Promise<void> {
    // Waits one turn of the event loop, so that requests that arrived together share the first write as well.
    await new Promise(setImmediate)
    while (this.#queue.length > 0) {
      let batch: Waiting[] = []
      try {
        const volume = await this.#writable(this.#queue[0] as Waiting)
        batch = this.#takeBatch(volume)
        await this.#commit(volume, batch)
      } catch (error) {
        if (batch.length === 0) batch = this.#queue.splice(0)
        for (const { caller, draft } of batch) caller.failed(error, draft)
      }
    }
    this.#running = undefined
  }

  async #writable({ lengthBytes, draft: { data, aboveVolumeId } }: Waiting): Promise<Volume> {
    if (!(data instanceof DataInPlace)) return this.#withRoom(lengthBytes, aboveVolumeId)
    const { volume } = data
    if (volume.file.sealed) throw new StoreError('SYNC_FAILED', `Volume ${volume.id} was sealed meanwhile`)
    return volume
  }

  async #withRoom(lengthBytes: number, aboveVolumeId = 0): Promise<Volume> {
    const { volumes, name } = this.#options
    const present = this.#volume
    if (present !== undefined && present.id > aboveVolumeId && volumes.hasRoom(present, lengthBytes))
      return present
    try {
      if (present !== undefined) await this.#finish(present)
      this.#volume = undefined
      // leave() does not wait for a volume that the writer does not have yet.
      do this.#volume = await volumes.takeWritable(name, lengthBytes, aboveVolumeId)
      while (this.#volume.file.retired)
      return this.#volume
    } catch (cause) {
      throw writeError(cause, 'A new volume could not be created')
    }
  }

  /**
   * Makes the data and the log of a full volume durable before the next volume opens. Then a reopen does not have to scan it.
   * After a failure the writer continues with the next volume: the log can be made again, and a failed sync has sealed the
   * volume.
   */
  async #finish(volume: Volume): Promise<void> {
    try {
      await this.#flushing
      await this.#syncAndFlush(volume)
      if (!volume.file.sealed) await volume.index.dataSync()
    } catch (error) {
      this.#options.log.error({ err: error, volumeId: volume.id }, 'full volume not finished')
    }
  }

  #takeBatch(volume: Volume): Waiting[] {
    const { volumes, batchBlobsMax } = this.#options
    let bytes = 0
    let count = 0
    for (const { draft, lengthBytes } of this.#queue) {
      const alone = !Array.isArray(draft.data)
      if (count > 0 && (alone || count >= batchBlobsMax || bytes + lengthBytes > batchBytesMax)) break
      if (count > 0 && !volumes.hasRoom(volume, bytes + lengthBytes)) break
      if (count > 0 && volume.id <= (draft.aboveVolumeId ?? 0)) break
      bytes += lengthBytes
      count++
      if (alone) break
    }
    return this.#queue.splice(0, count)
  }

  async #commit(volume: Volume, batch: readonly Waiting[]): Promise<void> {
    const { file, index } = volume
    const startBytes = file.committedBytes
    if (index.pendingBytes > pendingIndexBytesMax) {
      throw new StoreError('DISK_FULL', 'The index log cannot be written; free some space')
    }
    const endBytes = await this.#write(volume, batch, startBytes)
    if (this.#options.durability === 'sync') await this.#options.syncer.sync(volume, endBytes)
    // A sync in the background may have failed in the meantime and sealed the volume. Recovery ignores everything after the seal,
    // so nothing there may be acknowledged.
    if (file.sealed) throw new StoreError('SYNC_FAILED', `Volume ${volume.id} was sealed by a failed sync`)
    file.committedBytes = endBytes
    this.batches++
    this.blobs += batch.length
    const { volumes } = this.#options
    let highest = 0n
    for (const { draft } of batch) if (draft.version > highest) highest = draft.version
    volumes.highestVersionMs = Math.max(volumes.highestVersionMs, versionMs(highest))
    const publications = noteInIndex(volume, batch, startBytes)
    if (batch[0]?.draft.isDamaged === true) await this.#listDurably(volume)
    if (index.pendingBytes > indexFlushBytes || endBytes - file.syncedBytes > unsyncedBytesMax)
      this.#flushSoon()
    else this.#flushLater()
    for (const { replaces } of publications) if (replaces !== undefined) volumes.noteGarbage(replaces)
    const published = this.#options.keyMap.publish(publications, { volumeId: volume.id, endBytes })
    const acknowledge = () => {
      for (const [at, { entry }] of publications.entries()) {
        const { caller, draft } = batch[at] as Waiting
        caller.stored(entry, draft)
      }
    }
    if (published === undefined) return acknowledge()
    // The next batch is written while the Redis reply is pending, but Redis gets the positions in order.
    const settled = published.then(acknowledge, (error: unknown) => {
      for (const { caller, draft } of batch) caller.failed(error, draft)
    })
    await this.#publishing
    this.#publishing = settled
  }

  /** Recovery adopts only intact needles. So nothing may point to a damaged one, or follow it, until the index log lists it durably. */
  async #listDurably(volume: Volume): Promise<void> {
    try {
      await this.#syncAndFlush(volume)
      await volume.index.dataSync()
    } catch (cause) {
      throw writeError(cause, `The index log of volume ${volume.id} could not be written`)
    }
  }

  async #write(volume: Volume, batch: readonly Waiting[], startBytes: number): Promise<number> {
    try {
      await this.#needles.write(
        volume.file,
        batch.map(({ draft }) => draft),
        startBytes,
      )
      return batch.reduce((endBytes, { lengthBytes }) => endBytes + lengthBytes, startBytes)
    } catch (cause) {
      await this.#options.syncer.rollBack(volume, startBytes, cause)
      throw writeError(cause, `Volume ${volume.id} could not be written`)
    }
  }

  #flushLater(): void {
    if (this.#closed) return
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined
      this.#flushSoon()
    }, this.#options.flushIntervalMs).unref()
  }

  #flushSoon(): void {
    const volume = this.#volume
    if (volume === undefined || this.#flushing !== undefined) return
    this.#flushing = this.#syncAndFlush(volume)
      .catch((error: unknown) =>
        this.#options.log.warn({ err: error, volumeId: volume.id }, 'index log not written'),
      )
      .finally(() => {
        this.#flushing = undefined
        // Records that arrived meanwhile, or could not be written.
        if (volume.index.pendingBytes > 0 && !volume.file.sealed) this.#flushLater()
      })
  }

  /**
   * Syncs what durability 'os' left unsynced, then writes the index log up to that point. The log must never be ahead of the
   * data.
   */
  async #syncAndFlush(volume: Volume): Promise<void> {
    const { file, index } = volume
    if (file.sealed) return
    const endBytes = file.committedBytes
    if (file.syncedBytes < endBytes) await this.#options.syncer.sync(volume, endBytes)
    if (index.pendingBytes === 0) return
    await index.flush(file.syncedBytes)
    this.#options.onIndexed()
  }

  /** Waits for what was appended and writes the index log. When it resolves, everything acknowledged is durable. */
  async close(): Promise<void> {
    this.#closed = true
    clearTimeout(this.#timer)
    await this.#running
    await this.#publishing
    await this.#flushing
    if (this.#volume !== undefined) await this.#syncAndFlush(this.#volume)
  }
}
