// Reads digests and listings from a node, line by line. The request is retried if the node is busy with another digest.
import { parseJson, sleep } from '@backpack/system'
import type { ServerNode } from '@backpack/cluster-model'
import type { NodeClient } from '@backpack/store-client'
import { ClusterError, codeOf, detailOf } from '@backpack/protocol'
import type { Readable } from 'node:stream'
import type { z } from 'zod'
import type { Listing } from './compare-names.js'
import {
  bucketAfter,
  type BucketDigest,
  type BucketNumber,
  bucketLineSchema,
  type DigestTotal,
  entryLineSchema,
  formatBucket,
  lineBytesMax,
  type ListedNeedle,
  readPlainEntry,
  totalLineSchema,
  versionMsEnd,
} from './digest-lines.js'
import type { Slice } from './plan-slices.js'

const attemptsMax = 4
const retryMs = 1_000

export interface DigestQuery {
  readonly nodes: Pick<NodeClient, 'getStream'>
  /** Only versions before this time count, in ms since 1970. */
  readonly beforeMs: number
  /** Digests omit older tombstones. Undefined: none are omitted, as in 1.0.0. */
  readonly tombstonesFromMs?: number | undefined
  readonly signal: AbortSignal
}

/**
 * Calls `take` with every bucket of the node. Throws NODE_AWAY, NODE_REFUSED, and COPY_DAMAGED for a response that is not a
 * store's.
 */
export async function readDigest(
  query: DigestQuery,
  node: ServerNode,
  take: (digest: BucketDigest) => void,
): Promise<void> {
  const body = await open(query, node, digestTarget(query))
  for await (const lines of linesOf(body, node))
    for (const line of lines) take(parse(bucketLineSchema, line, node))
}

/** Throws as readDigest(), and NODE_REFUSED if the store runs 1.0.0. */
export async function readTotal(query: DigestQuery, node: ServerNode): Promise<DigestTotal> {
  const body = await open(query, node, `${digestTarget(query)}&total=1`)
  for await (const [line] of linesOf(body, node))
    if (line !== undefined) return parse(totalLineSchema, line, node)
  throw damaged(node, 'no total')
}

function digestTarget({ beforeMs, tombstonesFromMs }: DigestQuery): string {
  const tombstonesFrom = tombstonesFromMs === undefined ? '' : `&tombstonesFrom=${tombstonesFromMs}`
  return `/-/digest?before=${beforeMs}${tombstonesFrom}`
}

export interface ListingLimits {
  readonly needlesMax: number
  /** Of all lines. */
  readonly bytesMax: number
}

/**
 * The node's needles in a slice, in the order of its volumes. Returns 'long' for more than `bytesMax`. Throws as readDigest(), and
 * COPY_DAMAGED for more than `needlesMax`.
 */
export async function readListing(
  query: DigestQuery,
  node: ServerNode,
  slice: Slice & ListingLimits,
): Promise<Listing | 'long'> {
  for await (const { listing, isLast } of readPages(query, node, slice)) return isLast ? listing : 'long'
  return 'long'
}

/** Like readListing(), in pages that end after `bytesMax`. The node waits until the next page is read, but not indefinitely. */
export async function* readPages(
  query: DigestQuery,
  node: ServerNode,
  { from, to, part, parts, needlesMax, bytesMax }: Slice & ListingLimits,
): AsyncGenerator<{ listing: Listing; isLast: boolean }, void, undefined> {
  const target =
    `/-/digest/${formatBucket(from)}?before=${query.beforeMs}&to=${formatBucket(to)}` +
    `&part=${part}&parts=${parts}`
  let listing = new Map<string, ListedNeedle>()
  let bytes = 0
  let needles = 0
  for await (const lines of linesOf(await open(query, node, target), node)) {
    for (const line of lines) {
      const needle = readPlainEntry(line) ?? parse(entryLineSchema, line, node)
      listing.set(needle.name, needle)
      bytes += line.length
      if (bytes > bytesMax) {
        yield { listing, isLast: false }
        listing = new Map()
        bytes = 0
      }
      if (++needles > needlesMax) throw damaged(node, `more than ${needlesMax} names in ${target}`)
    }
  }
  yield { listing, isLast: true }
}

/** Whether the node may have versions in this bucket or a later one. Never rejects. */
export async function mayHaveFrom(
  { nodes, signal }: Pick<DigestQuery, 'nodes' | 'signal'>,
  node: ServerNode,
  from: BucketNumber,
): Promise<boolean> {
  const query = { nodes, beforeMs: versionMsEnd, signal }
  const slice = { from, to: bucketAfter(versionMsEnd) - 1, part: 0, parts: 1, names: 0 }
  const listing = readListing(query, node, { ...slice, needlesMax: 0, bytesMax: 0 })
  return listing.then(
    (listed) => listed === 'long',
    () => true,
  )
}

async function open({ nodes, signal }: DigestQuery, node: ServerNode, target: string): Promise<Readable> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await nodes.getStream(node, target, signal)
    } catch (error) {
      const busy = codeOf(error) === 'NODE_AWAY' && detailOf(error, 'status') === 503
      if (!busy || attempt === attemptsMax) throw error
      await sleep(retryMs, { signal })
    }
  }
}

/** The lines as they arrive, without their line feeds. Empty lines are skipped: a store sends them while it is busy reading. */
async function* linesOf(body: Readable, node: ServerNode): AsyncGenerator<string[], void, undefined> {
  let rest: Buffer = Buffer.alloc(0)
  for await (const chunk of body as AsyncIterable<Buffer>) {
    const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk])
    const at = bytes.lastIndexOf(10) + 1
    yield bytes
      .toString('utf8', 0, at)
      .split('\n')
      .filter((line) => line !== '')
    rest = bytes.subarray(at)
    if (rest.length > lineBytesMax) throw damaged(node, 'a line without an end')
  }
  if (rest.length > 0) throw damaged(node, 'a last line without an end')
}

function parse<Schema extends z.ZodType>(schema: Schema, line: string, node: ServerNode): z.output<Schema> {
  const value = parseJson(line)
  if (value === undefined) throw damaged(node, `the line ${line.slice(0, 80)}`)
  const parsed = schema.safeParse(value)
  if (!parsed.success) throw damaged(node, `the line ${line.slice(0, 80)}`)
  return parsed.data
}

function damaged({ id, url }: ServerNode, what: string): ClusterError {
  return new ClusterError('COPY_DAMAGED', `The digest of store ${id} (${url}) has ${what}`, { nodeId: id })
}

/**
 * Most comparisons find no difference. Then one line of totals from each node is enough. Returns how many buckets the nodes have if
 * all are equal. Otherwise undefined, also if a node is unreachable, or runs 1.0.0. Never rejects.
 */
export async function compareTotals(
  query: DigestQuery,
  nodes: readonly ServerNode[],
): Promise<number | undefined> {
  const totals = await Promise.all(nodes.map((node) => readTotal(query, node).catch(() => undefined)))
  const [first] = totals
  if (nodes.length < 2 || first === undefined) return undefined
  const text = JSON.stringify(first)
  return totals.every((total) => JSON.stringify(total) === text) ? first.buckets : undefined
}
