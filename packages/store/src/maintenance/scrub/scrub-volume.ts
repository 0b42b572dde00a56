// Reads the needles of one volume that are still needed, and notes which of them are damaged.
import type { DaemonLog } from '@backpack/system'
import { ThreadSlices } from '@backpack/system'
import { type BlobFinder, chunksVerify } from '../../engine/blob/blob-finder.js'
import { type DiskShare, turnBytes } from '../../engine/disk/disk-share.js'
import { readAt, type readFully } from '../../engine/disk/whole-io.js'
import { currentNeedles, type CurrentNeedlesContext } from '../../engine/index-scan/current-needles.js'
import { superblockBytes } from '../../engine/volume/superblock.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { ScrubPass } from './scrub-pass.js'
import { isSamePlace, type NeedleLocation } from '../../engine/volume/needle-location.js'
import { StoreError } from '../../errors.js'
import { hasExpired } from '../../engine/volume/blob-metadata.js'
import type { IndexCursor } from '../../engine/volume/index-format.js'
import { isReadWhole, readNeedle } from '../../engine/volume/needle-reader.js'
import { type BatchReader, neighboursIn } from '../compact/batch-reader.js'
import { soundNeedle } from '../compact/find-to-move.js'

/** So many needles are divided into reads at a time. Verifying more tiny ones at once would delay requests. */
const neighboursMax = 512

export interface ScrubContext extends CurrentNeedlesContext {
  readonly share: DiskShare
  readonly finder: BlobFinder
  readonly reader: Pick<BatchReader, 'readNeighbours'>
  readonly log: DaemonLog
  /** Called after each read. It may be slow. */
  readonly onRead: (bytes: number) => Promise<void>
}

interface ListedNeedle {
  readonly name: Buffer
  readonly entry: NeedleLocation
  /** The data of an expired blob is never served. */
  readonly withData: boolean
}

/**
 * Begins at the position of the pass, and advances it. Throws STORE_CLOSED if the volume was removed meanwhile, and the errors of the
 * key map, of `onRead` and of the index log.
 */
export async function scrubVolume(context: ScrubContext, volume: Volume, pass: ScrubPass): Promise<void> {
  const endBytes = volume.file.committedBytes
  const fromBytes = pass.offsetBytes
  if (fromBytes === superblockBytes && !(await hasSuperblock(volume))) {
    context.log.warn(
      { volumeId: volume.id },
      'the first bytes of a volume are damaged: it needs its index log to open',
    )
  }
  const slices = new ThreadSlices()
  for await (const neighbours of neighboursFrom(context, volume, fromBytes)) {
    if (slices.isOver) await slices.next()
    const sound = await soundAmong(context, volume, neighbours)
    for (const needle of neighbours) {
      const { offsetBytes, lengthBytes } = needle.entry
      if (sound.has(needle) || (await needleVerifies(context, volume, needle)))
        context.finder.noteSound(needle.entry)
      else if (await isCurrent(context, needle)) {
        context.finder.noteDamage(needle.entry)
        context.log.warn({ volumeId: volume.id, offsetBytes }, 'the scrub found a damaged blob')
        pass.damagedNeedles++
      }
      pass.offsetBytes = offsetBytes + lengthBytes
      if (sound.has(needle)) await context.onRead(lengthBytes)
    }
  }
  pass.offsetBytes = endBytes
}

/** Yields the needles of one turn at a time, even if each block of the index log has only one. */
async function* neighboursFrom(
  context: ScrubContext,
  volume: Volume,
  fromBytes: number,
): AsyncGenerator<ListedNeedle[], void, undefined> {
  let rest: ListedNeedle[] = []
  for await (const { cursor, places } of currentNeedles(
    context,
    volume,
    (one) => one.offsetBytes >= fromBytes,
  )) {
    for (const place of places) {
      cursor.at = place
      rest.push(needleUnder(cursor))
    }
    if (rest.length < neighboursMax) continue
    yield* neighboursIn(rest, turnBytes.maintenance)
    rest = []
  }
  yield* neighboursIn(rest, turnBytes.maintenance)
}

