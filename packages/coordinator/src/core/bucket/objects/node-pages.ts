// Requests a page of names from the nodes of a bucket. docs/design/formats/names.md describes the requests.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import {
  ClusterError,
  detailOf,
  entryOffsets,
  type PackedHead,
  type PackedPage,
  unknownAttributes,
} from '@backpack/protocol'
import type { NodeClient } from '@backpack/store-client'
import { setTimeout } from 'node:timers/promises'
import {
  queryShards,
  type BucketReadContext,
  type BucketScope,
  type NodeResponse,
  requireEveryShard,
  requireEveryNode,
  withShards,
} from './bucket-scope.js'
import type { PageLimits } from './page-limits.js'

export interface NameQuery {
  /** With the namespace, like `after`. */
  readonly prefix: string
  readonly delimiter?: string | undefined
  readonly after?: string | undefined
  /** Who must respond. Default: every shard. */
  readonly needs?: 'nobody' | 'every shard' | 'every node' | undefined
}

export interface NodePage extends PackedHead {
  /** The JSON of a PackedPage. */
  readonly text: string
}

interface RoundOptions {
  /** For each node of a shard. */
  readonly limits: PageLimits
  /** Whether leases may spare the queries of replicas. The pages can then lack a recent write that is not acknowledged yet. */
  readonly usesLeases: boolean
}

/** A line of a store of 1.1.0. */
type NameJson =
  | { readonly prefix: string }
  | { readonly name: string; readonly version: string; readonly etag: string; readonly sizeBytes: number }

const retryDelayMs = 200
const silentMs = 1_000
/** For a shorter page, the second round trip costs more than the page. */
const comparedNamesMin = 64

/** Throws NODES_AWAY and NOT_CONFIGURED. */
export async function queryPages(
  scope: BucketScope,
  query: NameQuery,
  options: RoundOptions,
): Promise<readonly NodeResponse<NodePage>[]> {
  const { needs = 'every shard' } = query
  const deadlineMs = performance.now() + scope.context.limits.nameIndexMs
  let wasSilent = false
  while (true) {
    const queriedAtMs = performance.now()
    const round = await withShards(scope, (shards) =>
      queryShards(scope.context, shards, pageReader(scope.context, shards, query, options)),
    )
    const { cause, unreachable, responses } = round
    const code = unreachable.length === 0 ? undefined : detailOf(cause, 'code')
    if (code === 'NAME_INDEX_OFF') {
      const message = `Shard ${unreachable[0]?.id} cannot list names. ${String(detailOf(cause, 'said'))}`
      throw new ClusterError('NOT_CONFIGURED', message, { cause })
    }
    // A busy store can be unresponsive for a while when it starts its index. Then it counts as down until the next probe.
    wasSilent =
      unreachable.length > 0 &&
      ((wasSilent && needs !== 'nobody') || performance.now() - queriedAtMs > silentMs)
    if ((code !== 'NAME_INDEX_BEHIND' && !wasSilent) || performance.now() > deadlineMs) {
      if (needs === 'every shard') requireEveryShard(round)
      if (needs === 'every node') requireEveryNode(round)
      return responses
    }
    await setTimeout(retryDelayMs)
  }
}

/**
 * One node of each shard sends its page, and its version sum from before that. Another node that has the same sum afterwards has no
 * write that the page lacks, so it sends none. If leases show equal sums beforehand, it is not even queried. Callers that need every
 * node go on to delete something, and rely on no single index.
 */
function pageReader(
  { nodes: client, leases }: BucketReadContext,
  shards: readonly Shard[],
  { prefix, delimiter, after = '', needs }: NameQuery,
  { limits, usesLeases }: RoundOptions,
): (node: ServerNode) => Promise<NodePage> {
  const query = new URLSearchParams({ prefix, after, ...(delimiter && { delimiter }) }).toString()
  const format = `&format=packed${shards.length > 1 ? '&hidden=1' : ''}`
  const comparesSums = needs !== 'every node' && shards.some((shard) => limits(shard) >= comparedNamesMin)
  const read = async (shard: Shard, node: ServerNode, sum: string): Promise<NodePage> => {
    const target = `/-/names?${query}&limit=${limits(shard)}`
    try {
      const bytes = await readBytes(client, node, target + format + sum)
      const end = bytes.indexOf('\n') + 1
      const head = JSON.parse(bytes.toString('utf8', 0, end)) as PackedHead
      return { sum: head.sum, unchangedMs: head.unchangedMs, text: bytes.toString('utf8', end) }
    } catch (error) {
      // Stores of 1.1.0 refuse the parameters that they do not know.
      if (detailOf(error, 'code') !== 'INVALID_OPTIONS') throw error
      return { text: packLines(String(await readBytes(client, node, target)), prefix) }
    }
  }
  const firstPages = new Map<Shard, { readonly page: Promise<NodePage>; readonly isForAll: boolean }>()
  return async (node) => {
    const shard = shards.find(({ nodes }) => nodes.includes(node)) as Shard
    if (shard.nodes.length === 1 || !comparesSums) return read(shard, node, '')
    const started = firstPages.get(shard)
    if (started === undefined) {
      const isForAll = usesLeases && leases.areWhollyInSync(shard.nodes)
      const page = read(shard, node, '&sum=')
      firstPages.set(shard, { page, isForAll })
      return page
    }
    const first = await started.page.catch(() => undefined)
    if (first !== undefined && started.isForAll) return first
    const page = await read(shard, node, `&sum=${first?.sum ?? ''}`)
    return page.text === '' && first !== undefined ? first : page
  }
}

async function readBytes(client: NodeClient, node: ServerNode, target: string): Promise<Buffer> {
  const chunks: Buffer[] = []
  for await (const chunk of await client.getStream(node, target)) chunks.push(chunk as Buffer)
  return chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks)
}

function packLines(text: string, prefix: string): string {
  const lines = text
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as NameJson)
  const names = lines.map((line) => ('prefix' in line ? line.prefix : line.name).slice(prefix.length))
  const entries = lines.map((line) => {
    if ('prefix' in line) return ''
    const start = (line.version + line.etag.slice(-9, -1)).padEnd(entryOffsets.size, '0')
    return (
      (start + line.sizeBytes.toString(16).padStart(8, '0')).padEnd(entryOffsets.attributes, '0') +
      unknownAttributes
    )
  })
  return JSON.stringify({ names, entries } satisfies PackedPage)
}
