// Finds the groups of needles in which the nodes may differ, with one scan of each node. Name groups narrow down a few differences
// wherever they are, also among photos that share one version. Groups by hour narrow down many differences from a short period.
import type { ServerNode } from '@backpack/cluster-model'
import { msOfVersion } from '@backpack/protocol'
import { anySignal, sleep, ThreadSlices } from '@backpack/system'
import { randomUUID } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { crc32 } from 'node:zlib'
import { DigestComparison } from './compare-digests.js'
import {
  bucketAfter,
  type BucketNumber,
  type DigestTotal,
  type ListedNeedle,
  nameGroupCount,
  slotsPerHour,
  versionMsEnd,
} from './digest-lines.js'
import type { Selection } from './list-needles.js'
import { type DigestQuery, readDigest, readTotal } from './query-digests.js'

/** A store keeps the sums of its scan for a minute after their last use. */
const renewEveryMs = 15_000

/** The nodes of a comparison. One that fails is left out from then on. */
export interface ComparedNodes {
  readonly reachable: () => ServerNode[]
  readonly leaveOut: (node: ServerNode, error: unknown) => void
}

export interface SelectedGroups extends Selection {
  /** By node ID: how many of its needles were selected at most, at the time of its digest. */
  readonly counts: ReadonlyMap<string, number>
  /** The IDs of the nodes that had no needle at all. */
  readonly empty: ReadonlySet<string>
}

export interface GroupComparison {
  readonly compared: number
  readonly differing: number
  /** Undefined if the nodes are equal, or fewer than two can be compared. */
  readonly selected?: SelectedGroups
}

interface DifferingGroups {
  readonly compared: number
  /** In ascending order. */
  readonly groups: ReadonlySet<BucketNumber>
  /** By node ID: its needles in these groups. */
  readonly counts: ReadonlyMap<string, number>
}

/** Compares the buckets from `from` on. Never rejects because of a node. */
export async function selectGroups(
  query: DigestQuery,
  nodes: ComparedNodes,
  from: BucketNumber,
): Promise<GroupComparison> {
  const ended = new AbortController()
  try {
    return await new GroupSelector(
      { ...query, signal: anySignal([query.signal, ended.signal]) },
      nodes,
      from,
    ).run()
  } finally {
    ended.abort()
  }
}

class GroupSelector {
  readonly #query: DigestQuery
  readonly #nodes: ComparedNodes
  readonly #from: BucketNumber
  /** By node ID: the ID under which it keeps its sums. */
  readonly #ids = new Map<string, string>()
  readonly #empty = new Set<string>()

  constructor(query: DigestQuery, nodes: ComparedNodes, from: BucketNumber) {
    this.#query = query
    this.#nodes = nodes
    this.#from = from
  }

  async run(): Promise<GroupComparison> {
    const { reachable } = this.#nodes
    const totals = await Promise.all(reachable().map((node) => this.#readTotal(node)))
    const isWhole = this.#from === 0
    const bucketCount = Math.max(0, ...totals.map((total) => total?.buckets ?? 0))
    if (totals.every((total) => total !== undefined && isDeepStrictEqual(total, totals[0])))
      return { compared: isWhole && totals.length > 1 ? bucketCount : 0, differing: 0 }
    const names = isWhole ? await this.#compare('name') : undefined
    // The digest by buckets is worth its lines only if the listings would have more.
    const buckets = mostIn(names) > bucketCount ? await this.#compare(undefined) : undefined
    if (reachable().length < 2) return { compared: 0, differing: 0 }
    const { compared, groups } = (buckets ?? names) as DifferingGroups
    if (groups.size === 0) return { compared, differing: 0 }
    const countOf = (id: string) =>
      Math.min(...[names, buckets].flatMap((each) => each?.counts.get(id) ?? []))
    const selected = {
      ...selectionOf({ names, buckets }, this.#query),
      counts: new Map(reachable().map(({ id }) => [id, countOf(id)])),
      empty: this.#empty,
    }
    return { compared, differing: groups.size, selected }
  }

  /** Undefined for a node that is left out. */
  async #readTotal(node: ServerNode): Promise<DigestTotal | undefined> {
    const id = randomUUID()
    try {
      const total = await readTotal({ ...this.#query, id }, node)
      if (total.buckets === 0 && this.#query.tombstonesFromMs === undefined) this.#empty.add(node.id)
      this.#ids.set(node.id, id)
      // If that fails, the node only has to scan again.
      this.#keepSums(node, id).catch(() => undefined)
      return total
    } catch (error) {
      this.#nodes.leaveOut(node, error)
      return undefined
    }
  }

  /** A sibling's scan may take much longer. */
  async #keepSums(node: ServerNode, id: string): Promise<void> {
    const { signal } = this.#query
    while (!signal.aborted) {
      await sleep(renewEveryMs, { signal })
      await readTotal({ ...this.#query, id }, node)
    }
  }

  async #compare(by: 'name' | undefined): Promise<DifferingGroups> {
    let comparison = new DigestComparison()
    const totals = new Map<string, number>()
    for (const node of this.#nodes.reachable()) {
      const isFirst = totals.size === 0
      let total = 0
      try {
        comparison.begin()
        await readDigest({ ...this.#query, id: this.#ids.get(node.id), by }, node, (digest) => {
          if (digest.bucket < this.#from) return
          total += digest.live.count + digest.tombstones.count
          if (isFirst) comparison.keep(digest)
          else comparison.compare(digest)
        })
        if (!isFirst) await comparison.end()
        totals.set(node.id, total)
      } catch (error) {
        this.#nodes.leaveOut(node, error)
        if (isFirst) comparison = new DigestComparison()
      }
    }
    const groups = new Set<BucketNumber>()
    let compared = 0
    let equalNames = 0
    const slices = new ThreadSlices()
    for (const { bucket, names, differs } of comparison.buckets()) {
      if (slices.isOver) await slices.next()
      compared++
      if (differs) groups.add(bucket)
      else equalNames += names
    }
    return { compared, groups, counts: new Map([...totals].map(([id, total]) => [id, total - equalNames])) }
  }
}

function mostIn(differing: DifferingGroups | undefined): number {
  return differing === undefined ? Number.POSITIVE_INFINITY : Math.max(0, ...differing.counts.values())
}

/** A needle that some node lacks makes both its name group and its bucket differ. */
function selectionOf(
  { names, buckets }: Record<'names' | 'buckets', DifferingGroups | undefined>,
  { tombstonesFromMs = 0 }: DigestQuery,
): Selection {
  const has = ({ name, version, tombstone }: ListedNeedle) => {
    const versionMs = msOfVersion(version)
    if (tombstone && versionMs < tombstonesFromMs) return false
    const hash = crc32(name)
    const bucket = bucketAfter(versionMs) - slotsPerHour + (hash % slotsPerHour)
    return names?.groups.has(hash % nameGroupCount) !== false && buckets?.groups.has(bucket) !== false
  }
  const range = [...(buckets?.groups ?? [])]
  // Two filters would be too long a request line for many proxies.
  const filter =
    mostIn(names) <= mostIn(buckets) ? `names=${filterOf(names)}` : `buckets=${filterOf(buckets)}`
  return { from: range[0] ?? 0, to: range.at(-1) ?? bucketAfter(versionMsEnd) - 1, has, filter }
}

function filterOf(differing: DifferingGroups | undefined): string {
  const bits = Buffer.alloc(nameGroupCount / 8)
  for (const group of differing?.groups ?? []) {
    const at = (group % nameGroupCount) >>> 3
    bits[at] = (bits[at] as number) | (1 << (group % 8))
  }
  return bits.toString('base64url')
}
