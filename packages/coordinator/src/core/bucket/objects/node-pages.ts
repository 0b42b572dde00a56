// Requests a page of names from the nodes of a bucket. See packed-page.ts for the responses.
// An unverified store can have the only copy of a recent write. Its page only adds names to look up, and cannot replace a sibling's.
import type { CopyRecord, ServerNode, Shard } from '@backpack/cluster-model'
import { ClusterError, detailOf, type PackedHead } from '@backpack/protocol'
import { isOutrun } from '@backpack/store-client'
import { sleep } from '@backpack/system'
import {
  queryShards,
  type NodeResponse,
  requireEveryShard,
  requireEveryNode,
} from '../../consistency/query-shards.js'
import type { BucketReadContext, BucketScope } from './bucket-scope.js'
import { bucketOf, withShards } from '../../consistency/current-bucket.js'
import type { PageLimits } from './page-limits.js'
import { requireCaughtUp } from '../../consistency/completeness.js'
import { againIfOvertaken, revealListing } from '../../consistency/reveal-version.js'

export interface NameQuery {
  /** With the namespace, like `after`. */
  readonly prefix: string
  readonly delimiter?: string | undefined
  readonly after?: string | undefined
  /** Who must respond. Default: every shard. */
  readonly needs?: 'nobody' | 'every shard' | 'every node' | undefined
  /**
   * Whether the caller uses the ETags for S3 or the imported dates. After a store has rebuilt its name index, they cost a seek for each name
   * for some time. Background work gives its signal, and then rests between those seeks. Default: they may be missing.
   */
  readonly attributes?: boolean | { readonly backgroundSignal: AbortSignal } | undefined
  /** Whether a client sees the names. See revealListing(). */
  readonly isRevealed?: boolean | undefined
}

export interface NodePage extends PackedHead {
  /** The JSON of a PackedPage. */
  readonly text: string
}

const retryDelayMs = 200
const silentMs = 1_000
/** For a shorter page, the second round trip costs more than the page. */
const comparedNamesMin = 64

/** `limits` is for each node of a shard. Throws NODES_AWAY and NOT_CONFIGURED. */
export function queryPages(
  scope: BucketScope,
  query: NameQuery,
  limits: PageLimits,
): Promise<readonly NodeResponse<NodePage>[]> {
  return againIfOvertaken(() => queryNodes(scope, query, limits))
}

