// Decides whether the bucket has an entry of its origin. The background copy and the commands share it. The rules are in
// docs/reference/moves.md#comparing-an-entry.
import { type BucketOrigin, originSetAtMs } from '@backpack/cluster-model'
import {
  ClusterError,
  checksumOfBytes,
  codeOf,
  messageOf,
  msOfVersion,
  writtenAtMs,
} from '@backpack/protocol'
import { anySignal, formatBytes, formatTime, type Throttle, within } from '@backpack/system'
import type { Origin, SourceEntry, SourceItem, SourceRejection } from '@backpack/transfer'
import { findName, existingIn } from '../../consistency/find-name.js'
import { fetchedVersionOf, setsAcls } from '../../origin-reader.js'
import type { DamageCheck } from '../find-damage.js'
import { type BucketWriteScope, storedNameOf } from '../objects/bucket-scope.js'
import type { ListedPhoto, Photo } from '../objects/bucket.js'
import { listPhotos } from '../objects/list-names.js'
import { photoOf } from '../objects/photo-of.js'
import { withQuotes } from '../objects/write-conditions.js'
import { leftBehind, unreachableName, type Verdict } from './left-behind.js'
import { hasMetadata, metadataDifferences } from './metadata-differences.js'
import { fetchMsOf } from './origins.js'
import { originAway } from './store-fetched.js'

const batchEntries = 64
/** Reading a folder with millions of files takes long. */
const batchMs = 300_000
/** Some file systems and services have coarse times. */
const timeStepMs = 2_000

export interface Comparison {
  readonly scope: BucketWriteScope
  readonly setting: BucketOrigin
  readonly origin: Origin
  readonly signal: AbortSignal
  /** Limits what is read from the origin. */
  readonly bytes?: Throttle
  readonly isDamaged?: DamageCheck
  readonly isBackground?: boolean
}

/** `storedEtag` identifies the bucket's object in a conflict. */
export type Judgement = Verdict & { readonly storedEtag?: string | undefined }

/** The last write of a name. It has no photo if it is a delete. */
interface Write {
  readonly version: string
  readonly photo: Photo | undefined
  /** Whether its tags or its ACL were changed in the bucket. */
  readonly isRetagged: boolean
}

export class EntryJudge {
  readonly #comparison: Comparison
  /** One page of the bucket's listing, which saves the lookups of unchanged copies. */
  #page: { after: string; next: string | undefined; photos: Map<string, ListedPhoto> } | undefined

  constructor(comparison: Comparison) {
    this.#comparison = comparison
  }

  /** Optional. An origin is listed in nearly the same order as a bucket, so one page serves many batches. */
  async prepare(batch: readonly SourceEntry[]): Promise<void> {
    const names = batch.flatMap((entry) => (entry.kind === 'item' ? entry.name : [])).sort()
    const [after, last] = [names[0], names.at(-1)]
    if (after === undefined || last === undefined) return
    if (this.#page !== undefined && this.#page.after <= after && last <= (this.#page.next ?? last)) return
    const { scope, signal, isBackground = false } = this.#comparison
    const attributes = isBackground ? { backgroundSignal: signal } : true
    // The lookups need no name index, and report a store that fails.
    const page = await listPhotos(scope, { after }, { attributes }).catch(() => undefined)
    this.#page = page && {
      after,
      next: page.next,
      photos: new Map(page.photos.map((photo) => [photo.name, photo])),
    }
  }

  /** Changes nothing. Throws NODES_AWAY if the bucket cannot tell. */
  async judge(entry: SourceEntry): Promise<Judgement> {
    try {
      return await (entry.kind === 'item' ? this.#judgeItem(entry) : this.#judgeRejection(entry))
    } catch (error) {
      return verdictOfError(error)
    }
  }

  async #judgeRejection(rejection: SourceRejection): Promise<Verdict> {
    const { cause, reason, name } = rejection
    if (cause === 'hidden') return { state: 'hidden', cause, reason }
    const write = name === undefined ? undefined : await this.#lastWriteOf(name)
    return write !== undefined && this.#supersedes(write, rejection)
      ? { state: 'superseded' }
      : leftBehind(cause, reason)
  }

