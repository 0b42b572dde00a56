// The deleted objects of a folder, the earlier versions of an object, their thumbnails, and their restoration.
import type { EarlierVersion, LeftPrivate, Problem, Restored, TrashPage, Versions } from '@backpack/console'
import { LRUCache } from 'lru-cache'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import * as z from 'zod'
import { ApiError } from '../api/common/api-error.js'
import {
  type ChooseVersion,
  type Core,
  type CoreBucket,
  type ObjectHistory,
  type ObjectVersion,
  type RewindObject,
  trashOf,
} from '../core/index.js'
import { type ConsoleCall, logObject } from './call.js'
import { allowedHistory, collectLeftPrivate, withHistory } from './history.js'
import { matcherOf, nameSchema, prefixOf, selectionSchema } from './selection.js'

const pageSize = 1_000
const spareNames = 200
const problemsMax = 1_000
const previewSide = 400
const sliceMsMin = 3_000
/** Each slice repeats the search, which should remain the smaller part of its time. */
const sliceToSearchRatio = 4

const timeMs = z.int().min(0)
const versionText = z.string().regex(/^[\da-f]{16}$/)
const positionSchema = z.strictObject({ name: nameSchema, replacedAtMs: timeMs })
const versionSchema = positionSchema.extend({ version: versionText })
const trashSchema = z.strictObject({ prefix: nameSchema.default(''), after: positionSchema.optional() })
const restoreSchema = z.strictObject({
  selection: selectionSchema,
  fromMs: timeMs,
  untilMs: timeMs.optional(),
})

type Position = z.output<typeof positionSchema>
type Deleted = EarlierVersion & { readonly object: ObjectHistory }
type History = Awaited<ReturnType<CoreBucket['history']>>

/** Where the listed versions are on disk, so that a thumbnail needs no search of its own. It holds no content. */
const listedVersions = new WeakMap<Core, LRUCache<string, ObjectVersion>>()

/** For each deleted object below the prefix its last version, the latest deletion first. */
export function listTrash(call: ConsoleCall): Promise<TrashPage> {
  return withHistory(call, trashSchema, async (bucket, { prefix, after, signal }) => {
    const wanted = pageSize + spareNames
    const shards = call.core.snapshot().buckets.get(bucket.name)?.shards.length || 1
    // The first attempt asks each shard for its share. Objects that have moved to another shard count too, so an attempt may not fill the page.
    for (let latest = Math.ceil(wanted / shards); ; latest = latest < wanted ? wanted : 4 * latest) {
      const selection = { isTrashOnly: true, latest, beforeMs: after?.replacedAtMs }
      const history = await bucket.history({ ...selection, prefix, sinceMs: 0, signal })
      const { found, total } = await findDeleted(history, after)
      const hasMore = found.length > pageSize
      const isPartial = history.omittedUntilMs > 0
      if (isPartial && !hasMore) continue
      const page = found.slice(0, pageSize)
      for (const { object, version } of page) remember(call, bucket, object, version)
      const entries = page.map(({ object: _, ...entry }) => entry)
      return { entries, total, hasMore, ...(isPartial && { isTotalPartial: true }) }
    }
  })
}

/** Returns the entries of a page in order, and at least one more if there is one. */
async function findDeleted(
  history: History,
  after: Position | undefined,
): Promise<{ found: Deleted[]; total: number }> {
  const isCovered = ({ replacedAtMs }: Position) => replacedAtMs > history.omittedUntilMs
  let found: Deleted[] = []
  let total = 0
  for await (const object of history) {
    const [entry] = object.versions[0].isDeletion ? trashOf(object, Date.now()) : []
    if (entry === undefined || entry.version !== lastContentOf(object)?.version || !isCovered(entry)) continue
    total++
    if (after === undefined || byDeletion(after, entry) < 0) found.push({ ...entry, object })
    if (found.length > 2 * pageSize) found = found.sort(byDeletion).slice(0, pageSize + 1)
  }
  return { found: found.filter(isCovered).sort(byDeletion), total }
}

