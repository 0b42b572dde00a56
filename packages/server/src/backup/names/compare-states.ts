// Compares two states of a backup by their name indexes. A deletion leaves a tombstone, so an object that is merely absent from the later
// state, or has an older version there, has vanished: the server has lost it.
import { formatVersion, namespaceInName, photoNamespacesPrefix } from '@backpack/protocol'
import { type BackupContents, bucketsOf, indexesOf, type Vanished } from '../manifest.js'
import { encodeIndexFile, type IndexedNeedle } from './index-file.js'
import type { NameIndex } from './name-index.js'
import type { IndexFile, SegmentFiles } from '../volumes/segment-files.js'

const needlesPerFileMax = 50_000
const bucketsMax = 20
const changedNamesMax = 100_000
const neverSeconds = 2 ** 32
/** The groups are the upload, and the part or list in its folder. Markers have a further dot. */
const partPattern = /^-\/p\/[^/]+\/([^/]+)\/(?!list\.state\.)(.*)$/
/** The needle of a multipart object is empty. The groups are its upload, its list, its size and its checksum. */
const pointerPattern = /backpack-parts: (\S+) (\S+) (\d+) (.*)/

export interface Comparison {
  readonly before: number
  readonly after: number
  /** Objects of the earlier state that were deleted, or replaced by other bytes. Those that have expired by their own time do not count. */
  readonly lost: number
  /** Objects whose newest needle in the later state is a loss marker. */
  readonly marked: number
  readonly vanished: Vanished | undefined
  /** No object of the later state expires before this time, in seconds since 1970. */
  readonly firstExpirySeconds: number
}

export interface ComparedStates {
  /** Both have their catalogue. That of the earlier state may list only some of its needles. */
  readonly earlier: BackupContents | undefined
  readonly later: BackupContents
  /** Whether the needle may have been deleted, although no tombstone is left. */
  readonly mayBeDeleted: (needle: IndexedNeedle) => boolean
}

interface CompareContext {
  readonly index: NameIndex
  readonly segments: SegmentFiles
}

interface Selection {
  /** Default: all names. */
  readonly names?: ReadonlySet<string>
  /** The uploads whose absent parts are judged. */
  readonly uploads?: ReadonlySet<string>
}

/** Writes the list of what has vanished to `segments`. Throws DamagedIndex. */
export async function compareStates(context: CompareContext, states: ComparedStates): Promise<Comparison> {
  const first = await compareNames(context, states, {})
  // An absent part is rare. A second pass for it spares every other run the memory for all multipart objects.
  return first.incomplete.size === 0 ? first : compareNames(context, states, { uploads: first.incomplete })
}

/**
 * Like compareStates(), but looks only at the names that have changed, and adjusts the count of the earlier state. Returns undefined
 * if that could give another result, or would not be cheaper.
 */
export async function compareChanges(
  context: CompareContext,
  states: ComparedStates & { readonly earlier: BackupContents },
): Promise<Comparison | undefined> {
  const { earlier, later } = states
  const { objects, firstExpirySeconds = 0, createdAt } = earlier
  const isCountValid = () => Date.now() >= Date.parse(createdAt) && Date.now() < firstExpirySeconds * 1000
  if (objects === undefined || !isCountValid()) return undefined
  const { ofEarlier, ofLater, changed } = compareFiles(earlier, later)
  const names = new Set<string>()
  for await (const { name, needles } of context.index.names(changed, '')) {
    const dropped = needles.find(({ file }) => ofEarlier.has(file))
    const added = needles.find(({ file }) => ofLater.has(file))
    if (dropped?.version === added?.version && dropped?.kind === added?.kind) continue
    if (names.add(name).size > changedNamesMax) return undefined
  }
  const found = await compareNames(context, states, { names })
  if (found.incomplete.size > 0 || !isCountValid()) return undefined
  return {
    ...found,
    before: objects,
    after: Math.max(0, objects - found.before + found.after),
    firstExpirySeconds: Math.min(firstExpirySeconds, found.firstExpirySeconds),
  }
}

/** The hashes of the files of each catalogue, and the files that only one of them has. */
export function compareFiles(
  earlier: BackupContents | undefined,
  later: BackupContents,
): Record<'ofEarlier' | 'ofLater', ReadonlySet<string | undefined>> & { changed: IndexFile[] } {
  const [before, after] = [indexesOf(earlier), indexesOf(later)]
  const ofEarlier = new Set(before.map(({ sha256 }) => sha256))
  const ofLater = new Set(after.map(({ sha256 }) => sha256))
  const changed = [...before, ...after].filter(({ sha256 }) => ofEarlier.has(sha256) !== ofLater.has(sha256))
  return { ofEarlier, ofLater, changed }
}