/** Verifies the needles with one read, because on a busy disk each read costs a seek. The caller reads the others separately. */
async function soundAmong(
  { reader, share }: ScrubContext,
  volume: Volume,
  neighbours: readonly ListedNeedle[],
): Promise<ReadonlySet<ListedNeedle>> {
  const fits = neighbours.some(
    ({ entry, withData }) => withData && entry.lengthBytes <= turnBytes.maintenance,
  )
  const read = fits && (await share.run(() => orFalse(reader.readNeighbours(volume, neighbours))))
  if (read === false) return new Set()
  const sound = neighbours.filter(({ name, entry: { offsetBytes, lengthBytes } }) => {
    const at = offsetBytes - read.startBytes
    const place = { seed: volume.file.seed, offsetBytes }
    return soundNeedle(read.bytes.subarray(at, at + lengthBytes), place, name) !== undefined
  })
  read.release()
  return new Set(sound)
}

/** The needle may have been replaced or moved since it was listed, and its bytes overwritten. */
async function isCurrent({ keyMap }: ScrubContext, { name, entry }: ListedNeedle): Promise<boolean> {
  return isSamePlace(entry, await keyMap.find(name))
}

function needleUnder(cursor: IndexCursor): ListedNeedle {
  const { volumeId, offsetBytes, lengthBytes, tombstone, bytes, nameStart, nameEnd, expirySeconds } = cursor
  return {
    name: Buffer.from(bytes.subarray(nameStart, nameEnd)),
    entry: { volumeId, offsetBytes, lengthBytes, tombstone },
    withData: !hasExpired(expirySeconds),
  }
}

async function hasSuperblock(volume: Volume): Promise<boolean> {
  return orFalse(readOpen(volume, () => volume.file.hasSuperblock()))
}

/**
 * Returns false if the needle does not verify, or cannot be read. Calls `onRead` after each read. Throws STORE_CLOSED if the volume is
 * closed or was removed, and the errors of `onRead`, which must be StoreErrors.
 */
async function needleVerifies(
  { share, onRead }: ScrubContext,
  volume: Volume,
  { name, entry, withData }: ListedNeedle,
): Promise<boolean> {
  const needle = await share.run(() =>
    orFalse(readOpen(volume, () => readNeedle(volume.file, entry, { name, withData }))),
  )
  // The data of a large blob is read later.
  await onRead(isReadWhole(entry.lengthBytes) ? entry.lengthBytes : 0)
  if (typeof needle !== 'object') return false
  if (needle.dataVerified || !withData) return true
  return orFalse(chunksVerify({ entry, volume, needle }, onRead, readingAhead(share, entry)))
}

/** For the chunks of one needle, in order. Each turn reads many of them. */
function readingAhead(share: DiskShare, { offsetBytes, lengthBytes }: NeedleLocation): typeof readFully {
  let ahead: Buffer = Buffer.alloc(0)
  return async (file, chunk, position) => {
    const wantedBytes = Math.min(turnBytes.maintenance, offsetBytes + lengthBytes - position)
    if (ahead.length < chunk.length) ahead = await share.run(() => readAt(file, position, wantedBytes))
    const readBytes = ahead.copy(chunk)
    ahead = ahead.subarray(readBytes)
    return readBytes
  }
}

async function readOpen<T>({ file }: Volume, read: () => Promise<T>): Promise<T> {
  if (!file.acquire()) throw new StoreError('STORE_CLOSED', 'The store is closed')
  try {
    return await read()
  } finally {
    file.release()
  }
}

/** An error of the disk is damage of the needle. */
async function orFalse<T>(reading: Promise<T>): Promise<T | false> {
  try {
    return await reading
  } catch (error) {
    if (error instanceof StoreError) throw error
    return false
  }
}
