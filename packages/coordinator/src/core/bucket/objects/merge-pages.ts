// Merges the pages of the nodes of a bucket over the range that all of them cover.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import {
  compareCodePoints,
  entryOffsets,
  isPendingEntry,
  type PackedPage,
  unknownAttributes,
  versionInEntry,
} from '@backpack/protocol'
import { bucketOf } from '../../consistency/current-bucket.js'
import type { BucketScope } from './bucket-scope.js'
import type { NodeResponse } from '../../consistency/query-shards.js'
import { type NameQuery, type NodePage, queryPages } from './node-pages.js'
import type { PageLimits } from './page-limits.js'

export interface MergedLine {
  /** Without the prefix of the query. */
  readonly name: string
  /** See PackedPage. */
  readonly entry: string
  readonly source: LineSource
  /** Whether a node has listed an older version, which a read under a lease may still return. */
  readonly hasOlder?: boolean | undefined
}

interface LineSource {
  readonly shard: Shard
  /** The nodes of the shard that have responded, but have not listed this version. */
  readonly dissenters: readonly ServerNode[]
}

export interface MergedPage {
  /** In order, and each name once, with its highest version. */
  readonly lines: readonly MergedLine[]
  /** The highest version of each name that a node has reported as deleted or expired. */
  readonly hidden: ReadonlyMap<string, string>
  /** One node of each shard that has not reported such names. */
  readonly unreported: readonly Pick<NodeResponse<unknown>, 'shard' | 'node'>[]
  /** Without the prefix. Undefined if no node has more. */
  readonly next: string | undefined
}

/** Monotonic clocks run at slightly different rates. */
const clockRateMargin = 1.01
const surrogate = /[\ud800-\udfff]/

/** Throws NODES_AWAY and NOT_CONFIGURED. */
export async function readMergedPage(
  scope: BucketScope,
  query: NameQuery,
  limits: PageLimits,
): Promise<MergedPage> {
  const startedAtMs = performance.now()
  const startedAtWallMs = Date.now()
  const first = await queryPages(scope, query, limits)
  // The monotonic clock can stand still while the machine is suspended.
  const tookMs = clockRateMargin * Math.max(performance.now() - startedAtMs, Date.now() - startedAtWallMs)
  // A photo that moves is written to one shard and then deleted in another. If that delete came before the requests were sent,
  // the first shard has listed the photo. Otherwise it can be in none of these pages, but then it is in the next.
  const mayHaveMoved =
    bucketOf(scope).shards.length > 1 && first.some(({ result }) => (result.unchangedMs ?? 0) <= tookMs)
  const second = mayHaveMoved ? await queryPages(scope, query, limits) : []
  return mergePages(first, second, limits)
}

function mergePages(
  first: readonly NodeResponse<NodePage>[],
  second: readonly NodeResponse<NodePage>[],
  limits: PageLimits,
): MergedPage {
  const distinct = distinctPages([...first, ...second])
  const compare = distinct.some(({ text }) => surrogate.test(text)) ? compareCodePoints : compareCodeUnits
  const pages = distinct.map((each) => ({
    ...each,
    page: JSON.parse(each.text) as PackedPage,
  }))
  const [next] = pages.flatMap(({ shard, page }) => page.names[limits(shard) - 1] ?? []).sort(compare)
  const hidden = new Map<string, string>()
  const unreported = new Map<Shard, ServerNode>()
  const lines: MergedLine[] = []
  for (const { shard, nodes, page } of pages) {
    const responders = first.filter((each) => each.shard.id === shard.id).map(({ node }) => node)
    const dissenters = responders.filter(({ id }) => !nodes.some((node) => node.id === id))
    const source = { shard, dissenters }
    const end =
      next === undefined
        ? page.names.length
        : page.names.findLastIndex((name) => compare(name, next) <= 0) + 1
    for (let at = 0; at < end; at++)
      lines.push({ name: page.names[at] as string, entry: page.entries[at] as string, source })
    if (page.hidden === undefined) unreported.set(shard, nodes[0] as ServerNode)
    for (const [name, version] of page.hidden ?? [])
      if (version > (hidden.get(name) ?? '')) hidden.set(name, version)
  }
  return {
    lines:
      pages.length === 1 ? lines : newestOfEach(lines.sort((one, other) => compare(one.name, other.name))),
    hidden,
    unreported: [...unreported].map(([shard, node]) => ({ shard, node })),
    next,
  }
}

/** Replicas usually send the same text, which is then parsed once. */
function distinctPages(responses: readonly NodeResponse<NodePage>[]) {
  const pages: { shard: Shard; text: string; nodes: ServerNode[] }[] = []
  for (const { shard, node, result } of responses) {
    const same = pages.find((page) => page.shard.id === shard.id && page.text === result.text)
    if (same === undefined) pages.push({ shard, text: result.text, nodes: [node] })
    else same.nodes.push(node)
  }
  return pages
}

function newestOfEach(sorted: readonly MergedLine[]): MergedLine[] {
  const lines: MergedLine[] = []
  for (const line of sorted) {
    const known = lines.at(-1)
    if (known?.name === line.name) lines[lines.length - 1] = newerOf(known, line)
    else lines.push(line)
  }
  return lines
}

function newerOf(one: MergedLine, other: MergedLine): MergedLine {
  const version = versionInEntry(one.entry)
  const otherVersion = versionInEntry(other.entry)
  if (version !== otherVersion) return { ...(version > otherVersion ? one : other), hasOlder: true }
  const { shard, dissenters } = one.source
  if (shard.id !== other.source.shard.id) return one
  return {
    ...one,
    entry:
      isUnknownEntry(one.entry) || (isPendingEntry(one.entry) && !isUnknownEntry(other.entry))
        ? other.entry
        : one.entry,
    source: { shard, dissenters: dissenters.filter((node) => other.source.dissenters.includes(node)) },
  }
}

/** Whether the node could not read the attributes that listings show. */
export function isUnknownEntry(entry: string): boolean {
  return entry.length === entryOffsets.attributes + 1 && entry.endsWith(unknownAttributes)
}

/** The order of compareCodePoints() for names without surrogates, and faster. */
function compareCodeUnits(one: string, other: string): number {
  if (one < other) return -1
  return one === other ? 0 : 1
}