  async #judgeItem(item: SourceItem): Promise<Judgement> {
    if ((item.expiresAtMs ?? Infinity) <= Date.now()) return { state: 'superseded' }
    const listed = this.#page?.photos.get(item.name)
    if (listed !== undefined && this.#isUnchanged(item, listed)) {
      const judgement = await this.#judgeAsListed(item, listed)
      if (judgement !== undefined) return judgement
    }
    const write = await this.#lastWriteOf(item.name)
    if (write === undefined) return leftBehind('not-copied', 'The bucket does not have it')
    const { photo } = write
    if (photo !== undefined && this.#isUnchanged(item, photo)) return this.#judgeCopy(item, write, photo)
    if (this.#supersedes(write, item)) return { state: 'superseded' }
    if (photo?.sizeBytes === item.sizeBytes) {
      await this.#comparison.bytes?.take(item.sizeBytes, this.#comparison.signal)
      const checksum = await readItem(this.#comparison, item, (found) => checksumOfBytes(found.open()))
      if (checksum === photo.checksum) return this.#judgeCopy(item, write, photo)
    }
    // A copy with a damaged header cannot be compared.
    const isFetched = photo?.version === fetchedVersionOf(this.#comparison.setting)
    const damage = isFetched ? await this.#judgeDamage(photo) : undefined
    return damage ?? { ...this.#conflictOf(write, item), storedEtag: photo?.etag }
  }

  /** Undefined unless the photo is known to be damaged. */
  async #judgeDamage({ name, etag }: ListedPhoto): Promise<Judgement | undefined> {
    if ((await this.#comparison.isDamaged?.(name, undefined)) !== true) return undefined
    return { ...leftBehind('conflict', 'Its copy in the bucket is damaged'), storedEtag: etag }
  }

  /** For a photo with the bytes of the item. Undefined if their metadata must be compared. */
  async #judgeAsListed(item: SourceItem, photo: ListedPhoto): Promise<Judgement | undefined> {
    const { setting, isBackground = false } = this.#comparison
    const damage = await this.#judgeDamage(photo)
    if (damage !== undefined) return damage
    // A fetch has stored the metadata, but perhaps before the owner asked for ACLs. The commands find later changes in the origin.
    const isComplete = photo.version === fetchedVersionOf(setting) && !setsAcls(setting)
    return isComplete && (isBackground || !hasMetadata(item)) ? { state: 'copied' } : undefined
  }

  /** For a write whose photo has the bytes of the item. */
  async #judgeCopy(item: SourceItem, write: Write, photo: Photo): Promise<Judgement> {
    const judgement = await this.#judgeAsListed(item, photo)
    if (judgement !== undefined) return judgement
    if (this.#supersedes(write, item)) return { state: 'superseded' }
    const differences = await readMetadata(this.#comparison, item, (described) =>
      metadataDifferences(this.#comparison, photo, described),
    )
    if (differences.length === 0) return { state: 'copied' }
    const { setting } = this.#comparison
    const versionMs = msOfVersion(write.version)
    const isFetched = versionMs === setting.versionMs
    if (isFetched && write.isRetagged && differences.every((what) => what === 'ACL' || what === 'tags'))
      return { state: 'superseded' }
    // Taking the origin's version could publish what the application or a rewind has made private.
    const mayBeWanted =
      write.isRetagged || versionMs >= originSetAtMs(setting) || (!isFetched && isLater(write, item))
    const reason = `The bytes are equal, but the metadata differs (${differences.join(', ')})`
    return { ...leftBehind(mayBeWanted ? 'bucket-changed' : 'conflict', reason), storedEtag: photo.etag }
  }

  async #lastWriteOf(name: string): Promise<Write | undefined> {
    const { scope } = this.#comparison
    const lookup = await findName(scope, storedNameOf(scope, name))
    const live = existingIn(lookup)
    const photo = live && photoOf(name, live.shard.id, live.blob)
    const versionMs = photo?.modifiedAtMs ?? 0
    const isRetagged = writtenAtMs(versionMs, live?.blob.headers) > versionMs
    return lookup.newest && { version: lookup.newest.version, photo, isRetagged }
  }

  /** Whether the photo is a copy of the item, as far as that shows without reading the item. */
  #isUnchanged(item: SourceItem, photo: ListedPhoto): boolean {
    if (photo.sizeBytes !== item.sizeBytes) return false
    const { setting } = this.#comparison
    const { etag, modifiedAtMs: storedMs } = photo.attributes ?? {}
    if (etag !== undefined && item.etag !== undefined && withQuotes(etag) === withQuotes(item.etag))
      return true
    const dateMs = item.attributes?.modifiedAtMs ?? item.modifiedAtMs
    // A response header has whole seconds.
    if (dateMs === undefined || (storedMs !== dateMs && storedMs !== dateMs - (dateMs % 1_000))) return false
    const versionMs = photo.version === fetchedVersionOf(setting) ? Infinity : photo.modifiedAtMs
    return (item.changedAtMs ?? dateMs) + timeStepMs < Math.min(versionMs, originSetAtMs(setting))
  }

  #supersedes(write: Write, entry: SourceEntry): boolean {
    const { setting } = this.#comparison
    return (
      dateOfWrite(write) >= originSetAtMs(setting) &&
      (setting.comparesDates !== true || isLater(write, entry))
    )
  }

  #conflictOf(write: Write, item: SourceItem): Verdict {
    const { version, photo } = write
    if (version === fetchedVersionOf(this.#comparison.setting))
      return leftBehind('conflict', 'It has changed in the origin since it was copied')
    const ofBucket = `${photo === undefined ? 'a deletion' : formatBytes(photo.sizeBytes)} from ${formatTime(dateOfWrite(write))}`
    const ofOrigin = `${formatBytes(item.sizeBytes)} from ${formatTime(item.modifiedAtMs ?? 0)}`
    // A copy of the origin to another disk can make every file seem newer than the work of the application.
    const mayBeWanted = isLater(write, item) || dateOfWrite(write) >= originSetAtMs(this.#comparison.setting)
    return leftBehind(
      mayBeWanted ? 'bucket-changed' : 'conflict',
      `The bucket has ${ofBucket}, and the origin has ${ofOrigin}`,
    )
  }
}

/** An import, a tagging and a rewind keep the date of the bytes. */
function dateOfWrite({ version, photo }: Write): number {
  return Math.min(msOfVersion(version), photo?.attributes?.modifiedAtMs ?? Infinity)
}

/** `chmod` advances the change time of a file, so that counts only in place of a modification time in the future. */
function isLater(write: Write, { modifiedAtMs = 0, changedAtMs = modifiedAtMs }: SourceEntry): boolean {
  const isCopy = Math.abs((write.photo?.attributes?.modifiedAtMs ?? Infinity) - modifiedAtMs) <= 1
  return !isCopy && dateOfWrite(write) >= Math.min(modifiedAtMs, changedAtMs)
}

/** For an error that concerns one entry. Throws any other. */
export function verdictOfError(error: unknown): Verdict {
  const code = codeOf(error) ?? ''
  if (['NAME_INVALID', 'NAME_TOO_LONG'].includes(code)) return leftBehind('invalid-name', messageOf(error))
  if (['ORIGIN_AWAY', 'IMAGE_FAILED'].includes(code)) return leftBehind('unreadable', messageOf(error))
  throw error
}

/** Calls `read` with the complete item, within the time of a fetch. Throws ORIGIN_AWAY and NAME_INVALID. */
export async function readItem<Result extends object | string>(
  { origin, signal }: Comparison,
  item: SourceItem,
  read: (found: SourceItem) => Promise<Result>,
): Promise<Result> {
  const waitMs = fetchMsOf(item.sizeBytes)
  const attempt = async () => {
    const found = await origin.find(item.name, anySignal([signal, AbortSignal.timeout(waitMs)]), item)
    return found === undefined ? null : read(found)
  }
  const result = await within(waitMs, attempt()).catch((error: unknown) => Promise.reject(originAway(error)))
  if (result === undefined) throw originAway(new Error('It is too slow'))
  if (result === null) throw new ClusterError('NAME_INVALID', unreachableName)
  return result
}

/** Like readItem(), without a download. `read` gets undefined for a plain file. */
export async function readMetadata<Result extends object>(
  comparison: Comparison,
  item: SourceItem,
  read: (described: SourceItem | undefined) => Result,
): Promise<Result> {
  if (!hasMetadata(item)) return read(undefined)
  // Only the bytes of an exported file show which of its metadata still applies.
  if (item.isExported === true) await comparison.bytes?.take(item.sizeBytes, comparison.signal)
  const headOnly: SourceItem = {
    ...item,
    load: (signal, options) => Promise.resolve(item.load?.(signal, { ...options, isHeadOnly: true })),
  }
  return readItem(comparison, headOnly, (found) => Promise.resolve(read(found)))
}

/** Every entry of the origin. It ends without an error only if the origin was available before and after. */
export async function* batchesOf({ origin, signal }: Comparison): AsyncGenerator<SourceEntry[]> {
  async function* gather() {
    let batch: SourceEntry[] = []
    await origin.requireAvailable(signal)
    for await (const entry of origin.entries(signal)) {
      if (batch.push(entry) < batchEntries) continue
      yield batch
      batch = []
    }
    yield batch
    await origin.requireAvailable(signal)
  }
  const batches = gather()
  try {
    for (;;) {
      const next = await within(batchMs, batches.next())
      // A listing also ends when it is aborted.
      signal.throwIfAborted()
      if (next === undefined) throw originAway(new Error('It does not respond'))
      if (next.done === true) return
      yield next.value
    }
  } finally {
    // This would wait for a file system that hangs.
    batches.return().catch(() => undefined)
  }
}