export function listVersions(call: ConsoleCall): Promise<Versions> {
  return withHistory(call, z.strictObject({ name: nameSchema }), async (bucket, { name, signal }) => {
    const object = await findHistory(bucket, name, { sinceMs: 0, signal })
    const earlier = object === undefined ? [] : trashOf(object, Date.now())
    for (const { version } of earlier) remember(call, bucket, object as ObjectHistory, version)
    return { current: object?.versions[0].version, earlier }
  })
}

/** A `data:` URL, or undefined if the version is not an image. It is rendered for each request, and has no address of its own. */
export async function previewVersion(call: ConsoleCall): Promise<string | undefined> {
  const { bucket, options } = allowedHistory(call, versionSchema)
  const { name, replacedAtMs, version: id } = options
  const render = async (
    version: ObjectVersion | undefined,
    open: (version: ObjectVersion) => Promise<Readable>,
  ) => {
    if (version?.photo === undefined) throw new ApiError('NoSuchKey', 'This version is no longer stored')
    const input = { photo: version.photo, open: () => open(version) }
    const picture = await (await call.images()).preview(input, previewSide, call.request)
    return picture && `data:${picture.contentType};base64,${picture.data.toString('base64')}`
  }
  const known = listedVersions.get(call.core)?.get(cacheKeyOf(call, bucket, name, id))
  if (known !== undefined && known.pointer === undefined)
    return render(known, async (version) => Readable.from(bucket.readEarlier(version)))
  const search = async (_: CoreBucket, { signal }: { signal: AbortSignal }) => {
    const object = await findHistory(bucket, name, { sinceMs: Math.max(0, replacedAtMs - 1), signal })
    return render(restorableIn(object, id), async (version) =>
      Readable.from([await buffer(bucket.readEarlier(version, signal))]),
    )
  }
  return withHistory(call, versionSchema, search, 'previews')
}

/**
 * Restores the selected objects that were deleted within a period, or else are in the trash, and never replaces an object. It stops after a few seconds, so that
 * the page can show progress and no proxy gives up. The page repeats it until it is complete.
 */
export function restoreDeleted(call: ConsoleCall): Promise<Restored> {
  return withHistory(call, restoreSchema, async (bucket, { selection, fromMs, untilMs, signal }) => {
    const isSelected = matcherOf(selection)
    const startedAtMs = performance.now()
    let stopAtMs = Number.POSITIVE_INFINITY
    let total = 0
    let isComplete = true
    const choose: ChooseVersion = (object) => {
      const { name, versions } = object
      const isWanted = ({ isDeletion, writtenAtMs }: ObjectVersion, at: number) =>
        isDeletion && writtenAtMs >= fromMs && (untilMs === undefined ? at === 0 : writtenAtMs <= untilMs)
      const at = versions.findIndex(isWanted)
      const version = at < 0 ? undefined : versions.slice(at).find(({ isDeletion }) => !isDeletion)
      if (version === undefined || !isSelected(name)) return undefined
      // The trash does not show a version that cannot be restored.
      if (untilMs === undefined && restorableIn(object, version.version) === undefined) return undefined
      const mayReplace = versions.slice(0, at).every(({ isDeletion }) => isDeletion)
      if (!mayReplace || performance.now() < stopAtMs) return { version, mayReplace }
      isComplete = false
      return undefined
    }
    choose.isTrashOnly = untilMs === undefined
    if (selection.prefixes.length === 0) choose.objectsMax = selection.keys.length
    const onPlan = ({ restored }: { restored: number }) => {
      total = restored
      stopAtMs =
        performance.now() + Math.max(sliceMsMin, sliceToSearchRatio * (performance.now() - startedAtMs))
    }
    const { onObject, problems } = outcomesOf(call)
    const options = { prefix: prefixOf(selection), toMs: Math.max(0, fromMs - 1), signal, onPlan, onObject }
    const { leftPrivate, onLeftPrivate } = collectLeftPrivate()
    const { restored, skipped, unavailable, keptPrivate } = await bucket.rewind(
      { ...options, onLeftPrivate },
      choose,
    )
    const access = keptPrivate === undefined ? {} : { keptPrivate, leftPrivate }
    return { count: restored, total, isComplete, problems, problemCount: skipped + unavailable, ...access }
  })
}

