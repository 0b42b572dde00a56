// Writes a blob to the replicas of a shard, with the same version on all of them. writeReplicas() chooses the version and the nodes,
// sendToNodes() sends it concurrently, and secureCopies() queues the copies that are still missing.
//
// A write may be acknowledged only when each node has it, has something newer, or has a task for it. With nodes A, B and C:
//
//   v4   A stores it, B rejects it because it has v9, and C does not respond
//   v10  is sent instead, because v9 may have been acknowledged before this write began. A and B store it
//   C    gets a task to copy v10 from A or B, and the write is acknowledged
//
// A conditional write never raises its version like this, because its condition was checked without v9. It fails instead.
import type { ServerNode, Shard, Task } from '@backpack/cluster-model'
import {
  blamesRequest,
  type BlobMetadata,
  ClusterError,
  codeOf,
  detailOf,
  namespaceInName,
} from '@backpack/protocol'
import { type ResendableBody } from '@backpack/store-client'
import { ProgressDeadline } from '@backpack/system'
import type { WritePlan } from '../consistency/conditional-write.js'
import { isOutdated } from '../consistency/model-version.js'
import type { UnconditionalWrite } from '../consistency/unconditional-write.js'
import { writeConflict } from '../consistency/write-conflict.js'
import type { Assumptions, WriteDeadline } from '../consistency/write-deadline.js'
import type { CoreContext } from '../core-context.js'
import { queryNode } from '../nodes/node-health.js'
import { orderNodes } from '../nodes/node-order.js'
import { nodesToAwait, requireCurrentNode } from '../consistency/write-targets.js'

export type WriteContext = Pick<
  CoreContext,
  | 'versions'
  | 'model'
  | 'tree'
  | 'currentCopies'
  | 'rechecks'
  | 'nodes'
  | 'health'
  | 'isUp'
  | 'stragglers'
  | 'writes'
  | 'nodeStats'
  | 'queue'
  | 'uploads'
  | 'limits'
  | 'log'
>

interface UploadOptions {
  readonly shard: Shard
  readonly blob: UploadedBlob
  /** How many nodes get it at once. Undefined: all that are up. */
  readonly copies: number | undefined
  /** The write gets a higher version: that of what it replaces, or of an earlier attempt. */
  readonly newerThan?: string | undefined
  /** Only for a fetched copy. It is never raised, so a node that has something newer keeps that. */
  readonly fixedVersion?: string | undefined
  /** Only for a conditional write. */
  readonly plan?: WritePlan | undefined
  /** Only for an unconditional write of an object in a bucket. */
  readonly review?: UnconditionalWrite | undefined
  /** See WriteFence. A fetched copy has none, because its lookup was before the download. */
  readonly sinceMs?: number | undefined
  /** See UploadRequest. */
  readonly recheck?: ((shardId: string, version: string) => Promise<void>) | undefined
}

export interface StoredBlob {
  readonly version: string
  readonly etag: string
  /** At least one. They have this version, or one that came later. */
  readonly nodes: readonly ServerNode[]
  /** Every version that a node may have of this upload. */
  readonly versions: readonly string[]
  readonly assumed: Assumptions
}

/** Filled in when the whole blob has arrived. Until then no node can have all of it. */
export interface Arrival {
  checksum?: string
  metadata?: BlobMetadata | undefined
  /** Whether the blob's metadata has placeholders, which `metadata` replaces. */
  readonly hasPlaceholders: boolean
  /** On the clock of performance.now(). */
  wholeAtMs: number | undefined
  /** Whether a node has failed before that. */
  wasInterrupted?: boolean
}

export interface UploadedBlob {
  readonly name: string
  /** The blob's target on its nodes. */
  readonly path: string
  readonly sizeBytes: number
  readonly body: ResendableBody
  readonly contentType: string | undefined
  readonly metadata: BlobMetadata | undefined
  /** CRC-32 of the body, eight hex digits. */
  readonly checksum: string
  /** For a blob that is sent while it arrives. */
  readonly arrival?: Arrival | undefined
  readonly deadline: WriteDeadline
}

type NodeOutcome = { readonly node: ServerNode } & (
  | { readonly outcome: 'stored'; readonly created: boolean }
  /** The node has something newer: `version`, if it reports which. With `isElsewhere`, only another shard has that, or may have. */
  | { readonly outcome: 'older'; readonly version: string | undefined; readonly isElsewhere?: true }
  /** `mayHaveIt`: the node may have the blob nevertheless, or get it later. */
  | { readonly outcome: 'failed'; readonly error: unknown; readonly mayHaveIt: boolean }
)

