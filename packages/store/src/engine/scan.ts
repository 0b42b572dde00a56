// Iterates over all blobs in the order of the volumes. It reads the index logs if names are enough, and the volumes if data is wanted.
import { scanPositionPattern } from '@backpack/protocol'
import { Readable } from 'node:stream'
import type { BlobHandle } from './blob/blob-handle.js'
import { type BlobInfo, toBlobInfo } from './blob/blob-info.js'
import { StoreError } from '../errors.js'
import { type IndexCursor, type IndexRecord, isErased, needsNewerRelease } from './volume/index-format.js'
import type { KeyMap } from './key-map/key-map.js'
import { isLossMarker } from './volume/loss-markers.js'
import { scanVolume } from './volume/scan-volume.js'
import { hasExpired } from './volume/blob-metadata.js'
import { superblockBytes } from './volume/superblock.js'
import type { Volume } from './volume/volume.js'
import type { VolumeSet } from './volume/volume-set.js'
import type { DaemonLog } from '@backpack/system'

export interface ScanOptions {
  /** The cursor of the last entry that was seen. Without it, the scan starts at the beginning. */
  readonly after?: string | undefined
  /** Also returns the verified data. Without this option content types are not known. */
  readonly withData?: boolean | undefined
  /** Called for each damaged part of a volume and each lost blob that a scan with `withData` leaves out. */
  readonly onDamage?: ((damage: { volumeId: number; offsetBytes: number }) => void) | undefined
}

export interface ScanEntry {
  readonly info: BlobInfo
  /**
   * Set with `withData` for blobs up to 1 MiB. Larger blobs are read through open(). The buffer is a view of 4 MiB that were read
   * at once. So copy it if you keep only a few of many blobs.
   */
  readonly data: Buffer | undefined
  /** Pass it as `after` to continue after this entry, even in another process. */
  readonly cursor: string
  /** The data as a stream. */
  open(): Readable
}

export interface ScanContext {
  readonly keyMap: KeyMap
  readonly volumes: VolumeSet
  readonly log: DaemonLog
  openBlob(name: string): Promise<BlobHandle | undefined>
}

export async function* scanStore(
  context: ScanContext,
  options: ScanOptions,
): AsyncGenerator<ScanEntry, void, undefined> {
  const from = parseCursor(options.after)
  for (const volume of context.volumes.living()) {
    if (volume.id < from.volumeId) continue
    const fromBytes = volume.id === from.volumeId ? from.endBytes : superblockBytes
    const found =
      options.withData === true
        ? scanData(context, volume, { fromBytes, onDamage: options.onDamage })
        : scanNames(volume, fromBytes)
    for await (const { record, contentType, metadata, data } of found) {
      const name = record.name.toString('utf8')
      if (!isReadable(record) || !(await isCurrent(context, volume, record))) continue
      if (isLossMarker(record)) {
        if (options.withData === true) {
          context.log.warn({ name }, 'the scan skipped a lost blob')
          options.onDamage?.({ volumeId: volume.id, offsetBytes: record.offsetBytes })
        }
        continue
      }
      const location = { volumeId: volume.id, ...record }
      yield {
        info: toBlobInfo({ ...record, name, contentType, metadata, location }),
        data,
        cursor: `${volume.id}:${record.offsetBytes + record.lengthBytes}`,
        open: () => Readable.from(readBlob(context, name), { objectMode: false }),
      }
    }
  }
}

interface Scanned {
  readonly record: IndexRecord
  readonly contentType: string
  readonly metadata: Buffer | undefined
  readonly data: Buffer | undefined
}

async function* scanNames({ index }: Volume, fromBytes: number): AsyncGenerator<Scanned, void, undefined> {
  const isWanted = ({ damage, offsetBytes }: IndexCursor) => !damage && offsetBytes >= fromBytes
  for await (const record of index.records(isWanted))
    yield { record, contentType: '', metadata: undefined, data: undefined }
}

async function* scanData(
  context: ScanContext,
  volume: Volume,
  { fromBytes, onDamage }: { fromBytes: number; onDamage: ScanOptions['onDamage'] },
): AsyncGenerator<Scanned, void, undefined> {
  const range = { fromBytes, limitBytes: volume.file.committedBytes }
  volume.file.beginReading()
  try {
    for await (const region of scanVolume(volume.file, range)) {
      if (region.kind === 'needle') {
        yield region
        continue
      }
      context.log.warn(
        { volumeId: volume.id, ...region, needles: region.needles.length },
        'the scan skipped damaged data',
      )
      onDamage?.({ volumeId: volume.id, offsetBytes: region.offsetBytes })
    }
  } catch (error) {
    // The live needles of a removed volume are visited later, at their new locations.
    const isRemoved = context.volumes.get(volume.id) !== volume
    if (!(isRemoved && error instanceof StoreError && error.code === 'STORE_CLOSED')) throw error
  } finally {
    volume.file.endReading()
  }
}

function isReadable(record: IndexRecord): boolean {
  return (
    !record.tombstone && !isErased(record) && !hasExpired(record.expirySeconds) && !needsNewerRelease(record)
  )
}

/** Whether the key map points to exactly this needle. If not, the blob was overwritten or deleted. */
async function isCurrent({ keyMap }: ScanContext, volume: Volume, record: IndexRecord): Promise<boolean> {
  const looked = keyMap.find(record.name)
  const entry = looked instanceof Promise ? await looked : looked
  return entry?.volumeId === volume.id && entry.offsetBytes === record.offsetBytes
}

async function* readBlob(context: ScanContext, name: string): AsyncGenerator<Buffer, void, undefined> {
  const blob = await context.openBlob(name)
  if (blob === undefined || blob.deleted)
    throw new StoreError('READ_FAILED', 'The blob was deleted meanwhile')
  yield* blob.read()
}

/** Throws INVALID_OPTIONS. */
export function parseCursor(after: string | undefined): { volumeId: number; endBytes: number } {
  if (after === undefined) return { volumeId: 0, endBytes: 0 }
  const [, volumeId, endBytes] = scanPositionPattern.exec(after) ?? []
  if (volumeId === undefined || endBytes === undefined) {
    throw new StoreError('INVALID_OPTIONS', `${JSON.stringify(after)} is not a valid scan cursor`)
  }
  return { volumeId: Number(volumeId), endBytes: Number(endBytes) }
}