/** Makes an earlier version the current one, if that is still the one that the user has seen. */
export function restoreVersion(call: ConsoleCall): Promise<LeftPrivate[]> {
  const schema = versionSchema.extend({ current: versionText })
  return withHistory(call, schema, async (bucket, { name, replacedAtMs, version: id, current, signal }) => {
    let isFound = false
    const choose: ChooseVersion = (object) => {
      const version = object.name === name ? restorableIn(object, id) : undefined
      isFound ||= version !== undefined
      return version && { version, mayReplace: object.versions[0].version === current }
    }
    choose.objectsMax = 1
    const { onObject, problems } = outcomesOf(call)
    const { leftPrivate, onLeftPrivate } = collectLeftPrivate()
    const toMs = Math.max(0, replacedAtMs - 1)
    await bucket.rewind({ prefix: name, toMs, signal, onObject, onLeftPrivate }, choose)
    if (!isFound) throw new ApiError('NoSuchKey', 'This version is no longer stored')
    if (problems[0] !== undefined) throw new ApiError('OperationAborted', problems[0].message)
    return leftPrivate
  })
}

function outcomesOf(call: ConsoleCall): { problems: Problem[]; onObject: (object: RewindObject) => void } {
  const problems: Problem[] = []
  const onObject = ({ name, outcome }: RewindObject) => {
    if (outcome === 'restored' || outcome === 'reverted')
      return logObject(call, { operation: 'UndeleteObject', name, status: 200 })
    const message = outcome === 'skipped' ? 'It was written again meanwhile' : 'It is no longer stored'
    if (problems.length < problemsMax) problems.push({ key: name, message })
  }
  return { problems, onObject }
}

async function findHistory(
  bucket: CoreBucket,
  name: string,
  options: { sinceMs: number; signal: AbortSignal },
): Promise<ObjectHistory | undefined> {
  // A name sorts before all others that begin with it.
  for await (const object of await bucket.history({ ...options, prefix: name }))
    return object.name === name ? object : undefined
  return undefined
}

function lastContentOf({ versions }: ObjectHistory): ObjectVersion | undefined {
  return versions.find(({ isDeletion }) => !isDeletion)
}

function restorableIn(object: ObjectHistory | undefined, id: string): ObjectVersion | undefined {
  const isListed = object !== undefined && trashOf(object, Date.now()).some(({ version }) => version === id)
  return isListed ? object.versions.find(({ version }) => version === id) : undefined
}

function byDeletion(one: Position, other: Position): number {
  return (
    other.replacedAtMs - one.replacedAtMs || Number(one.name > other.name) - Number(one.name < other.name)
  )
}

function remember(call: ConsoleCall, bucket: CoreBucket, object: ObjectHistory, id: string): void {
  const cache = listedVersions.get(call.core) ?? new LRUCache({ max: 10 * pageSize, ttl: 15 * 60_000 })
  const version = object.versions.find((each) => each.version === id)
  listedVersions.set(call.core, cache.set(cacheKeyOf(call, bucket, object.name, id), version))
}

/** Emptying the trash raises the revision, and so ends the thumbnails at once. */
function cacheKeyOf({ core }: ConsoleCall, bucket: CoreBucket, name: string, id: string): string {
  return `${core.snapshot().retention?.revision} ${id} ${bucket.storedName(name)}`
}