interface SendOptions {
  readonly blob: UploadedBlob
  readonly version: string
  readonly assumed: Assumptions
  /** Once the first node has the blob, the others time out at twice its time plus this. Default: only when they stop responding. */
  readonly furtherMs?: number | undefined
  /** These do not time out. */
  readonly awaited?: readonly ServerNode[]
}

interface SecureOptions {
  readonly shard: Shard
  readonly blob: UploadedBlob
  readonly stored: StoredBlob
  /** Those of its nodes that are still in the shard. */
  readonly made: readonly ServerNode[]
  /** How many copies were requested, including the first. */
  readonly copies: number | undefined
}

/** An upper estimate of what a needle and its index record take, besides the blob and the name in each. */
const needleBytesMax = 256
/** How often an upload is sent. If a node has something newer, the next try has a version above that. */
const triesMax = 4
/** The body came too slowly: the client is to blame. */
const tooSlowStatus = 408

/**
 * Resolves when one node has the blob, and the others have it too, or have failed, or are late. Throws NO_NODE_TOOK_IT
 * (details.versions: what a node that did not respond may still take), or NODE_REFUSED if a node blames the request.
 */
export async function writeReplicas(context: WriteContext, options: UploadOptions): Promise<StoredBlob> {
  const versions: string[] = []
  const { shard, plan, review, fixedVersion, recheck } = options
  await requireCurrentNode(context, shard, options.blob.name, plan)
  let { newerThan, sinceMs } = options
  for (let tries = 1; ; tries++) {
    const version = fixedVersion ?? plan?.version ?? (await context.versions.next(newerThan))
    const assumed = {
      expected: plan?.expected,
      sinceMs,
      recheck: recheck && (() => recheck(shard.id, version)),
    }
    const outcomes = await sendVersion(context, options, version, assumed)
    if (outcomes.some((each) => each.outcome === 'stored' || (each.outcome === 'failed' && each.mayHaveIt)))
      versions.push(version)
    const newer = outcomes
      .flatMap((each) => (each.outcome === 'older' ? [each.version ?? version] : []))
      .sort()
      .at(-1)
    if (newer !== undefined && plan !== undefined) throw writeConflict({ mayBeStored: versions.length > 0 })
    const stored = outcomes.filter((each) => each.outcome === 'stored')
    const holders = stored.map(({ node }) => node)
    // A node that has something newer even now was given it since the last try.
    const nodes = outcomes.flatMap(({ node, outcome }) => (outcome === 'failed' ? [] : [node]))
    const isOutranked = fixedVersion !== undefined && newer !== undefined
    const isFenced = outcomes.some(isFencedOut)
    if (isOutranked && isFenced && newer === version) throw writeConflict({ mayBeStored: true })
    const toExceed =
      review === undefined || stored.length === 0 || isFenced
        ? newer
        : await review.versionToExceed({ shard, version, holders, nodes, newer })
    if (toExceed !== undefined && !isOutranked && tries < triesMax) {
      newerThan = toExceed
      // Without a shard no recheck can succeed. But a version that is chosen after a fence exceeds the write that has set it.
      if (isFenced) sinceMs = performance.now()
      continue
    }
    if (stored.length === 0 && !isOutranked) throw failureOf(outcomes, { shard, versions })
    if (toExceed !== undefined && review !== undefined) throw writeConflict({ mayBeStored: true })
    if (stored.some(({ created }) => created)) noteStored(context, options)
    return { version, etag: etagOf(options.blob, version), nodes, versions, assumed }
  }
}

function isFencedOut(each: NodeOutcome): boolean {
  return each.outcome === 'older' && each.isElsewhere === true
}

/** Ends when a node has something newer, because then all nodes get another version, or when the request is to blame. */
async function sendVersion(
  context: WriteContext,
  { shard, blob, copies, plan }: UploadOptions,
  version: string,
  assumed: Assumptions,
): Promise<NodeOutcome[]> {
  await blob.deadline.checkUnsent(plan)
  const { isUp, health, stragglers, limits } = context
  const ordered = orderNodes(shard.nodes, blob.name, isUp)
  const isRecorded = namespaceInName(blob.name) !== undefined
  const awaited = isRecorded ? nodesToAwait(context, shard) : []
  // A straggler that has become current again would be outdated by the next upload that leaves it out.
  const mayTry = (node: ServerNode) =>
    (isRecorded && context.currentCopies.isRequired(shard, node)) || stragglers.mayTry(node.id)
  const ready = ordered.filter(
    (node) =>
      awaited.includes(node) || (isUp(node) && !health.disks.isAvoided(node, ordered) && mayTry(node)),
  )
  const waiting = [...ready, ...ordered.filter((node) => !ready.includes(node))]
  const furtherMs = copies === undefined ? limits.furtherCopiesMs : undefined
  const options = { blob, version, assumed, furtherMs, awaited }
  const outcomes: NodeOutcome[] = []
  const wanted = copies ?? 1
  let atOnce = copies ?? Math.max(1, ready.length)
  while (atOnce > 0 && waiting.length > 0) {
    outcomes.push(...(await sendToNodes(context, waiting.splice(0, atOnce), options)))
    const stored = outcomes.filter(({ outcome }) => outcome === 'stored').length
    if (
      outcomes.some(({ outcome }) => outcome === 'older') ||
      (stored === 0 && blameIn(outcomes) !== undefined)
    )
      break
    atOnce = wanted - stored
  }
  return outcomes
}

