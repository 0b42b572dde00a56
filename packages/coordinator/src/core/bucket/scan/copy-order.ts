// Chooses the copy of a shard that a scan reads, and gets the order of the names from it. See docs/design/scan.md#choosing-a-copy.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import {
  ClusterError,
  codeOf,
  messageOf,
  msOfVersion,
  percentEncode,
  type ScanLine,
  scanOrderTarget,
  scanPositionPattern,
} from '@backpack/protocol'
import { linesIn } from '@backpack/store-client'
import { parseJson } from '@backpack/system'
import * as z from 'zod'
import { queryDataLoss, requireCaughtUp } from '../../consistency/completeness.js'
import { noCurrentCopy } from '../../consistency/plan-outage.js'
import { figuresOf } from '../../nodes/node-figures.js'
import { readEpochRecord } from '../../nodes/store-uuids.js'
import type { BucketScope } from '../objects/bucket-scope.js'
import type { CopyPosition } from './scan-cursor.js'

/** Also the size of a batch. A store handles a batch without a pause. */
const linesAtOnce = 64
/** A name with every character escaped fits. */
const lineBytesMax = 8 * 1024

const headSchema = z.object({ copy: z.string().regex(/^[0-9a-f]{16}$/), untilMs: z.int().min(0) })
const position = z.string().regex(scanPositionPattern)
const lineSchema = z.union([z.tuple([position, z.string()]), z.tuple([position]), z.literal('end')])

export interface OrderRequest {
  readonly storedPrefix: string
  readonly signal: AbortSignal
}

export interface CopyOrder {
  readonly node: ServerNode
  /** Where it begins. */
  readonly on: CopyPosition
  /** A page is empty while the store searches. It fails with NODE_AWAY unless the store has sent all names. */
  readonly pages: AsyncIterable<readonly ScanLine[]>
  close(): void
}

/** Begins the shard on a copy that has every acknowledged write, other than those of `excluded`. Throws NODES_AWAY. */
export async function beginOrder(
  scope: BucketScope,
  shard: Shard,
  request: OrderRequest & { readonly excluded: ReadonlyMap<string, unknown> },
): Promise<CopyOrder> {
  const { currentCopies, rechecks, isUp } = scope.context
  await rechecks.run([shard], request.storedPrefix)
  await currentCopies.latest()
  const before = currentCopies.record
  const nodes = shard.nodes.filter((node) => isUp(node) && !request.excluded.has(node.id))
  let [cause] = request.excluded.values()
  for (const node of await inOrderOfPreference(scope, nodes)) {
    try {
      // The check comes first. The copy then has all that it had to have when it fixes the latest version of the scan.
      const isCurrent = await currentCopies.suffice(shard, [node], before)
      if (isCurrent === false) throw noCurrentCopy(shard, currentCopies.of(shard))
      if (isCurrent === undefined) await requireFilled(scope, shard, node)
      return await openOrder(scope, node, request)
    } catch (error) {
      if (codeOf(error) === undefined) throw error
      cause ??= error
    }
  }
  const reason = cause === undefined ? 'No copy is reachable' : messageOf(cause)
  throw new ClusterError('NODES_AWAY', `Shard ${shard.id} of the bucket cannot be scanned. ${reason}`, {
    cause,
  })
}

/** For a shard without a record of current copies. A new disk is empty for a while before a replicator records that. */
async function requireFilled(scope: BucketScope, shard: Shard, node: ServerNode): Promise<void> {
  if (shard.nodes.length === 1) return
  const { context } = scope
  const { hasLostData } = await queryDataLoss(context, node, await readEpochRecord(context.tree, node))
  if (hasLostData)
    throw new ClusterError('NODES_AWAY', `Store ${node.id} is incomplete until it has been repaired`)
  await requireCaughtUp(scope, [node], [shard])
}

/** A copy can lose names without knowing, if both their needles and its index log are damaged. So the fullest one comes first. */
async function inOrderOfPreference(
  { context }: BucketScope,
  nodes: readonly ServerNode[],
): Promise<readonly ServerNode[]> {
  if (nodes.length < 2) return nodes
  const ranked = await Promise.all(
    nodes.map(async (node) => {
      const signal = AbortSignal.timeout(context.limits.statsAnswerMs)
      const stats = await context.nodes.getJson(node, '/-/stats', signal).catch(() => undefined)
      return {
        node,
        slow: Number(context.health.disks.isSlow(node)),
        blobs: figuresOf(stats, 0)?.blobs ?? -1,
        local: Number(context.nodes.isDirect(node)),
      }
    }),
  )
  return ranked
    .sort((one, other) => one.slow - other.slow || other.blobs - one.blobs || other.local - one.local)
    .map(({ node }) => node)
}

/** With `from`, the caller compares the copy of the result. Throws NODE_AWAY and NODE_REFUSED. */
export async function openOrder(
  { context }: BucketScope,
  node: ServerNode,
  { storedPrefix, signal }: OrderRequest,
  from?: CopyPosition,
): Promise<CopyOrder> {
  const untilMs = from?.untilMs ?? msOfVersion(await context.versions.next())
  const query = `prefix=${percentEncode(storedPrefix)}&until=${untilMs}${from ? `&after=${from.after}` : ''}`
  const body = await context.model.send(() =>
    context.nodes.getStream(node, `${scanOrderTarget}?${query}`, signal),
  )
  const damaged = (fault: string) =>
    new ClusterError('NODE_AWAY', `The order of store ${node.id} has ${fault}`, { nodeId: node.id })
  const parse = <Schema extends z.ZodType>(schema: Schema, line: string): z.output<Schema> => {
    const parsed = schema.safeParse(parseJson(line))
    if (!parsed.success) throw damaged('an invalid line')
    return parsed.data
  }
  const lines = linesIn(body, { lineBytesMax, linesAtOnce, damaged })
  const next = async () => {
    const { done, value } = await lines.next()
    if (done === true) throw damaged('no end')
    return value
  }
  async function* pages(first: string[]): AsyncGenerator<readonly ScanLine[], void, undefined> {
    for (let page = first; ; page = await next()) {
      const parsed = page.map((line) => parse(lineSchema, line))
      yield parsed.filter((line) => line !== 'end')
      if (parsed.at(-1) === 'end') return
    }
  }
  const close = () => void body.on('error', () => undefined).destroy()
  try {
    let first: string[] = []
    while (first.length === 0) first = await next()
    const head = parse(headSchema, first.shift() as string)
    return { node, on: { nodeId: node.id, ...head, after: from?.after ?? '0:0' }, pages: pages(first), close }
  } catch (error) {
    close()
    throw error
  }
}
