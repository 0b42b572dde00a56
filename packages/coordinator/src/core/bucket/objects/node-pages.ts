// Requests a page of names from all nodes of a bucket, and merges the pages over the range that all of them cover.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { attributeHeaders, ClusterError, detailOf } from '@backpack/protocol'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import {
  queryShards,
  bucketOf,
  type BucketScope,
  type NodeResponse,
  requireEveryShard,
  requireEveryNode,
  withShards,
} from './bucket-scope.js'
import type { BlobFacts } from './photo-of.js'

export interface NameQuery {
  /** With the namespace, like `after`. */
  readonly prefix: string
  readonly delimiter?: string | undefined
  readonly after?: string | undefined
  /** Who must respond. Default: every shard. */
  readonly needs?: 'nobody' | 'every shard' | 'every node' | undefined
}

export interface NameLine {
  readonly name: string
  readonly shard: Shard
  /** Undefined for a folder. */
  readonly blob: BlobFacts | undefined
}

export interface MergedLine extends NameLine {
  /** The ids of the nodes that have listed this version. */
  readonly nodeIds: Set<string>
  /** Whether `blob` has the headers of the attributes that listings show. Stores of 1.1.0 do not list them. */
  readonly hasAttributes: boolean
}

export interface MergedPage {
  /** In order, and each name once, with its highest version. */
  readonly lines: readonly MergedLine[]
  /** The nodes that have responded, by shard id. */
  readonly nodes: ReadonlyMap<string, readonly ServerNode[]>
  /** Undefined if no node has more. */
  readonly next: string | undefined
}

interface ListedNeedle extends Omit<BlobFacts, 'headers'> {
  readonly name: string
  /** The values of two headers. */
  readonly attributes?: { readonly etag?: string; readonly modified?: string }
}

const retryDelayMs = 200
const silentMs = 1_000

/** `limit` is for each node. Throws NODES_AWAY and NOT_CONFIGURED. */
export async function readMergedPage(
  scope: BucketScope,
  query: NameQuery,
  limit: number,
): Promise<MergedPage> {
  await scope.context.rechecks.run(bucketOf(scope).shards, query.prefix)
  const first = await queryPages(scope, query, limit)
  // A photo that moves to another shard can be in none of the pages of one moment. But then it is in those of the next.
  const second = bucketOf(scope).shards.length === 1 ? [] : await queryPages(scope, query, limit)
  const texts = new Map(first.map(({ node, result }) => [node.id, result]))
  const byName = new Map<string, MergedLine>()
  let next: string | undefined
  for (const { shard, node, result } of [
    ...first,
    ...second.filter((page) => texts.get(page.node.id) !== page.result),
  ]) {
    const lines = result.split('\n').slice(0, -1).map(parseLine)
    const last = lines[limit - 1]?.name
    if (last !== undefined && (next === undefined || compareNames(last, next) < 0)) next = last
    for (const { name, blob, hasAttributes } of lines) {
      const known = byName.get(name)
      if (known === undefined || (blob?.version ?? '') > (known.blob?.version ?? ''))
        byName.set(name, { name, shard, blob, hasAttributes, nodeIds: new Set([node.id]) })
      else if (blob?.version === known.blob?.version) {
        known.nodeIds.add(node.id)
        if (hasAttributes && !known.hasAttributes) byName.set(name, { ...known, blob, hasAttributes })
      }
    }
  }
  const nodes = new Map<string, ServerNode[]>()
  for (const { shard, node } of first) nodes.set(shard.id, [...(nodes.get(shard.id) ?? []), node])
  const lines = [...byName.values()].filter(({ name }) => next === undefined || compareNames(name, next) <= 0)
  return { lines: lines.sort((one, other) => compareNames(one.name, other.name)), nodes, next }
}

async function queryPages(
  scope: BucketScope,
  { prefix, delimiter, after = '', needs = 'every shard' }: NameQuery,
  limit: number,
): Promise<readonly NodeResponse<string>[]> {
  const { nodes, limits } = scope.context
  const query = new URLSearchParams({ prefix, after, limit: String(limit), ...(delimiter && { delimiter }) })
  const request = async (node: ServerNode) =>
    text(await nodes.getStream(node, `/-/names?${query.toString()}`))
  const deadlineMs = performance.now() + limits.nameIndexMs
  let wasSilent = false
  while (true) {
    const queriedAtMs = performance.now()
    const round = await withShards(scope, (shards) => queryShards(scope.context, shards, request))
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

function parseLine(line: string): Pick<MergedLine, 'name' | 'blob' | 'hasAttributes'> {
  const entry = JSON.parse(line) as { prefix: string } | ListedNeedle
  if ('prefix' in entry) return { name: entry.prefix, blob: undefined, hasAttributes: false }
  const { name, version, etag, sizeBytes, attributes } = entry
  const headers = attributes && {
    [attributeHeaders.etag]: attributes.etag ?? '',
    [attributeHeaders.modifiedAtMs]: attributes.modified ?? '',
  }
  return { name, blob: { version, etag, sizeBytes, headers }, hasAttributes: headers !== undefined }
}

/** By their UTF-8 bytes, which is by code points. `<` would put an emoji before U+FFFF. */
function compareNames(one: string, other: string): number {
  let at = 0
  while (at < one.length && one.charCodeAt(at) === other.charCodeAt(at)) at++
  return (one.codePointAt(at) ?? -1) - (other.codePointAt(at) ?? -1)
}