async function queryNodes(
  scope: BucketScope,
  query: NameQuery,
  limits: PageLimits,
): Promise<readonly NodeResponse<NodePage>[]> {
  const { needs = 'every shard' } = query
  const deadlineMs = performance.now() + scope.context.limits.nameIndexMs
  let wasSilent = false
  while (true) {
    await scope.context.rechecks.run(bucketOf(scope).shards, query.prefix)
    const queriedAtMs = performance.now()
    const copiesBefore = scope.context.currentCopies.record
    const errors = new Map<string, unknown>()
    const slow = slowNodesOf(scope)
    const skipped = slow.length > 0 && needs !== 'every node' && (await maySkip(scope, slow)) ? slow : []
    const round = await withShards(scope, (shards) => {
      errors.clear()
      const isUp = (node: ServerNode) => scope.context.isUp(node) && !skipped.some(({ id }) => id === node.id)
      const context = skipped.length === 0 ? scope.context : { ...scope.context, isUp }
      const read = pageReader(scope.context, shards, query, limits)
      return queryShards(context, shards, (node) =>
        read(node).catch((error: unknown) => {
          errors.set(node.id, error)
          throw error
        }),
      )
    })
    // By now the disk is known to be slow, so the next round decides whether its siblings can list alone.
    if ([...errors.values()].some(isOutrun) && needs === 'every shard' && performance.now() < deadlineMs)
      continue
    const needed = skipped.length === 0 ? slow : []
    const isMissed = ({ id }: ServerNode) => !round.responses.some(({ node }) => node.id === id)
    if (needs === 'every shard' && needed.some(isMissed))
      throw new ClusterError(
        'NODES_AWAY',
        'A disk that is slow or hangs may have the newest names: try again',
        {
          cause: round.cause,
        },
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
    const mayBeCurrentNow = unreachable.length > 0 && scope.context.currentCopies.record !== copiesBefore
    if ((code !== 'NAME_INDEX_BEHIND' && !wasSilent && !mayBeCurrentNow) || performance.now() > deadlineMs) {
      if (needs === 'every shard') requireEveryShard(round)
      if (needs === 'every node') requireEveryNode(round)
      if (query.isRevealed === true && !round.isComplete) await revealPages(scope, responses, copiesBefore)
      return responses
    }
    await sleep(retryDelayMs)
  }
}

async function revealPages(
  { context }: BucketScope,
  pages: readonly NodeResponse<NodePage>[],
  before: CopyRecord,
): Promise<void> {
  const sendersIn = (shard: Shard) => shard.nodes.filter((node) => pages.some((page) => page.node === node))
  const shards = [...new Set(pages.map(({ shard }) => shard))]
  await Promise.all(shards.map((shard) => revealListing(context, shard, sendersIn(shard), before)))
}

/** The nodes that are up, and whose disks are slow while a sibling's is not. */
function slowNodesOf(scope: BucketScope): ServerNode[] {
  const { isUp, health } = scope.context
  return bucketOf(scope).shards.flatMap(({ nodes }) =>
    nodes.filter((node) => health.disks.isAvoided(node, nodes) && isUp(node)),
  )
}

/** Whether the siblings of the slow nodes can list alone. */
async function maySkip(scope: BucketScope, slow: readonly ServerNode[]): Promise<boolean> {
  const { isUp, incompleteNodes } = scope.context
  const others: ServerNode[] = []
  // A node that is being filled does not count for its shard in any listing.
  for (const node of bucketOf(scope).shards.flatMap(({ nodes }) => nodes))
    if (!slow.includes(node) && isUp(node) && !(await incompleteNodes.has(node.id))) others.push(node)
  return requireCaughtUp(scope, others).then(
    () => true,
    () => false,
  )
}

/**
 * One node of each shard sends its page and its version sum. Another node that has the same sum afterwards would list the same, so it
 * sends no page. Callers that need every node go on to delete something, and rely on no single index.
 *
 * Leases cannot replace that query. A read under a lease returns a write in flight from the first node for its name, which differs
 * from name to name, so a listing of one node could contradict it.
 */
function pageReader(
  { nodes: client }: BucketReadContext,
  shards: readonly Shard[],
  { prefix, delimiter, after = '', needs = 'every shard' }: NameQuery,
  limits: PageLimits,
): (node: ServerNode) => Promise<NodePage> {
  const query = new URLSearchParams({ prefix, after, ...(delimiter && { delimiter }) }).toString()
  const format = `&format=packed${shards.length > 1 ? '&hidden=1' : ''}`
  const comparesSums = needs !== 'every node' && shards.some((shard) => limits(shard) >= comparedNamesMin)
  const read = async (shard: Shard, node: ServerNode, sum: string): Promise<NodePage> => {
    const text = await client.getNames(node, `${query}&limit=${limits(shard)}${format}${sum}`)
    const end = text.indexOf('\n') + 1
    const head = JSON.parse(text.slice(0, end)) as PackedHead
    return { sum: head.sum, unchangedMs: head.unchangedMs, text: text.slice(end) }
  }
  const firstPages = new Map<Shard, Promise<NodePage>>()
  return async (node) => {
    const shard = shards.find(({ nodes }) => nodes.includes(node)) as Shard
    if (shard.nodes.length === 1 || !comparesSums) return read(shard, node, '')
    const started = firstPages.get(shard)
    if (started === undefined) {
      const page = read(shard, node, '&sum=')
      firstPages.set(shard, page)
      return page
    }
    const first = await started.catch(() => undefined)
    const page = await read(shard, node, `&sum=${first?.sum ?? ''}`)
    return page.text === '' && first !== undefined ? first : page
  }
}
