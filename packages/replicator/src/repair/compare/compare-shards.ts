// Compares a shard with the other shards of its buckets. Where a name has a newer needle in one shard, an older photo in another gets
// a tombstone. Until then, only the newer needle keeps that photo from being served.
import {
  allNodesOf,
  type ClusterSnapshot,
  type CopyRecord,
  type ServerNode,
  type Shard,
  shardCopiesOf,
} from '@backpack/cluster-model'
import {
  codeOf,
  isErasureRecord,
  messageOf,
  namespaceInName,
  pathOfName,
  versionBefore,
} from '@backpack/protocol'
import { foundIfLost, type HeadResult, lossPages, type NodeClient } from '@backpack/store-client'
import { ThreadSlices } from '@backpack/system'
import pMap from 'p-map'
import { queryTombstoneTime } from '../../tombstone-time.js'
import { bucketAfter, type ListedNeedle, slotsPerHour } from './digest-lines.js'
import { fingerprintOf, FingerprintSet } from './fingerprint-set.js'
import { listNeedles, type Selection } from './list-needles.js'
import type { DigestQuery } from './query-digests.js'

/** So many needles of a shard are remembered, in 80 MB. Any further ones are looked up once for each node that has them. */
const rememberedMax = 8_000_000
/** For each node, this many names are looked up at once. In a server, the reads of clients wait for them. */
const lookupsAtOnce = 64

/** A time range of versions: from and to, in ms since 1970. */
export type Span = readonly [number, number]

type NamedVersion = Pick<ListedNeedle, 'name' | 'version'>

export interface ShardComparisonOptions extends DigestQuery {
  readonly nodes: Pick<NodeClient, 'getJson' | 'getStream' | 'lookUp' | 'delete'>
  readonly snapshot: Pick<ClusterSnapshot, 'buckets'>
  /** The record of current copies. */
  readonly record: Pick<CopyRecord, 'stores'>
  /** The versions of this shard that are looked up in the others. */
  readonly spans: readonly Span[]
  /** The versions of the other shards from this time on are looked up in this one. Infinity leaves them to those shards' repairs. */
  readonly missedFromMs: number
  /** Also looks up all their versions from the time for which they retain tombstones. */
  readonly withRetained: boolean
  readonly dryRun: boolean
}

export interface ShardComparison {
  /** How many replicas of superseded photos were found. Unless it was a dry run, they were deleted. */
  readonly superseded: number
  /** Why the comparison is incomplete. The reachable nodes were compared anyway. */
  readonly problem: string | undefined
  /** The nodes that did not respond at the start. */
  readonly unreachable: readonly ServerNode[]
}

/** `shard.nodes` must include those that are leaving. Never rejects because of a node. Throws the signal's reason. */
export function compareShards(shard: Shard, options: ShardComparisonOptions): Promise<ShardComparison> {
  return new Comparison(options).run(shard)
}

class Comparison {
  readonly #options: ShardComparisonOptions
  /** By node id. These nodes are left out from then on. */
  readonly #failures = new Map<string, string>()
  /** By node id: the time before which it may have dropped tombstones. */
  readonly #droppedBeforeMs = new Map<string, number>()
  #superseded = 0
  #unsettled: string | undefined

  constructor(options: ShardComparisonOptions) {
    this.#options = options
  }