function errorsIn(outcomes: readonly NodeOutcome[]): unknown[] {
  return outcomes.flatMap((each) => (each.outcome === 'failed' ? [each.error] : []))
}

/** The error of a node that refuses what others would refuse, too. */
function blameIn(outcomes: readonly NodeOutcome[]): unknown {
  return errorsIn(outcomes).find(blamesRequest)
}

function failureOf(
  outcomes: readonly NodeOutcome[],
  { shard, versions }: { shard: Shard; versions: readonly string[] },
): unknown {
  const blame = blameIn(outcomes)
  if (blame !== undefined) return blame
  const errors = errorsIn(outcomes)
  const diskFull = errors.length > 0 && errors.every(isRefusalOfFullDisk)
  const message = `No store took the upload${diskFull ? ': their disks are full' : ''}`
  return new ClusterError('NO_NODE_TOOK_IT', message, {
    ...(diskFull && { diskFull }),
    cause: errors.at(-1),
    shard: shard.id,
    versions,
  })
}

export function isRefusalOfFullDisk(error: unknown): boolean {
  return codeOf(error) === 'NODE_REFUSED' && detailOf(error, 'code') === 'DISK_FULL'
}

/** All nodes get it. If the others looked emptier until then, uploads could exceed a limit. */
function noteStored({ nodeStats }: WriteContext, { shard, blob }: UploadOptions): void {
  const { sizeBytes, path } = blob
  for (const { id } of shard.nodes) nodeStats.noteStored(id, sizeBytes + needleBytesMax + 2 * path.length)
}

/** It is the same on every node. */
function etagOf({ checksum, arrival }: UploadedBlob, version: string): string {
  return `"${version}-${arrival?.checksum ?? checksum}"`
}

/** Resolves when all nodes have responded, failed or timed out. Throws only errors without a code. */
async function sendToNodes(
  context: WriteContext,
  nodes: readonly ServerNode[],
  { blob, version, assumed: given, furtherMs, awaited }: SendOptions,
): Promise<NodeOutcome[]> {
  const startedAtMs = performance.now()
  const lateNodes = furtherMs === undefined || nodes.length === 1 ? undefined : new AbortController()
  // A late node is recorded as outdated, so a pause of this process must not count as its time.
  let deadline: ProgressDeadline | undefined
  // Nor is a node late while a write that it has rejected is checked and sent again.
  let isRechecked = false
  const { expected, sinceMs, recheck } = given
  const noteRecheck = () => {
    isRechecked = sinceMs !== undefined
    if (isRechecked) deadline?.stop()
    return (recheck as () => Promise<unknown>)()
  }
  const assumed = { expected, sinceMs, recheck: recheck && noteRecheck }
  const outcomes = await Promise.all(
    nodes.map(async (node) => {
      const signal = awaited?.includes(node) === true ? undefined : lateNodes?.signal
      const outcome = await sendTo(context, node, { blob, version, assumed, signal })
      if (lateNodes !== undefined && outcome.outcome !== 'failed' && !isRechecked) {
        context.stragglers.noteInTime(node.id)
        deadline ??= new ProgressDeadline(
          performance.now() - Math.max(startedAtMs, blob.arrival?.wholeAtMs ?? 0) + (furtherMs ?? 0),
          () => lateNodes.abort(stragglerError()),
        )
      }
      return outcome
    }),
  )
  deadline?.stop()
  for (const outcome of outcomes) {
    if (outcome.outcome !== 'failed') continue
    if (codeOf(outcome.error) === undefined) throw outcome.error
    if (lateNodes?.signal.aborted === true && outcome.error === lateNodes.signal.reason)
      context.stragglers.noteSlow(outcome.node.id)
  }
  return outcomes
}

/** With this code the node counts as down until it responds to the next probe. */
function stragglerError(): ClusterError {
  return new ClusterError('NODE_AWAY', 'The store took much longer than another one')
}

