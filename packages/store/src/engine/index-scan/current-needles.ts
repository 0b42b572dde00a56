// Scans the index logs and finds the needles that the key map points to, or the others. It takes a few hundred records at a time, so
// that other requests wait for only a few milliseconds.
import { ThreadSlices } from '@backpack/system'
import { IndexCursor, type IndexPiece } from '../volume/index-format.js'
import { readWindowBytes } from '../volume/index-log-reader.js'
import type { KeyMap } from '../key-map/key-map.js'
import type { DamagedNeedles } from '../volume/damaged-needles.js'
import type { NeedleLocation } from '../volume/needle-location.js'
import type { Volume } from '../volume/volume.js'
import type { DiskShare } from '../disk/disk-share.js'

const recordsAtOnce = 256
/** The scan of a log leaves its memory to the next scan. Each 64 MB of new buffers would cause a full garbage collection. */
let spareWindow: Buffer | undefined

export interface CurrentNeedlesContext {
  readonly keyMap: KeyMap
  readonly damaged: DamagedNeedles
  /** Throws if the rest is not needed any more. */
  readonly throwIfStopped: () => void
  /** For a scan that yields to clients. */
  readonly share?: DiskShare | undefined
  /** The scan of a damaged log ends early instead of throwing READ_FAILED. It sets `index.isDamaged` either way. */
  readonly acceptsDamagedLog?: boolean
}

/**
 * Records in one block of an index log. To read a record, set `cursor.at` to one of `places`. They are valid until the next ones
 * are requested.
 */
export interface CurrentNeedles {
  readonly cursor: IndexCursor
  readonly places: readonly number[]
}

/** Records, and the key map entries for their names. */
export interface IndexedNeedles extends CurrentNeedles {
  /** For each place, where the needle of its name is. Undefined if the name is unknown. */
  readonly present: readonly (NeedleLocation | undefined)[]
}

/** Calls `wanted` for every record that is not damage. Yields the wanted records that are current. */
export async function* currentNeedles(
  context: CurrentNeedlesContext,
  volume: Volume,
  wanted: (cursor: IndexCursor) => boolean,
): AsyncGenerator<CurrentNeedles, void, undefined> {
  for await (const { cursor, places, present } of indexedNeedles(context, volume, wanted)) {
    const current = places.filter((place, at) => {
      const entry = present[at]
      cursor.at = place
      return entry !== undefined && standsAt(cursor, entry) && !context.damaged.has(entry)
    })
    if (current.length > 0) yield { cursor, places: current }
  }
}

/** The opposite: yields the wanted records whose names have a newer needle, or the same one in another location. */
export async function* replacedNeedles(
  context: CurrentNeedlesContext,
  volume: Volume,
  wanted: (cursor: IndexCursor) => boolean = () => true,
): AsyncGenerator<IndexedNeedles, void, undefined> {
  for await (const { cursor, places, present } of indexedNeedles(context, volume, wanted)) {
    const isReplaced = (place: number, at: number) => {
      const entry = present[at]
      cursor.at = place
      return entry === undefined || !standsAt(cursor, entry)
    }
    const replaced = places.map(isReplaced)
    if (!replaced.includes(true)) continue
    yield {
      cursor,
      places: places.filter((_, at) => replaced[at]),
      present: present.filter((_, at) => replaced[at]),
    }
  }
}

/** The wanted records, each with the key map entry for its name. */
export async function* indexedNeedles(
  context: CurrentNeedlesContext,
  volume: Volume,
  wanted: (cursor: IndexCursor) => boolean,
): AsyncGenerator<IndexedNeedles, void, undefined> {
  const { keyMap, throwIfStopped } = context
  const cursor = new IndexCursor()
  cursor.volumeId = volume.id
  const slices = new ThreadSlices()
  const window = spareWindow ?? Buffer.allocUnsafeSlow(readWindowBytes)
  spareWindow = undefined
  for await (const { format, bytes, start, count } of piecesOf(context, volume, window)) {
    let next = start
    for (let done = 0; done < count; done += recordsAtOnce) {
      throwIfStopped()
      const places: number[] = []
      const slice = { format, bytes, start: next, count: Math.min(recordsAtOnce, count - done) }
      next = cursor.visitAll(slice, () => {
        if (!cursor.damage && wanted(cursor)) places.push(cursor.at)
      })
      if (places.length > 0) yield { cursor, places, present: await lookUp(places, { cursor, keyMap }) }
      if (slices.isOver) await slices.next()
    }
  }
  spareWindow = window
}

async function* piecesOf(
  { share, acceptsDamagedLog = false }: CurrentNeedlesContext,
  { index }: Volume,
  window: Buffer,
): AsyncGenerator<IndexPiece, void, undefined> {
  try {
    yield* index.pieces(undefined, share, window)
  } catch (error) {
    if (!acceptsDamagedLog || !index.isDamaged) throw error
  }
}

async function lookUp(
  places: readonly number[],
  { cursor, keyMap }: { cursor: IndexCursor; keyMap: KeyMap },
): Promise<(NeedleLocation | undefined)[]> {
  if (keyMap.findRecords !== undefined) return keyMap.findRecords(cursor, places)
  // Redis handles all lookups together.
  return Promise.all(
    places.map(async (place) => {
      cursor.at = place
      return keyMap.find(Buffer.from(cursor.bytes.subarray(cursor.nameStart, cursor.nameEnd)))
    }),
  )
}

/** Whether the record under the cursor is the one that the key map points to. */
export function standsAt(cursor: IndexCursor, { volumeId, offsetBytes }: NeedleLocation): boolean {
  return volumeId === cursor.volumeId && offsetBytes === cursor.offsetBytes
}