/** `incomplete` has the uploads of which a part is absent without a deletion. */
async function compareNames(
  { index, segments }: CompareContext,
  { earlier, later, mayBeDeleted }: ComparedStates,
  { names, uploads }: Selection,
): Promise<Comparison & { readonly incomplete: ReadonlySet<string> }> {
  const { ofEarlier, ofLater } = compareFiles(earlier, later)
  const incomplete = new Set<string>()
  let firstExpirySeconds = neverSeconds
  const nowSeconds = Date.now() / 1000
  const ifLive = (needle: IndexedNeedle | undefined) =>
    needle?.kind === 'blob' && (needle.expirySeconds === 0 || needle.expirySeconds > nowSeconds)
      ? needle
      : undefined
  const lostToOrigin = lostToOriginIn(later)
  const counts = { before: 0, after: 0, lost: 0, marked: 0 }
  const vanished = new VanishedList(segments)
  /** The lists that the later state uses of the selected uploads. The names of objects come before those of parts. */
  const lists = new Map<string, string>()
  for await (const { name, needles } of index.names(
    [...indexesOf(earlier), ...indexesOf(later)],
    '',
    names,
  )) {
    const newest = needles.find(({ file }) => ofLater.has(file))
    const previous = needles.find(({ file }) => ofEarlier.has(file))
    const before = ifLive(previous)
    const after = ifLive(newest)
    const isLostToOrigin = previous !== undefined && lostToOrigin(previous, newest)
    // A loss marker replaces nothing, and proves that the name was not deleted.
    const hasLossMarker = newest?.isMarker === true
    const stored = hasLossMarker
      ? needles.find(({ file, isMarker }) => ofLater.has(file) && !isMarker)
      : newest
    const hasVanished =
      before !== undefined &&
      ((stored?.version ?? '') < before.version || isLostToOrigin) &&
      (hasLossMarker || !mayBeDeleted(before))
    if (!isObject(name)) {
      const [, uploadId = '', id = ''] = (hasVanished && partPattern.exec(name)) || []
      if (uploadId !== '' && after === undefined) incomplete.add(uploadId)
      const isUsed = id.startsWith('list.') ? id === `list.${lists.get(uploadId)}` : lists.has(uploadId)
      if (hasVanished && isUsed && after === undefined) await vanished.add(before, uploadId)
      continue
    }
    const [, uploadId, listId] = pointerPattern.exec(after?.metadata ?? '') ?? []
    if (uploadId !== undefined && listId !== undefined && uploads?.has(uploadId)) lists.set(uploadId, listId)
    if (after !== undefined) counts.after++
    if (hasLossMarker) counts.marked++
    firstExpirySeconds = Math.min(firstExpirySeconds, after?.expirySeconds || neverSeconds)
    if (isLostToOrigin && before === undefined) await vanished.add(previous, name)
    if (before === undefined) continue
    counts.before++
    if (hasVanished) await vanished.add(before, name)
    else if (after === undefined || (after !== before && contentOf(after) !== contentOf(before)))
      counts.lost++
  }
  return { ...counts, firstExpirySeconds, incomplete, vanished: earlier && (await vanished.finish(earlier)) }
}

/**
 * Returns a test for whether a bucket has lost the write that kept its origin's object out. It takes the newest needle of a name in each
 * state. Such a write may be a tombstone, and may have a lower version than the copy that was fetched in its place.
 */
export function lostToOriginIn(
  later: BackupContents,
): (before: IndexedNeedle, after: IndexedNeedle | undefined) => boolean {
  const origins = new Map(bucketsOf(later).map(({ namespace, origin }) => [namespace, origin]))
  return ({ name, kind, version, expirySeconds }, after) => {
    const origin = origins.get(namespaceInName(name) ?? '')
    if (origin === undefined || !isObject(name)) return false
    const fetched = formatVersion(BigInt(origin.versionMs) << 16n)
    if (kind === 'tombstone') return version > fetched && (after?.version ?? fetched) === fetched
    return kind === 'blob' && expirySeconds === 0 && version < fetched && after?.version === fetched
  }
}

export function isObject(name: string): boolean {
  return !name.startsWith('-/') || name.startsWith(photoNamespacesPrefix)
}

export function isPart(name: string): boolean {
  return partPattern.test(name)
}

function contentOf({ sizeBytes, checksum, metadata }: IndexedNeedle): string {
  return pointerPattern.exec(metadata)?.slice(3).join(' ') ?? `${sizeBytes} ${checksum}`
}

class VanishedList {
  readonly #segments: SegmentFiles
  readonly #indexes: IndexFile[] = []
  readonly #namespaces = new Set<string | undefined>()
  #needles: IndexedNeedle[] = []
  #lastObject: string | undefined
  #objects = 0
  #sizeBytes = 0

  constructor(segments: SegmentFiles) {
    this.#segments = segments
  }

  /** `object` is the same for all parts of one upload. */
  async add(needle: IndexedNeedle, object: string): Promise<void> {
    if (object !== this.#lastObject) this.#objects++
    this.#lastObject = object
    this.#sizeBytes += Number(pointerPattern.exec(needle.metadata)?.[3] ?? needle.sizeBytes)
    this.#namespaces.add(namespaceInName(needle.name))
    if (this.#needles.push(needle) === needlesPerFileMax) await this.#flush()
  }

  async finish(state: BackupContents): Promise<Vanished | undefined> {
    if (this.#objects === 0) return undefined
    await this.#flush()
    const buckets = bucketsOf(state).flatMap(({ name, namespace }) =>
      this.#namespaces.has(namespace) ? name : [],
    )
    const figures = { objects: this.#objects, sizeBytes: this.#sizeBytes }
    return { ...figures, buckets: buckets.slice(0, bucketsMax), indexes: this.#indexes }
  }

  async #flush(): Promise<void> {
    const needles = this.#needles
    if (needles.length === 0) return
    this.#needles = []
    const { bytes, headerBytes } = encodeIndexFile(
      [...new Set(needles.map(({ segment }) => segment))],
      needles,
    )
    this.#indexes.push({ ...(await this.#segments.addBytes(bytes)), headerBytes })
  }
}