/** Also records how fast and reliable the node is, for the choice of a shard. */
async function sendTo(
  { model, nodes, health, writes, log }: WriteContext,
  node: ServerNode,
  { blob, version, assumed, signal }: SendOptions & { signal: AbortSignal | undefined },
): Promise<NodeOutcome> {
  const { path, body, sizeBytes, contentType, checksum, metadata, arrival } = blob
  const options = {
    sizeBytes,
    contentType,
    checksum,
    metadata,
    finalMetadata: arrival?.hasPlaceholders === true ? () => arrival.metadata : undefined,
    version,
    signal,
    isArriving: arrival !== undefined,
    fence: blob.deadline.fenceWith(assumed),
  }
  const mayRepeat = () => {
    // The node has responded. It is not late because this coordinator had to read the configuration, which can take seconds.
    options.signal = undefined
    return blob.deadline.isAuthorized()
  }
  const startedAtMs = performance.now()
  let error: unknown
  try {
    const result = await queryNode(health, node, () =>
      model.send(() => nodes.put(node, path, body, options), mayRepeat),
    )
    if (result.outcome === 'older') return { node, outcome: 'older', version: result.version }
    if (result.created) {
      const nowMs = performance.now()
      // Of a body that was still arriving, only the time after its end counts as the node's.
      const fromMs = Math.max(startedAtMs, arrival?.wholeAtMs ?? 0)
      writes.noteStored(node.id, { sizeBytes, tookMs: nowMs - fromMs, nowMs })
    }
    if (result.etag === etagOf(blob, version)) return { node, outcome: 'stored', created: result.created }
    error = new ClusterError('NODE_REFUSED', `The copy has the ETag ${result.etag}`, { nodeId: node.id })
  } catch (thrown) {
    const toExceed = detailOf(thrown, 'toExceed') as string | undefined
    if (toExceed !== undefined) return { node, outcome: 'older', version: toExceed, isElsewhere: true }
    error = thrown
    if (isFaultOfNode(error)) writes.noteFailed(node.id, performance.now())
  }
  if (arrival !== undefined && arrival.wholeAtMs === undefined) arrival.wasInterrupted = true
  // A client disconnect says nothing about the node.
  if (codeOf(error) !== 'LENGTH_MISMATCH')
    log.warn({ err: error, node: node.id }, 'an upload failed on a store')
  return { node, outcome: 'failed', error, mayHaveIt: !isOutdated(error) }
}

/**
 * A request that no node would take, or a body that cannot be read, says nothing about the node.
 */
function isFaultOfNode(error: unknown): boolean {
  if (codeOf(error) !== 'NODE_REFUSED') return codeOf(error) === 'NODE_AWAY'
  return !blamesRequest(error) && detailOf(error, 'status') !== tooSlowStatus
}

/**
 * Queues a task for each node that lacks the blob. Without a queue it makes these copies itself, because otherwise nobody would
 * know that they are missing. Returns the nodes that have a copy now.
 * Throws COPIES_MISSING if these are fewer than were requested; the rest is still
 * queued. Throws QUEUE_AWAY if no queue server took the tasks and a node could not be reached. details.copies says how many
 * copies there are, and details.versions which ones.
 */
export async function secureCopies(
  context: WriteContext,
  { shard, blob, stored, made, copies }: SecureOptions,
): Promise<readonly ServerNode[]> {
  const { version, versions, assumed } = stored
  const from = made.map(({ id }) => id)
  const lacking = shard.nodes.filter(({ id }) => !from.includes(id))
  if (lacking.length > 0) {
    const tasks = lacking.map(({ id }): Task => {
      return { op: 'copy', shard: shard.id, path: blob.path, version, from, to: id }
    })
    if (await context.queue.pushMissed(tasks)) {
      context.uploads.queuedCopies += tasks.length
    } else {
      const outcomes = await sendToNodes(context, lacking, { blob, version, assumed })
      if (
        outcomes.some((each) =>
          assumed.expected === undefined ? isFencedOut(each) : each.outcome === 'older',
        )
      )
        throw writeConflict({ mayBeStored: true })
      made = [...made, ...outcomes.flatMap(({ node, outcome }) => (outcome === 'failed' ? [] : [node]))]
      if (made.length < shard.nodes.length) {
        const message = `No queue server takes tasks and not every store can be reached: ${made.length} copies were made`
        throw new ClusterError('QUEUE_AWAY', message, { copies: made.length, versions })
      }
    }
  }
  context.uploads.directCopies += made.length - 1
  if (copies !== undefined && made.length < copies) {
    const message = `${copies} copies were asked for, ${made.length} could be made`
    throw new ClusterError('COPIES_MISSING', message, { copies: made.length, shard: shard.id, version })
  }
  return made
}

/** A server that was replaced has left its id to another machine. */
export function isInShard(shard: Shard | undefined, { id, url }: ServerNode): boolean {
  return shard?.nodes.some((node) => node.id === id && node.url === url) === true
}
