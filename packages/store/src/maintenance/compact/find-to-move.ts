// Finds a needle that is going to be moved, and holds its bytes until it has moved.
import { detailOf } from '@backpack/protocol'
import type { BlobFinder, FoundNeedle } from '../../engine/blob/blob-finder.js'
import type { KeyMap } from '../../engine/key-map/key-map.js'
import { readAnyHeader } from '../../engine/volume/erased-needle.js'
import { isErased } from '../../engine/volume/index-format.js'
import type { NeedlePlace } from '../../engine/volume/needle-format.js'
import { isSamePlace, type NeedleLocation, type Place } from '../../engine/volume/needle-location.js'
import { dataMatches, isNameOf, isReadWhole, type NeedleRead } from '../../engine/volume/needle-reader.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import { BatchReader } from './batch-reader.js'

export interface MoveSource {
  readonly finder: BlobFinder
  readonly keyMap: KeyMap
  readonly volumes: VolumeSet
}

export interface HeldNeedle {
  readonly found: FoundNeedle | undefined
  /** Whether it was read recently. */
  readonly isRecent: boolean
  /** After this, the bytes of the needle may change. */
  release(): void
}

/** One per store, so that a hung disk blocks no other store. */
const readers = new WeakMap<VolumeSet, BatchReader>()

export function readerOf(volumes: VolumeSet): BatchReader {
  const reader = readers.get(volumes) ?? new BatchReader()
  readers.set(volumes, reader)
  return reader
}

/**
 * Like BlobFinder.find(), which decides about every needle that is not intact at its expected location. For a needle with damaged
 * data, it returns the header.
 */
export async function findToMove(
  { finder, keyMap, volumes }: MoveSource,
  name: Buffer,
  place: Place,
): Promise<HeldNeedle> {
  const looked = keyMap.find(name)
  const entry = looked instanceof Promise ? await looked : looked
  const volume = volumes.get(place.volumeId)
  if (volume !== undefined && entry !== undefined && isSamePlace(entry, place)) {
    const held = await readSound(readerOf(volumes), volume, { entry, name })
    if (held !== undefined) return held
  }
  const found = await finder.find(name, { withData: true }).catch((error: unknown) => {
    if (detailOf(error, 'fault') !== 'data') throw error
    return finder.find(name, { withData: false })
  })
  return { found, isRecent: false, release: () => undefined }
}

async function readSound(
  reader: BatchReader,
  volume: Volume,
  { entry, name }: { entry: NeedleLocation & { readonly recent?: boolean }; name: Buffer },
): Promise<HeldNeedle | undefined> {
  if (!isReadWhole(entry.lengthBytes)) return undefined
  const held = await reader.read(volume, entry).catch(() => undefined)
  if (held === undefined) return undefined
  const needle = soundNeedle(held.bytes, { seed: volume.file.seed, offsetBytes: entry.offsetBytes }, name)
  if (needle !== undefined) {
    const found = { entry: { ...entry, lengthBytes: needle.header.lengthBytes }, volume, needle }
    return { found, isRecent: entry.recent === true, release: () => held.release() }
  }
  held.release()
  return undefined
}

/** Returns the needle at this location if it has this name and intact data. */
export function soundNeedle(bytes: Buffer, place: NeedlePlace, name: Buffer): NeedleRead | undefined {
  const header = readAnyHeader(bytes, 0, place)
  if (typeof header === 'string' || isErased(header)) return undefined
  if (!isNameOf(bytes, 0, header, name) || !dataMatches(bytes, 0, header)) return undefined
  return { header, bytes, dataVerified: true }
}
