// Reads the history of a bucket from all its nodes, a page of each at a time, and merges it in the order of the names.
import type { CopyRecord, ServerNode, Shard } from '@backpack/cluster-model'
import {
  ClusterError,
  codeOf,
  compareCodePoints,
  detailOf,
  emptiedAtMs,
  isInSample,
  messageOf,
  msOfVersion,
  writtenAtMs,
} from '@backpack/protocol'
import {
  type HeadResult,
  type HistoryPage,
  historyPageBytesMax,
  type NameHistory,
  type StoredVersion,
} from '@backpack/store-client'
import { noteProgress, ThreadSlices } from '@backpack/system'
import { findUnreachable } from '../../consistency/completeness.js'
import { bucketOf, withShards } from '../../consistency/current-bucket.js'
import { lookUp } from '../../consistency/find-name.js'
import { isOutdated } from '../../consistency/model-version.js'
import { queryCompleteSince } from './query-complete-since.js'
import { type BucketWriteScope, prefixOf } from '../../bucket/objects/bucket-scope.js'
import type { History, HistoryOptions, ObjectHistory } from './history.js'
import { mergeVersions, type NodeVersions } from './merge-versions.js'

/** With more nodes, the pages do not shrink any further, because each may cost a scan. */
const sharesMax = 32
/** The pages of a node grow, so that a caller who stops early has paid for little more than it has read. */
const pageNames = { first: 1_280, factor: 8, max: 2 ** 20 }
const namesAtOnce = 256
const prefixBytesMax = 1024

/** The position in the history of one node. */
interface Source {
  readonly shard: Shard
  readonly node: ServerNode
  page: HistoryPage | undefined
  /** How many names the next page may have. */
  limit: number
  /** The next name of the page. */
  head: NameHistory | undefined
  /** How many of the node's objects have not changed, as far as is known. */
  unchanged: number
}

interface ReportedName {
  readonly name: string
  readonly reports: ReadonlyMap<Source, NameHistory>
}

/**
 * Resolves when every node has sent its first page, so `completeSinceMs` is known. Throws INVALID_OPTIONS, and here or during the
 * iteration NODES_AWAY if a shard is unreachable, and like bucketOf().
 */
export async function readHistory(scope: BucketWriteScope, options: HistoryOptions): Promise<History> {
  const { prefix = '', after = '', sinceMs, untilMs } = options
  if (![sinceMs, untilMs ?? 0].every((timeMs) => Math.abs(timeMs) < 1e15))
    throw new ClusterError('INVALID_OPTIONS', 'The time must be a number of milliseconds since 1970')
  if ([prefix, after].some((text) => !text.isWellFormed() || Buffer.byteLength(text) > prefixBytesMax))
    throw new ClusterError(
      'INVALID_OPTIONS',
      `A prefix or name must be well-formed Unicode of at most ${prefixBytesMax} bytes`,
    )
  return withShards(scope, async (shards) => {
    const history = new MergedHistory(scope, shards, {
      ...options,
      sinceMs: Math.max(0, Math.floor(sinceMs)),
      untilMs: untilMs && Math.max(0, Math.floor(untilMs)),
    })
    await history.readPages()
    return history
  })
}

class MergedHistory implements History {
  completeSinceMs = 0
  omittedUntilMs = 0
  readonly #scope: BucketWriteScope
  readonly #shards: readonly Shard[]
  readonly #options: HistoryOptions
  /** What precedes the names of the bucket in the stores. */
  readonly #namespace: string
  readonly #copiesBefore: CopyRecord
  readonly #pageBytesMax: number
  /** A node that fails is left out from then on. */
  readonly #sources = new Set<Source>()
  /** The ids of the nodes whose history counts as unknown. */
  readonly #unread = new Set<string>()
  /** By the id of a shard. */
  readonly #failures = new Map<string, unknown>()

