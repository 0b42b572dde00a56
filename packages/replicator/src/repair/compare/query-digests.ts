// Reads digests from a node, line by line. The request is retried if the node is busy.
import { parseJson, sleep } from '@backpack/system'
import type { ServerNode } from '@backpack/cluster-model'
import { linesIn, type NodeClient } from '@backpack/store-client'
import { ClusterError, codeOf, detailOf } from '@backpack/protocol'
import type { Readable } from 'node:stream'
import type { z } from 'zod'
import {
  type BucketDigest,
  bucketLineSchema,
  type DigestTotal,
  lineBytesMax,
  totalLineSchema,
} from './digest-lines.js'

const attemptsMax = 4
const retryMs = 1_000
/** The caller handles these lines without a pause. */
const linesAtOnce = 64

export interface DigestQuery {
  readonly nodes: Pick<NodeClient, 'getStream'>
  /** Only versions before this time count, in ms since 1970. */
  readonly beforeMs: number
  /** Digests omit older tombstones. Undefined: none are omitted. */
  readonly tombstonesFromMs?: number | undefined
  /** Requests with the same ID share a scan. */
  readonly id?: string | undefined
  /** Asks for the sums of the name groups, which are numbered like buckets. */
  readonly by?: 'name' | undefined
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
  for await (const lines of readLines(query, node, digestTarget(query)))
    for (const line of lines) take(parseLine(bucketLineSchema, line, node))
}

/** Throws as readDigest(). */
export async function readTotal(query: DigestQuery, node: ServerNode): Promise<DigestTotal> {
  for await (const [line] of readLines(query, node, `${digestTarget(query)}&total=1`))
    if (line !== undefined) return parseLine(totalLineSchema, line, node)
  throw damaged(node, 'no total')
}

function digestTarget({ beforeMs: before, tombstonesFromMs: tombstonesFrom, id, by }: DigestQuery): string {
  const given = Object.entries({ before, tombstonesFrom, id, by }).filter(([, value]) => value !== undefined)
  return `/-/digest?${given.map((pair) => pair.join('=')).join('&')}`
}

async function open({ nodes, signal }: DigestQuery, node: ServerNode, target: string): Promise<Readable> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await nodes.getStream(node, target, signal)
    } catch (error) {
      const busy = codeOf(error) === 'NODE_AWAY' && detailOf(error, 'status') === 503
      if (!busy || attempt >= attemptsMax) throw error
      await sleep(retryMs, { signal })
    }
  }
}

/** See linesIn(). */
export async function* readLines(
  query: DigestQuery,
  node: ServerNode,
  target: string,
): AsyncGenerator<string[], void, undefined> {
  const rules = { lineBytesMax, linesAtOnce, damaged: (fault: string) => damaged(node, fault) }
  yield* linesIn(await open(query, node, target), rules)
}

export function parseLine<Schema extends z.ZodType>(
  schema: Schema,
  line: string,
  node: ServerNode,
): z.output<Schema> {
  const value = parseJson(line)
  if (value === undefined) throw damaged(node, `the line ${line.slice(0, 80)}`)
  const parsed = schema.safeParse(value)
  if (!parsed.success) throw damaged(node, `the line ${line.slice(0, 80)}`)
  return parsed.data
}

export function damaged({ id, url }: ServerNode, what: string): ClusterError {
  return new ClusterError('COPY_DAMAGED', `The digest of store ${id} (${url}) has ${what}`, { nodeId: id })
}
