// Lists the names of a bucket in order. A name on which the pages of the nodes do not agree is looked up.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import {
  ClusterError,
  codeOf,
  detailOf,
  entryOffsets,
  isPendingEntry,
  numberInEntry,
  versionInEntry,
} from '@backpack/protocol'
import { parseOptions, sleep, ThreadSlices } from '@backpack/system'
import pMap from 'p-map'
import * as z from 'zod'
import { prefixOf, type BucketScope } from './bucket-scope.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import type { PageOptions, PhotoPage } from './bucket.js'
import { existingIn, findName, isLost, lookUp } from '../../consistency/find-name.js'
import { versionIn } from '../../consistency/name-query.js'
import { isUnknownEntry, type MergedLine, type MergedPage, readMergedPage } from './merge-pages.js'
import type { NameQuery } from './node-pages.js'
import { averagedShares, pageLimitsOf, sharesIn } from './page-limits.js'
import { type BlobFacts, blobOfEntry, type LinePage, listedPhotoOfLine, type PhotoLine } from './photo-of.js'

export interface NameLine {
  readonly name: string
  readonly shard: Shard
  /** Undefined for a folder. */
  readonly blob: BlobFacts | undefined
}

/** A line that was looked up has `blob`, which then counts instead of `entry`. */
interface VerifiedLine extends MergedLine {
  readonly blob?: BlobFacts
}

const pageLinesMax = 1_000
/** The maximum number of lookups in flight for one listing. */
const lookupsMax = 8_000
/** The same for each shard if attributes are pending. Those lookups seek, and the reads of other clients wait behind them. */
const pendingLookupsMax = 4
/** The rest of background work after such a lookup, as a multiple of its duration. */
const restFactor = 9
const pauseMsMax = 200

/** A prefix, delimiter or name in the options of a call. */
export const textSchema = z
  .string()
  .refine(
    (text) => text.isWellFormed() && Buffer.byteLength(text) <= 1_024,
    'must be text of at most 1,024 bytes',
  )
  .default('')

const pageSchema = z.object({
  prefix: textSchema,
  delimiter: textSchema,
  after: textSchema,
  limit: z.int().min(1).max(pageLinesMax).default(pageLinesMax),
})

/** Throws INVALID_OPTIONS. */
export function parsePageOptions(options: PageOptions): z.output<typeof pageSchema> {
  return parseOptions(pageSchema, options, ClusterError)
}

/** See Bucket.list(). */
export async function listPhotos(
  scope: BucketScope,
  options: PageOptions,
  wanted?: Pick<NameQuery, 'attributes'>,
): Promise<PhotoPage> {
  const { prefix, lines, prefixes, next } = await listPhotoLines(scope, options, wanted)
  return { photos: lines.map((line) => listedPhotoOfLine(prefix, line)), prefixes, next }
}

/** Like listPhotos(), for a caller that only formats the photos, and need not pay for their objects. */
export async function listPhotoLines(
  scope: BucketScope,
  options: PageOptions,
  { attributes = true }: Pick<NameQuery, 'attributes'> = {},
): Promise<LinePage> {
  const { prefix, delimiter, after, limit } = parsePageOptions(options)
  const namespace = prefixOf(scope, 'photo')
  const query = {
    prefix: namespace + prefix,
    delimiter,
    after: namespace + after,
    attributes,
    isRevealed: true,
  }
  const found = await listLines(scope, query, limit + 1)
  const lines: PhotoLine[] = []
  const prefixes: string[] = []
  for (const line of found.slice(0, limit)) {
    if (line.entry === '') prefixes.push(prefix + line.name)
    else lines.push(line)
  }
  const next = found.length > limit ? prefix + (found[limit - 1] as VerifiedLine).name : undefined
  return { prefix, lines, prefixes, next }
}

/** Returns fewer than `count` only at the end. Throws like readMergedPage(). */
export async function listNames(scope: BucketScope, query: NameQuery, count: number): Promise<NameLine[]> {
  return (await listLines(scope, query, count)).map(({ name, entry, source, blob }) => ({
    name: query.prefix + name,
    shard: source.shard,
    blob: blob ?? (entry === '' ? undefined : blobOfEntry(entry)),
  }))
}

async function listLines(scope: BucketScope, query: NameQuery, count: number): Promise<VerifiedLine[]> {
  const shardCount = bucketOf(scope).shards.length
  const found: VerifiedLine[] = []
  let { after } = query
  const { pageShares } = scope.context.places
  let shares = pageShares.get(bucketOf(scope))
  for (let round = 0; ; round++) {
    const limits = pageLimitsOf({ wanted: count - found.length, shardCount, shares, round })
    const page = await readMergedPage(scope, { ...query, after }, limits)
    if (shardCount > 1 && page.next !== undefined) {
      shares = sharesIn(page.lines) ?? shares
      // A further round shows that the shares have changed.
      const earlier = round === 0 ? pageShares.get(bucketOf(scope)) : undefined
      if (count >= pageLinesMax / 2 && shares !== undefined)
        pageShares.set(bucketOf(scope), averagedShares(earlier, shares))
    }
    const verify = verifierOf(scope, query, page)
    for (let at = 0; at < page.lines.length && found.length < count;) {
      const end = at + Math.min(count - found.length, Math.ceil(lookupsMax / shardCount))
      const lines = await verifyAll(page.lines.slice(at, end), verify, query, shardCount)
      for (const line of lines) if (line !== undefined) found.push(line)
      at = end
    }
    if (found.length === count || page.next === undefined) return found
    after = query.prefix + page.next
  }
}

