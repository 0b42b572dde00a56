// Lists needles of a node in the order of its volumes. The caller may pause for any time, as it does while it copies large photos. The
// store then ends its response, and the listing continues with another request.
import type { ServerNode } from '@backpack/cluster-model'
import {
  bucketAfter,
  type BucketNumber,
  cursorIn,
  entryLineSchema,
  formatBucket,
  type ListedNeedle,
  readPlainEntry,
  versionMsEnd,
} from './digest-lines.js'
import { damaged, type DigestQuery, parseLine, readLines } from './query-digests.js'

/** A store sends a cursor every few hundred lines. */
const linesWithoutCursorMax = 20_000
/** The listing fails after this many requests in a row that bring it no further. */
const fruitlessRequestsMax = 2

export interface Selection {
  /** The first and the last bucket, both included. */
  readonly from: BucketNumber
  readonly to: BucketNumber
  /** Only one of so many parts, by the hashes of the names. */
  readonly part?: number
  readonly parts?: number
  /** Default: every needle of the range. */
  readonly has?: (needle: ListedNeedle) => boolean
  /** A query parameter by which a store omits most of the needles that `has` rejects. */
  readonly filter?: string
}

/** Yields at least the needles that are current from its start to its end, some at a time. Throws as readDigest(). */
export async function* listNeedles(
  query: DigestQuery,
  node: ServerNode,
  { from, to, part = 0, parts = 1, has = () => true, filter }: Selection,
): AsyncGenerator<ListedNeedle[], void, undefined> {
  const target = `/-/digest/${formatBucket(from)}?before=${query.beforeMs}&to=${formatBucket(to)}&part=${part}&parts=${parts}`
  let after = ''
  let fruitlessRequests = 0
  while (true) {
    const startedAt = after
    const parameters = [target, filter ?? [], `after=${after}`].flat()
    const needles: ListedNeedle[] = []
    try {
      for await (const lines of readLines(query, node, parameters.join('&'))) {
        for (const line of lines) {
          const cursor = cursorIn(line)
          if (cursor === undefined)
            needles.push(readPlainEntry(line) ?? parseLine(entryLineSchema, line, node))
          else {
            after = cursor
            yield needles.splice(0).filter(has)
          }
        }
        if (needles.length > linesWithoutCursorMax) throw damaged(node, 'a listing without cursors')
      }
      yield needles.filter(has)
      return
    } catch (error) {
      query.signal.throwIfAborted()
      if (after !== startedAt) fruitlessRequests = 0
      else if (++fruitlessRequests === fruitlessRequestsMax) throw error
    }
  }
}

/** Whether the node may have versions in this bucket or a later one. Never rejects. */
export async function mayHaveFrom(
  { nodes, signal }: Pick<DigestQuery, 'nodes' | 'signal'>,
  node: ServerNode,
  from: BucketNumber,
): Promise<boolean> {
  const selection = { from, to: bucketAfter(versionMsEnd) - 1 }
  try {
    for await (const needles of listNeedles({ nodes, beforeMs: versionMsEnd, signal }, node, selection))
      if (needles.length > 0) return true
    return false
  } catch {
    return true
  }
}
