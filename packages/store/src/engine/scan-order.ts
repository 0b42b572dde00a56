// Lists the names with a prefix in the order of the volumes, from the name index or from the index logs. docs/design/scan.md explains
// why one position is enough to resume.
import { ThreadSlices } from '@backpack/system'
import { StoreError } from '../errors.js'
import type { DiskShare } from './disk/disk-share.js'
import { indexedNeedles, standsAt } from './index-scan/current-needles.js'
import type { KeyMap } from './key-map/key-map.js'
import { parseCursor } from './scan.js'
import type { IndexCursor } from './volume/index-format.js'
import type { Place } from './volume/needle-location.js'
import type { Volume } from './volume/volume.js'
import type { VolumeSet } from './volume/volume-set.js'

/** The logs of a smaller store cost less than a listing. */
const listedRecordsMin = 5_000
/** A name costs about as much in a listing as this many records in the logs. */
const recordsPerName = 100
/** The names are sorted in memory. */
const listedNamesMax = 100_000
const pageNames = 500

export interface OrderContext {
  readonly keyMap: KeyMap
  readonly volumes: VolumeSet
  readonly share: DiskShare
  readonly list: (options: { prefix: string; after: string; limit: number }) => Promise<readonly object[]>
}

export interface OrderOptions {
  readonly prefix: string
  /** The `after` of an earlier name. */
  readonly after: string | undefined
  /** Needles with later versions may be left out. */
  readonly untilMs: number
  readonly signal: AbortSignal
}

export interface OrderedName {
  /** Undefined at the end of a volume. */
  readonly name: string | undefined
  readonly after: string
}

type PlacedName = Place & { readonly name: string }

/** Includes damaged, lost and expired blobs. Throws INVALID_OPTIONS, READ_FAILED for a damaged log, KEY_MAP_AWAY and STORE_CLOSED. */
export async function* namesInVolumeOrder(
  context: OrderContext,
  options: OrderOptions,
): AsyncGenerator<readonly OrderedName[], void, undefined> {
  const { volumeId, endBytes } = parseCursor(options.after)
  const from = { volumeId, offsetBytes: endBytes }
  const few = await locateIfFew(context, options)
  if (few === undefined) return yield* namesInLogs(context, options, from)
  const left = few.filter((place) => byPlace(place, from) >= 0).sort(byPlace)
  for (let at = 0; at < left.length; at += pageNames)
    yield left.slice(at, at + pageNames).map((each) => ({ name: each.name, after: positionAfter(each) }))
}

/** Undefined if the logs are cheaper, or the name index cannot list. */
async function locateIfFew(
  { keyMap, volumes, list }: OrderContext,
  { prefix, signal }: OrderOptions,
): Promise<PlacedName[] | undefined> {
  const records = volumes.all().reduce((sum, { index }) => sum + index.recordCount, 0)
  if (records < listedRecordsMin) return undefined
  const namesMax = Math.min(listedNamesMax, records / recordsPerName)
  const placed: PlacedName[] = []
  const slices = new ThreadSlices()
  for (let after = '', count = 0; count <= namesMax;) {
    signal.throwIfAborted()
    const page = await list({ prefix, after, limit: pageNames }).catch(ignoreIndexFailure)
    if (page === undefined) return undefined
    const names = (page as readonly { name: string }[]).map(({ name }) => name)
    const entries = await Promise.all(names.map(async (name) => keyMap.find(Buffer.from(name))))
    for (const [at, entry] of entries.entries()) {
      if (entry === undefined || entry.tombstone) continue
      placed.push({ name: names[at] as string, volumeId: entry.volumeId, offsetBytes: entry.offsetBytes })
    }
    if (names.length < pageNames) return placed
    count += names.length
    after = names.at(-1) as string
    if (slices.isOver) await slices.next()
  }
  return undefined
}

function ignoreIndexFailure(error: unknown): undefined {
  if (error instanceof StoreError && error.code !== 'STORE_CLOSED') return undefined
  throw error
}

async function* namesInLogs(
  context: OrderContext,
  options: OrderOptions,
  from: Place,
): AsyncGenerator<readonly OrderedName[], void, undefined> {
  const { volumes } = context
  for (let volume = firstFrom(volumes, from.volumeId); volume !== undefined;) {
    yield* namesInLog(context, options, volume, volume.id === from.volumeId ? from.offsetBytes : 0)
    volume = firstFrom(volumes, volume.id + 1)
    // The last volume can still grow, so there is no position after it.
    yield volume === undefined ? [] : [{ name: undefined, after: `${volume.id}:0` }]
  }
}

async function* namesInLog(
  { keyMap, volumes, share }: OrderContext,
  { prefix, untilMs, signal }: OrderOptions,
  volume: Volume,
  fromBytes: number,
): AsyncGenerator<readonly OrderedName[], void, undefined> {
  const prefixBytes = Buffer.from(prefix)
  const context = { keyMap, damaged: volumes.damaged, share, throwIfStopped: () => signal.throwIfAborted() }
  let nextBytes = fromBytes
  const isWanted = (cursor: IndexCursor) => {
    if (cursor.offsetBytes < nextBytes) return false
    nextBytes = cursor.offsetBytes + 1
    return !cursor.tombstone && cursor.versionMs <= untilMs && hasPrefix(cursor, prefixBytes)
  }
  // A pass sees the log as it was at its beginning. If a repair has put a needle after that end, another pass follows.
  let neededBytes: number
  do {
    neededBytes = -1
    for await (const { cursor, places, present } of indexedNeedles(context, volume, isWanted)) {
      const names: OrderedName[] = []
      for (const [at, entry] of present.entries()) {
        if (entry?.volumeId !== volume.id) continue
        cursor.at = places[at] as number
        neededBytes = Math.max(neededBytes, entry.offsetBytes)
        if (!standsAt(cursor, entry)) continue
        const name = cursor.bytes.toString('utf8', cursor.nameStart, cursor.nameEnd)
        names.push({ name, after: positionAfter(entry) })
      }
      yield names
    }
  } while (neededBytes >= nextBytes)
}

/** Volumes that are created at the same time can enter the set in any order. */
function firstFrom(volumes: VolumeSet, idMin: number): Volume | undefined {
  let first = volumes.get(idMin)
  if (first !== undefined) return first
  for (const volume of volumes.living())
    if (volume.id >= idMin && (first === undefined || volume.id < first.id)) first = volume
  return first
}

function hasPrefix({ bytes, nameStart, nameEnd }: IndexCursor, prefix: Buffer): boolean {
  if (nameEnd - nameStart < prefix.length) return false
  // From the end, where the prefixes of buckets and folders differ.
  for (let at = prefix.length - 1; at >= 0; at--) if (bytes[nameStart + at] !== prefix[at]) return false
  return true
}

function byPlace(one: Place, other: Place): number {
  return one.volumeId - other.volumeId || one.offsetBytes - other.offsetBytes
}

function positionAfter({ volumeId, offsetBytes }: Place): string {
  return `${volumeId}:${offsetBytes + 1}`
}