  async run(own: Shard): Promise<ShardComparison> {
    const { snapshot, spans, missedFromMs, withRetained, beforeMs } = this.#options
    const byShard = new Map<string, Shard>()
    const byNamespace = new Map<string, readonly ServerNode[]>()
    let unknown: string | undefined
    for (const { name, namespace, shards, writableAtMs } of snapshot.buckets.values()) {
      if (!shards.some(({ id }) => id === own.id)) continue
      if (shards.length < writableAtMs.size)
        unknown = `a shard of bucket ${name} is not in the cluster configuration`
      const others = shards.filter(({ id }) => id !== own.id)
      for (const other of others) byShard.set(other.id, other)
      byNamespace.set(namespace, others.flatMap(allNodesOf))
    }
    if (byShard.size === 0) return { superseded: 0, problem: unknown, unreachable: [] }
    const unreachable = await this.#probe([...own.nodes, ...[...byShard.values()].flatMap(allNodesOf)])
    if (withRetained || Number.isFinite(missedFromMs)) {
      for (const other of byShard.values()) {
        const nodes = allNodesOf(other)
        const fromMs = withRetained ? Math.min(this.#retainedFromMs(nodes), missedFromMs) : missedFromMs
        const targetsOf = (namespace: string) => (byNamespace.has(namespace) ? own.nodes : [])
        await this.#applyNewer(other, nodes, [[fromMs, beforeMs]], targetsOf)
      }
    }
    await this.#applyNewer(own, own.nodes, spans, (namespace) => byNamespace.get(namespace) ?? [])
    const [failure] = this.#failures.values()
    return { superseded: this.#superseded, problem: failure ?? unknown ?? this.#unsettled, unreachable }
  }

  /** Returns the nodes that do not respond. */
  async #probe(all: readonly ServerNode[]): Promise<ServerNode[]> {
    const { nodes, signal } = this.#options
    const probe = async (node: ServerNode) => {
      this.#droppedBeforeMs.set(node.id, (await queryTombstoneTime(nodes, node, signal)).safeBeforeMs)
    }
    await Promise.all(all.map((node) => this.#tryNode(node, () => probe(node))))
    return all.filter(({ id }) => this.#failures.has(id))
  }

  /**
   * The time from which some node of a shard has all tombstones. A new disk has no such time yet, but its siblings cannot give it the
   * tombstones that they have dropped. So it does not count.
   */
  #retainedFromMs(nodes: readonly ServerNode[]): number {
    const timesMs = nodes.flatMap(({ id }) => this.#droppedBeforeMs.get(id) || [])
    return timesMs.length === 0 ? 0 : Math.min(...timesMs)
  }

  /** The sources are the nodes of one shard. They may differ, so each one adds what the ones before it did not have. */
  async #applyNewer(
    shard: Shard,
    sources: readonly ServerNode[],
    spans: readonly Span[],
    targetsOf: (namespace: string) => readonly ServerNode[],
  ): Promise<void> {
    const listed = new FingerprintSet()
    const apply = async (needle: NamedVersion) => {
      // Every shard has its own.
      if (isErasureRecord(needle.name)) return
      const targets = targetsOf(namespaceInName(needle.name) ?? '')
      await Promise.all(
        targets.map((target) => this.#tryNode(target, () => this.#dropIfOlder(target, needle, shard))),
      )
    }
    for (const source of sources) {
      await this.#tryNode(source, async () => {
        for await (const needles of needlesOf(source, { ...this.#options, spans }, listed))
          await Promise.all(needles.map(apply))
        // Listings omit lost versions, which have replaced the older photos all the same.
        for await (const losses of lossPages(this.#options.nodes, source, this.#options.signal))
          await pMap(losses, apply, { concurrency: lookupsAtOnce })
      })
    }
  }

  async #dropIfOlder(node: ServerNode, { name, version }: NamedVersion, source: Shard): Promise<void> {
    const { nodes, signal, dryRun } = this.#options
    const there = await nodes.lookUp(node, name).catch(foundIfLost)
    if (there.outcome !== 'found' || there.blob.version >= version) return
    if (!dryRun && !(await this.#isEstablished({ name, version }, source))) return
    if (!dryRun) await nodes.delete(node, pathOfName(name), versionBefore(version), signal)
    this.#superseded++
  }

  /** A failed write may be only on an outdated node. If it removed the photo that it replaces, readers would find neither. */
  async #isEstablished({ name, version }: NamedVersion, shard: Shard): Promise<boolean> {
    const { nodes, record } = this.#options
    const witnesses = shardCopiesOf(record, shard)?.current ?? shard.nodes
    const results: HeadResult[] = []
    for (const node of witnesses)
      await this.#tryNode(
        node,
        async () => void results.push(await nodes.lookUp(node, name).catch(foundIfLost)),
      )
    const holders = results.filter((each) => each.outcome === 'found' && each.blob.version >= version)
    const isDeleted = results.some((each) => each.outcome === 'deleted' && (each.version ?? '') >= version)
    if (isDeleted || holders.length === witnesses.length) return true
    this.#unsettled = `the copies of shard ${shard.id} differ`
    return false
  }

  async #tryNode({ id }: ServerNode, work: () => Promise<void>): Promise<void> {
    if (this.#failures.has(id)) return
    try {
      await work()
    } catch (error) {
      this.#options.signal.throwIfAborted()
      if (codeOf(error) === undefined) throw error
      this.#failures.set(id, messageOf(error))
    }
  }
}

/** Skips the needles in `listed`, and adds the others. A store reads only the index logs that have versions of those hours. */
async function* needlesOf(
  node: ServerNode,
  options: DigestQuery & Pick<ShardComparisonOptions, 'spans'>,
  listed: FingerprintSet,
): AsyncGenerator<ListedNeedle[], void, undefined> {
  const isNew = (needle: ListedNeedle) =>
    listed.size < rememberedMax ? listed.add(fingerprintOf(needle)) : !listed.has(fingerprintOf(needle))
  // A store of this process reports a missing name without any wait.
  const slices = new ThreadSlices()
  for (const range of rangesOf(options.spans)) {
    for await (const needles of listNeedles(options, node, range)) {
      for (let at = 0; at < needles.length; at += lookupsAtOnce) {
        if (slices.isOver) await slices.next()
        options.signal.throwIfAborted()
        yield needles.slice(at, at + lookupsAtOnce).filter(isNew)
      }
    }
  }
}

/** The buckets of the spans, in whole hours and without overlaps. */
function rangesOf(spans: readonly Span[]): Selection[] {
  const ranges: { from: number; to: number }[] = []
  for (const [fromMs, toMs] of [...spans].sort(([one], [other]) => one - other)) {
    const from = Math.max(0, bucketAfter(fromMs) - slotsPerHour)
    const to = bucketAfter(toMs) - 1
    const last = ranges.at(-1)
    if (last !== undefined && from <= last.to + 1) last.to = Math.max(last.to, to)
    else if (from <= to) ranges.push({ from, to })
  }
  return ranges
}
