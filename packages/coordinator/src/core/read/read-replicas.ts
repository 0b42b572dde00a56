// The loop that reads from the replicas of a shard, and the reads that use it. An attempt only sends the request and classifies the
// response: the rules for order, node health, tombstones, read repair and errors are in readReplicas().
import type { ServerNode, Shard } from '@backpack/cluster-model'
import {
  type BlobAddress,
  checkName,
  ClusterError,
  codeOf,
  detailOf,
  namespaceInName,
  pathOfName,
} from '@backpack/protocol'
import {
  blobOf,
  drain,
  errorResponseOf,
  foundIfLost,
  isOutrun,
  type NodeBlob,
  type ReadEnd,
  type StoreRequests,
  wholeBodyBytesMax,
} from '@backpack/store-client'
import type { Readable } from 'node:stream'
import type { CoreContext } from '../core-context.js'
import { isStillReachable, type NodeHealth } from '../nodes/node-health.js'
import { moveLast, orderNodes } from '../nodes/node-order.js'

export type ReadContext = Pick<
  CoreContext,
  | 'watch'
  | 'model'
  | 'currentCopies'
  | 'nodes'
  | 'reads'
  | 'health'
  | 'isUp'
  | 'rechecks'
  | 'leases'
  | 'readRepair'
  | 'log'
>

export interface ShardBlob {
  readonly shard: Shard
  readonly name: string
}

export interface WantedNeedle extends ShardBlob {
  /** A node that has an older needle is skipped. Without it, so is one that has a tombstone. */
  readonly versionMin?: string | undefined
  readonly range?: { readonly start: number; readonly end: number } | undefined
  /** A node that has another ETag is skipped. */
  readonly etag?: string | undefined
  /** See StoreRequest. */
  readonly isAbandoned?: (() => boolean) | undefined
}

export interface OpenBlob {
  readonly blob: NodeBlob
  /** Ends with an error if the node fails in the middle. Read it to its end, or destroy it. */
  readonly body: Readable
}

/** Forwards the response of one node to a client. `stores` sends the request. */
export type ForwardAttempt = (node: ServerNode, stores: StoreRequests) => Promise<ReadEnd>

/** 'found' and 'deleted' are for attempts that return the blob instead of forwarding it. */
type AttemptResult = ReadEnd | { readonly outcome: 'found' | 'deleted' }
type Failure = Extract<ReadEnd, { outcome: 'failed' }>

const missing = { outcome: 'missing' } as const

/**
 * Tries one node after the other, and returns the first result that is neither 'missing' nor a failure. So a tombstone is final: a
 * node that still has the blob missed the delete. Nodes that lacked the blob or had a damaged copy get a read repair.
 * Throws NODES_AWAY if no node has the blob, but some have failed or the shard waits for a disk. `details.damaged` is true if all that failed
 * have a damaged copy. An error of `attempt` counts as a failure of the node if it has a code, and is thrown otherwise.
 */
export async function readReplicas<Result extends AttemptResult>(
  context: ReadContext,
  { shard, name }: ShardBlob,
  attempt: (node: ServerNode, stores: StoreRequests) => Promise<Result>,
  order: readonly ServerNode[] = readOrder(context, { shard, name }),
): Promise<Exclude<Result, Failure> | typeof missing> {
  const lacking: ServerNode[] = []
  let failures: Failure[] | undefined
  let damagedVersion = ''
  const left = [...order]
  for (const node of left) {
    const wasUp = context.isUp(node)
    let result: AttemptResult
    try {
      if (damagedVersion !== '' && (await versionAt(context, node, name)) < damagedVersion) continue
      result = await attempt(node, context.reads)
      noteHealth(context.health, node, result)
    } catch (error) {
      context.health.noteError(node.id, error)
      result = failureOf(error)
    }
    if (result.outcome === 'missing') {
      lacking.push(node)
    } else if (
      result.outcome === 'failed' &&
      isOutrun(result.cause) &&
      left.length === order.length &&
      order.length > 1
    ) {
      // It gets its time if no other node has the blob.
      left.push(node)
    } else if (result.outcome === 'failed') {
      if (result.damaged === true) lacking.push(node)
      // An older version must not take the place of a damaged one. In a bucket, the lookup has seen to that.
      if (result.status === 500 && node !== left.at(-1) && namespaceInName(name) === undefined)
        damagedVersion = await versionAt(context, node, name).catch(() => damagedVersion)
      failures = [...(failures ?? []), result]
      const fields = { err: result.cause, status: result.status, node: node.id, shard: shard.id }
      if (wasUp) context.log.warn(fields, 'a read failed on a store')
    } else {
      if (lacking.length > 0 && (result.outcome === 'found' || result.outcome === 'sent'))
        context.readRepair.note({ shardId: shard.id, name, lacking, from: node })
      return result as Exclude<Result, Failure>
    }
  }
  if (failures !== undefined) throw unavailable(shard, failures)
  if (namespaceInName(name) === undefined) context.currentCopies.requireNotAwaitingOwner(shard)
  return missing
}

/** Empty if the node has none. Throws the errors of the node. */
async function versionAt({ nodes }: ReadContext, node: ServerNode, name: string): Promise<string> {
  const result = await nodes.head(node, pathOfName(name)).catch(foundIfLost)
  if (result.outcome === 'missing') return ''
  return result.outcome === 'found' ? result.blob.version : (result.version ?? '')
}