/** Like listNames(), to the end. A caller that expects to stop early says after how many lines. */
export async function* walkNames(
  scope: BucketScope,
  query: NameQuery,
  firstCount = pageLinesMax,
): AsyncGenerator<NameLine, void, undefined> {
  const slices = new ThreadSlices()
  for (let { after } = query, count = firstCount; ; count = Math.min(2 * count, pageLinesMax)) {
    const lines = await listNames(scope, { ...query, after }, count)
    yield* lines
    if (lines.length < count) return
    after = lines.at(-1)?.name
    if (slices.isOver) await slices.next()
  }
}

async function verifyAll(
  lines: readonly MergedLine[],
  verify: ReturnType<typeof verifierOf>,
  { attributes = false }: NameQuery,
  shardCount: number,
): Promise<(VerifiedLine | undefined)[]> {
  if (attributes === false || !lines.some(({ entry }) => isUnread(entry))) {
    const results = lines.map(verify)
    return results.some((result) => result instanceof Promise)
      ? Promise.all(results.map((result) => Promise.resolve(result)))
      : (results as VerifiedLine[])
  }
  if (attributes === true) return pMap(lines, verify, { concurrency: pendingLookupsMax * shardCount })
  const verified: (VerifiedLine | undefined)[] = []
  for (const line of lines) {
    const startedAtMs = performance.now()
    verified.push(await verify(line))
    const pauseMs = Math.min(pauseMsMax, restFactor * (performance.now() - startedAtMs))
    if (isUnread(line.entry)) await sleep(pauseMs, { signal: attributes.backgroundSignal })
  }
  return verified
}

/** The function returns undefined if the name is gone, and a promise only if it has to query the nodes. */
function verifierOf(
  scope: BucketScope,
  { prefix, attributes = false, isRevealed }: NameQuery,
  { hidden, unreported }: MergedPage,
): (line: MergedLine) => VerifiedLine | Promise<VerifiedLine | undefined> {
  // Other buckets show the ETags of the stores, which every entry has.
  const needsAttributes = bucketOf(scope).etags === 'md5' && !prefix.startsWith(prefixOf(scope, 'upload'))
  const find = async (line: MergedLine): Promise<VerifiedLine | undefined> => {
    const { name, entry } = line
    const live = existingIn(await findName(scope, prefix + name))
    // The index may still know the size of a damaged photo.
    if (isLost(live) && live?.version === versionInEntry(entry)) return line
    return live && { name, entry, source: { shard: live.shard, dissenters: [] }, blob: live.blob }
  }
  const unlessNewer = (line: MergedLine) => {
    const { name, entry, source } = line
    if (unreported.every(({ shard }) => shard.id === source.shard.id)) return line
    const lookups = unreported
      .filter(({ shard }) => shard.id !== source.shard.id)
      .map(({ node }) => mayHaveNewer(scope, node, prefix + name, versionInEntry(entry)))
    return Promise.all(lookups).then((results) => (results.includes(true) ? find(line) : line))
  }
  return (line) => {
    const { name, entry, source } = line
    if (entry === '') {
      if (source.dissenters.length === 0 && !scope.context.incompleteShards.has(source.shard.id)) return line
      return listLines(scope, { prefix: prefix + name, isRevealed }, 1).then(({ length }) =>
        length > 0 ? line : undefined,
      )
    }
    const isWanted = attributes !== false && isUnread(entry)
    const lacksAttributes = needsAttributes && (isWanted || isUnknownEntry(entry))
    // An empty needle may stand for a multipart photo. Only its headers tell.
    const isComplete = numberInEntry(entry, entryOffsets.size) > 0 && !lacksAttributes
    const isShadowed = hidden.size > 0 && (hidden.get(name) ?? '') >= versionInEntry(entry)
    if (source.dissenters.length > 0 || line.hasOlder === true || !isComplete || isShadowed) return find(line)
    if (!isWanted) return unlessNewer(line)
    return find(line).catch((error: unknown) => {
      // The index vouches for the name, so one damaged photo need not fail the listing.
      const code = detailOf((error as Error).cause, 'code')
      if (code !== 'BLOB_DAMAGED' && code !== 'READ_FAILED') throw error
      return unlessNewer(line)
    })
  }
}

/** Whether the attributes are pending, or could not be read. A loss marker has no details checksum, and nothing to read. */
function isUnread(entry: string): boolean {
  return isPendingEntry(entry) || (isUnknownEntry(entry) && numberInEntry(entry, entryOffsets.details) !== 0)
}

function mayHaveNewer(
  { context }: BucketScope,
  node: ServerNode,
  name: string,
  version: string,
): Promise<boolean> {
  return lookUp(context, node, name).then(
    (result) => versionIn(result) >= version,
    (error: unknown) => {
      if (codeOf(error) === undefined) throw error
      return true
    },
  )
}