  constructor(scope: BucketWriteScope, shards: readonly Shard[], options: HistoryOptions) {
    this.#scope = scope
    this.#shards = shards
    this.#options = options
    this.#namespace = prefixOf(scope, options.kind ?? 'photo')
    for (const shard of shards) {
      for (const node of shard.nodes) {
        if (scope.context.isUp(node))
          this.#sources.add({
            shard,
            node,
            page: undefined,
            limit: options.firstLimit ?? pageNames.first,
            head: undefined,
            unchanged: 0,
          })
        else this.#unread.add(node.id)
      }
    }
    this.#copiesBefore = scope.context.currentCopies.record
    const shareBytes = scope.context.limits.historyBytesMax / Math.min(this.#sources.size, sharesMax)
    this.#pageBytesMax = Math.min(Math.ceil(shareBytes), historyPageBytesMax)
  }

  get isShort(): boolean {
    return [...this.#sources].every(({ page }) => page?.next === undefined)
  }

  get unchanged(): number {
    const sources = [...this.#sources]
    const countOf = (of: Shard) =>
      Math.max(0, ...sources.filter(({ shard }) => shard === of).map(({ unchanged }) => unchanged))
    return this.#shards.reduce((sum, shard) => sum + countOf(shard), 0)
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<ObjectHistory, void, undefined> {
    const slices = new ThreadSlices()
    while (true) {
      if (slices.isOver) await slices.next()
      this.#options.signal?.throwIfAborted()
      while ([...this.#sources].some(needsPage)) await this.readPages()
      const taken = this.#takeNames()
      if (taken.length === 0) return
      // A store may ignore the sample.
      const names = taken.filter(({ name }) => isInSample(name, this.#options.sample))
      const { size } = this.#sources
      const completed = await Promise.all(names.map((each) => this.#lookUpOthers(each)))
      if (this.#sources.size < size) await this.#judge()
      for (const [at, { name }] of names.entries()) {
        noteProgress(this.#options.signal)
        const object = this.#merge(name, completed[at] as Completed)
        if (object !== undefined) yield object
        if (slices.isOver) await slices.next()
      }
    }
  }

  /** Reads the next page of every node that has none left. */
  async readPages(): Promise<void> {
    await Promise.all([...this.#sources].filter(needsPage).map((source) => this.#readPage(source)))
    await this.#judge()
  }

  async #readPage(source: Source): Promise<void> {
    const { model, nodes } = this.#scope.context
    const {
      prefix = '',
      after = '',
      countsUnchanged = false,
      signal,
      firstLimit: _,
      includesErased: _includesErased,
      ...selection
    } = this.#options
    const query = {
      ...selection,
      prefix: this.#namespace + prefix,
      after: source.page?.next ?? this.#namespace + after,
      limit: source.limit,
      bytesMax: this.#pageBytesMax,
      countsOlder: countsUnchanged && source.page === undefined,
    }
    try {
      source.page = await model.send(() => nodes.history.page(source.node, query, signal))
      noteProgress(signal)
      source.head = source.page.names.next().value
      source.limit = Math.min(pageNames.max, pageNames.factor * source.limit)
      this.omittedUntilMs = Math.max(this.omittedUntilMs, source.page.omittedUntilMs ?? 0)
      source.unchanged += source.page.older ?? 0
      if (source.page.isDamaged) this.#unread.add(source.node.id)
    } catch (error) {
      this.#leaveOut(source, error)
    }
  }

  #leaveOut(source: Source, error: unknown): void {
    this.#options.signal?.throwIfAborted()
    if (codeOf(error) === undefined || isOutdated(error)) throw error
    if (!this.#sources.delete(source)) return
    this.#unread.add(source.node.id)
    this.#failures.set(source.shard.id, error)
    this.#scope.context.log.warn({ err: error, node: source.node.id }, 'a store did not report its history')
  }

  /** Call it after every scan, because a node may have dropped versions until that ended. */
  async #judge(): Promise<void> {
    const found = await findUnreachable(
      this.#scope.context,
      this.#shards,
      [...this.#sources],
      this.#copiesBefore,
    )
    const [unreachable] = found.unreachable
    if (unreachable !== undefined) {
      const cause = found.reason ?? this.#failures.get(unreachable.id)
      const reason = cause === undefined ? 'Its stores are unreachable or incomplete' : messageOf(cause)
      throw new ClusterError(
        'NODES_AWAY',
        `The history of shard ${unreachable.id} cannot be read. ${reason}`,
        { cause },
      )
    }
    const sinceMs = await queryCompleteSince(this.#scope, {
      atMs: this.#options.sinceMs,
      without: this.#unread,
    })
    this.completeSinceMs = Math.max(this.completeSinceMs, sinceMs)
  }

  /** Stops at the end of a page, because that node's next name is not known yet. */
  #takeNames(): ReportedName[] {
    const names: ReportedName[] = []
    const sources = [...this.#sources]
    while (names.length < namesAtOnce && !sources.some(needsPage)) {
      let name: string | undefined
      for (const { head } of sources)
        if (
          head !== undefined &&
          (name === undefined || (head.name !== name && compareCodePoints(head.name, name) < 0))
        )
          name = head.name
      if (name === undefined) break
      const reports = new Map<Source, NameHistory>()
      for (const source of sources) {
        if (source.head?.name !== name) continue
        reports.set(source, source.head)
        source.head = source.page?.names.next().value
      }
      names.push({ name, reports })
    }
    return names
  }

  /**
   * A node reports only the names that have changed on it. If A has missed the overwrite of x, and B its first upload, then B alone
   * reports x, as a new object. So the other nodes are asked for their current version, which is the one that they had at `sinceMs`.
   */
  async #lookUpOthers({ name, reports }: ReportedName): Promise<Completed> {
    const { context } = this.#scope
    const completed = { reports: new Map(reports), isCertain: true }
    const lookUpAt = async (source: Source) => {
      try {
        const current = storedVersionOf(await context.model.send(() => lookUp(context, source.node, name)))
        if (current === undefined) return
        completed.reports.set(source, { name, versions: [current] })
        // It was written since the node's scan, and hides what the node had before.
        if (msOfVersion(current.version) > this.#options.sinceMs) completed.isCertain = false
      } catch (error) {
        if (detailOf(error, 'code') === 'BLOB_DAMAGED') completed.isCertain = false
        else this.#leaveOut(source, error)
      }
    }
    await Promise.all([...this.#sources].filter((source) => !reports.has(source)).map(lookUpAt))
    return completed
  }

  #merge(storedName: string, { reports, isCertain }: Completed): ObjectHistory | undefined {
    const { sinceMs } = this.#options
    const sources = [...reports].map(
      ([{ node, shard, page }, { versions, gapBefore, erasedBefore }]): NodeVersions => {
        return {
          name: storedName,
          versions,
          gapBefore,
          erasedBefore,
          node,
          shardId: shard.id,
          keepDeletedMs: page?.keepDeletedMs,
          dueUntilMs: page?.dueUntilMs,
        }
      },
    )
    const object = mergeVersions(sources, {
      name: storedName.slice(this.#namespace.length),
      sinceMs,
      emptiedAtMs: this.#emptiedAtMs(),
      hidesErased: this.#options.includesErased !== true && (this.#options.kind ?? 'photo') === 'photo',
      isComplete: isCertain && this.completeSinceMs <= sinceMs,
    })
    if (object === undefined) return undefined
    // A node has counted the object by the time of its version, which new tags and a missed write leave unchanged.
    for (const [
      source,
      {
        versions: [newest],
      },
    ] of reports)
      if (newest !== undefined && newest.deleted !== true && msOfVersion(newest.version) <= sinceMs)
        source.unchanged -= this.#options.sample ?? 1
    return object
  }

  #emptiedAtMs(): number {
    const { retention } = this.#scope.context.watch.snapshot
    return Math.max(emptiedAtMs(retention, bucketOf(this.#scope).namespace), ownSinceMs(this.#scope))
  }
}

/** A bucket without a namespace of its own shares it with earlier buckets of that name, which may have been somebody else's. */
export function ownSinceMs(scope: BucketWriteScope): number {
  const { name, namespace, createdAtMs } = bucketOf(scope)
  return namespace === name ? createdAtMs : 0
}

/** What all nodes know about a name. */
interface Completed {
  readonly reports: ReadonlyMap<Source, NameHistory>
  readonly isCertain: boolean
}

function needsPage({ page, head }: Source): boolean {
  return head === undefined && (page === undefined || page.next !== undefined)
}

function storedVersionOf(result: HeadResult): StoredVersion | undefined {
  if (result.outcome === 'found') {
    const { blob } = result
    return { version: blob.version, writtenAtMs: writtenAtMs(msOfVersion(blob.version), blob.headers), blob }
  }
  const version = result.outcome === 'deleted' ? result.version : undefined
  return version === undefined ? undefined : { version, writtenAtMs: msOfVersion(version), deleted: true }
}