/** The order that all coordinators share, but with slow disks last. */
export function readOrder(
  { isUp, health }: Pick<ReadContext, 'isUp' | 'health'>,
  { shard: { nodes }, name }: ShardBlob,
): readonly ServerNode[] {
  return moveLast(orderNodes(nodes, name, isUp), (node) => !isUp(node) || health.disks.isAvoided(node, nodes))
}

/** A 500 concerns only one blob, so the node still counts as up. */
function noteHealth(health: NodeHealth, node: ServerNode, result: AttemptResult): void {
  if (result.outcome === 'gone' || (result.outcome === 'failed' && isStillReachable(result.cause))) return
  const silent = result.outcome === 'failed' && (result.status === undefined || result.status === 503)
  if (silent || (result.outcome === 'sent' && !result.whole)) health.noteFailure(node.id)
  else health.noteSuccess(node.id)
}

function failureOf(cause: unknown): Failure {
  if (codeOf(cause) === undefined) throw cause
  const status = detailOf(cause, 'status') as number | undefined
  return { outcome: 'failed', status, cause, damaged: detailOf(cause, 'code') === 'BLOB_DAMAGED' }
}

function unavailable({ id, nodes }: Shard, failures: readonly Failure[]): ClusterError {
  const damaged = failures.every((failure) => failure.damaged === true)
  const where = `${failures.length} of ${nodes.length} stores of shard ${id}`
  const reason = damaged
    ? `The photo is damaged on ${where}, and no other store has it`
    : `${where} do not answer`
  return new ClusterError('NODES_AWAY', reason, { cause: failures.at(-1)?.cause, damaged })
}

/** See CoreShard.open(). */
export async function handleGet(context: ReadContext, address: BlobAddress): Promise<OpenBlob | undefined> {
  const blob = resolveAddress(context, address)
  const result =
    blob && (await readReplicas(context, blob, (node) => context.nodes.get(node, pathOfName(blob.name))))
  return result?.outcome === 'found' ? result : undefined
}

/** See CoreShard.head(). */
export async function handleHead(context: ReadContext, address: BlobAddress): Promise<NodeBlob | undefined> {
  const blob = resolveAddress(context, address)
  const result =
    blob && (await readReplicas(context, blob, (node) => context.nodes.head(node, pathOfName(blob.name))))
  return result?.outcome === 'found' ? result.blob : undefined
}

function resolveAddress(context: ReadContext, { shardId, name }: BlobAddress): ShardBlob | undefined {
  checkName(name)
  const shard = shardToRead(context, shardId)
  return shard && { shard, name }
}

/**
 * Reads by the stored name. The size of the blob is that of the body. Undefined if the shard does not have it, or not any more.
 * Throws like readReplicas().
 */
export async function readNeedle(
  context: ReadContext,
  wanted: WantedNeedle,
  order?: readonly ServerNode[],
): Promise<OpenBlob | undefined> {
  const result = await readReplicas(
    context,
    wanted,
    async (node, stores) => {
      const read = await context.model.send(() => readNeedleAt(stores, node, wanted))
      const { shard, name, versionMin } = wanted
      const isNews = read.outcome === 'found' && read.blob.version > (versionMin ?? read.blob.version)
      // The lookup has not established this version, and readers with leases go to the first node, which may still lack it.
      if (isNews && node !== orderNodes(shard.nodes, name, () => true)[0]) await context.leases.expiryAt(node)
      return read
    },
    order,
  )
  return result.outcome === 'found' ? result : undefined
}

async function readNeedleAt(
  stores: StoreRequests,
  node: ServerNode,
  { name, versionMin = '', range, etag, isAbandoned }: WantedNeedle,
): Promise<(OpenBlob & { readonly outcome: 'found' }) | { readonly outcome: 'deleted' } | typeof missing> {
  const headers: Record<string, string> = {}
  if (range !== undefined) headers['Range'] = `bytes=${range.start}-${range.end}`
  if (etag !== undefined) headers['If-Match'] = etag
  const path = pathOfName(name)
  const isPlain = range === undefined ? etag === undefined : range.end - range.start < wholeBodyBytesMax
  const mayRepeat = isPlain ? 'freely' : undefined
  const response = await stores.request(node, { method: 'GET', path, headers, mayRepeat, isAbandoned })
  const { status, body } = response
  if (status === 404 || status === 410 || status === 412) {
    await drain(response)
    return status === 410 && versionMin !== '' && String(response.headers['x-backpack-version']) >= versionMin
      ? { outcome: 'deleted' }
      : missing
  }
  if (status !== (range === undefined ? 200 : 206)) throw await errorResponseOf(node, response)
  let isWanted = false
  try {
    const blob = blobOf(node, response)
    isWanted = blob.version >= versionMin
    return isWanted ? { outcome: 'found', blob, body } : missing
  } finally {
    if (!isWanted) body.destroy()
  }
}

/** Undefined if there is no such shard. Throws MODEL_MISSING if there are no shards at all: perhaps they could not be read. */
export function shardToRead({ watch }: Pick<CoreContext, 'watch'>, shardId: string): Shard | undefined {
  const { shards } = watch.snapshot
  if (shards.size === 0)
    throw new ClusterError('MODEL_MISSING', 'The cluster has no shards, or they cannot be read')
  return shards.get(shardId)
}
