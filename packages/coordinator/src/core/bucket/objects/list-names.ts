// Lists the names of a bucket in order. Nodes list no tombstones, so those that omit a name are queried for a newer version.
import type { ServerNode } from '@backpack/cluster-model'
import { ClusterError, codeOf } from '@backpack/protocol'
import { parseOptions } from '@backpack/system'
import * as z from 'zod'
import { prefixOf, bucketOf, type BucketScope } from './bucket-scope.js'
import type { PageOptions, PhotoPage } from './bucket.js'
import { findName, liveIn, lookUp, versionIn } from './find-name.js'
import {
  type MergedLine,
  type MergedPage,
  type NameLine,
  type NameQuery,
  readMergedPage,
} from './node-pages.js'
import { listedPhotoOf } from './photo-of.js'

const pageLinesMax = 1_000
/** The maximum number of lookups in flight for one listing. */
const lookupsMax = 8_000

const textSchema = z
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
export async function listPhotos(scope: BucketScope, options: PageOptions): Promise<PhotoPage> {
  const { prefix, delimiter, after, limit } = parsePageOptions(options)
  const namespace = prefixOf(scope, 'photo')
  const query = { prefix: namespace + prefix, delimiter, after: namespace + after }
  const lines = await listNames(scope, query, limit + 1)
  const shown = lines.slice(0, limit)
  const nameOf = ({ name }: NameLine) => name.slice(namespace.length)
  return {
    photos: shown.flatMap((line) =>
      line.blob === undefined ? [] : listedPhotoOf(nameOf(line), line.shard.id, line.blob),
    ),
    prefixes: shown.filter(({ blob }) => blob === undefined).map(nameOf),
    next: lines.length > limit ? nameOf(shown.at(-1) as NameLine) : undefined,
  }
}

/** Returns fewer than `count` only at the end. Throws like readMergedPage(). */
export async function listNames(scope: BucketScope, query: NameQuery, count: number): Promise<NameLine[]> {
  const shardCount = bucketOf(scope).shards.length
  const found: NameLine[] = []
  let { after } = query
  // At first a little more than the share of a shard. Names written at the same time may all be in one shard, so it grows.
  for (let share = Math.ceil((1.25 * count) / shardCount) + 16; ; share *= 2) {
    const limit = Math.min(share, count - found.length + 16, 2 * pageLinesMax)
    const page = await readMergedPage(scope, { ...query, after }, limit)
    const waiting = [...page.lines]
    while (waiting.length > 0 && found.length < count) {
      const some = waiting.splice(0, Math.min(count - found.length, Math.ceil(lookupsMax / shardCount)))
      const lines = await Promise.all(some.map((line) => verify(scope, line, page)))
      found.push(...lines.filter((line) => line !== undefined))
    }
    if (found.length === count || page.next === undefined) return found
    after = page.next
  }
}

/** Like listNames(), to the end. A caller that expects to stop early says after how many lines. */
export async function* walkNames(
  scope: BucketScope,
  query: NameQuery,
  firstCount = pageLinesMax,
): AsyncGenerator<NameLine, void, undefined> {
  for (let { after } = query, count = firstCount; ; count = Math.min(2 * count, pageLinesMax)) {
    const lines = await listNames(scope, { ...query, after }, count)
    yield* lines
    if (lines.length < count) return
    after = lines.at(-1)?.name
  }
}

/** Undefined if it is gone. */
async function verify(
  scope: BucketScope,
  line: MergedLine,
  { nodes }: MergedPage,
): Promise<NameLine | undefined> {
  const { name, shard, blob, nodeIds } = line
  const siblings = nodes.get(shard.id)?.filter(({ id }) => !nodeIds.has(id)) ?? []
  if (blob === undefined) {
    const isCertain = siblings.length === 0 && !scope.context.incompleteShards.has(shard.id)
    const isThere = isCertain || (await listNames(scope, { prefix: name }, 1)).length > 0
    return isThere ? line : undefined
  }
  // An empty needle may stand for a multipart photo. Only its headers tell.
  const isComplete = blob.sizeBytes > 0 && (line.hasAttributes || !needsAttributes(scope, name))
  if (siblings.length === 0 && isComplete) {
    const lookups: Promise<boolean>[] = []
    for (const [id, [node]] of nodes)
      if (id !== shard.id && node !== undefined) lookups.push(mayHaveNewer(scope, node, line))
    if (!(await Promise.all(lookups)).includes(true)) return line
  }
  const live = liveIn(await findName(scope, name))
  return live && { name, shard: live.shard, blob: live.blob }
}

/** Other buckets may be on stores of 1.1.0, where a lookup of every name would slow all listings down. */
function needsAttributes(scope: BucketScope, name: string): boolean {
  return bucketOf(scope).etags === 'md5' && !name.startsWith(prefixOf(scope, 'upload'))
}

function mayHaveNewer(
  { context }: BucketScope,
  node: ServerNode,
  { name, blob }: NameLine,
): Promise<boolean> {
  return lookUp(context, node, name).then(
    (result) => versionIn(result) >= (blob?.version ?? ''),
    (error: unknown) => {
      if (codeOf(error) === undefined) throw error
      return true
    },
  )
}
