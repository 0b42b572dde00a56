// Copies one blob. The steps are in reading order: probe the replicas, request it from a source, forward the bytes, compare the ETags.
import type { ServerNode, Task, Shard } from '@backpack/cluster-model'
import {
  checksumOfEtag,
  type GetResult,
  type HeadResult,
  lostVersionOf,
  type NodeBlob,
  type PutNodeResult,
} from '@backpack/store-client'
import type { Readable } from 'node:stream'
import { ClusterError, codeOf, messageOf, msOfVersion, namespaceInPath } from '@backpack/protocol'
import type { CopyContext } from './copy-context.js'
import { PassingBody, readWhole } from './checked-body.js'
import { deleteBlob } from './delete-blob.js'
import { guardCopy } from './guard-copy.js'
import { isAsGood, probeReplicas, newestOf, versionIn } from './probe-replicas.js'
import { failedAtAll, type Miss, sourceFailure, targetFailure } from './node-failures.js'
import type { TaskPlace } from './place-task.js'
import { done, failed, type TaskResult } from './task-result.js'
import { queryTombstoneTime } from '../tombstone-time.js'

const clockAheadMsMax = 5_000
/** The copy waits until the record of current copies can be read. */
const treeCodes: ReadonlySet<unknown> = new Set([
  'TREE_AWAY',
  'TREE_CLOSED',
  'MODEL_INVALID',
  'VERSION_MISMATCH',
])

interface CopyRequest {
  readonly task: Task
  readonly shard: Shard
  readonly target: ServerNode
  readonly signal: AbortSignal
  /** What the target has, if it was probed. */
  readonly there: HeadResult | undefined
  /** Nothing older is copied. */
  readonly atLeast: string | undefined
  /** The checksum of the metadata that a copy of this version must have. */
  readonly metadataChecksum?: string | undefined
  readonly onRead: (() => void) | undefined
}

/**
 * After 'done' the target has the version of the task or something newer: a blob or a tombstone. The copy is as durable as the
 * target's store promises. Rejects with the signal's reason.
 */
export async function copyBlob(
  context: CopyContext,
  {
    task,
    place,
    isHint,
    onRead,
  }: Pick<CopyRequest, 'task' | 'onRead'> & { place: TaskPlace; isHint: boolean },
  signal: AbortSignal,
): Promise<TaskResult> {
  const { breakers, limits } = context
  const { path, version } = task
  const { target, shard } = place
  const sources = chooseSources(task, shard, (id) => breakers.has(id))
  const hopeless = sources.length > 0 && sources.every(({ id }) => breakers.has(id))
  const [source, ...others] = sources
  // The blob itself is requested from the first source, which saves one request.
  const probed =
    hopeless || !isHint ? {} : await probeReplicas(context, { path, version, target, source, others, signal })
  if ('result' in probed) return probed.result
  const { there, newest, metadataChecksum } = probed
  const wanted = newestOf([version, newest])
  const request = { task, shard, target, signal, there, onRead }
  let copied = await copyFromAny(context, sources, { ...request, atLeast: wanted, metadataChecksum })
  // If the newest version cannot be read anywhere, the one that the task names is better than none.
  if ('misses' in copied && (wanted !== version || metadataChecksum !== undefined)) {
    copied = await copyFromAny(context, sources, { ...request, atLeast: version })
  }
  if ('result' in copied) return copied.result
  const { misses } = copied
  const areSourcesEmpty = misses.length > 0 && misses.every(({ isEmpty }) => isEmpty)
  // The target has got the blob since a read missed it, and the source was wiped or restored after that.
  if (areSourcesEmpty && version === undefined && versionIn(there) !== undefined) return done('present')
  const isNowhere = areSourcesEmpty && there?.outcome === 'missing'
  if (isNowhere && (await isSettled(context, { target, version, signal }))) return done('gone')
  if (isHint && there === undefined && !misses.some(({ why }) => why === 'away')) {
    // The target knows of the loss, so repairs look for a copy from now on. A parked task would outlast the owner's decision.
    const lost = await context.nodes.head(target, path, signal).then(() => undefined, lostVersionOf)
    if (lost !== undefined && !isOlder(lost, wanted)) return done('gone', { version: lost })
  }
  return failedAtAll(limits, task.op, misses)
}

async function copyFromAny(
  context: CopyContext,
  sources: readonly ServerNode[],
  request: CopyRequest,
): Promise<{ result: TaskResult } | { misses: readonly Miss[] }> {
  const misses: Miss[] = []
  for (const source of sources) {
    const attempt = context.breakers.has(source.id)
      ? { miss: { why: 'away', reason: `${source.id} is away` } as const }
      : await copyFrom(context, source, request)
    if ('result' in attempt) return attempt
    misses.push(attempt.miss)
  }
  return { misses }
}

/** Tries one source. After a miss the caller tries the next one. */
async function copyFrom(
  context: CopyContext,
  source: ServerNode,
  request: CopyRequest,
): Promise<{ result: TaskResult } | { miss: Miss }> {
  const { task, target, signal, there, atLeast, metadataChecksum = '' } = request
  let got: GetResult
  try {
    got = await context.nodes.get(source, task.path, signal)
  } catch (error) {
    return sourceFailure(context, source, error, signal)
  }
  if (got.outcome === 'missing')
    return { miss: { why: 'absent', reason: `${source.id} answers 404`, isEmpty: true } }
  if (got.outcome === 'deleted') {
    const { version } = got
    if (version === undefined || isOlder(version, atLeast)) {
      return { miss: { why: 'absent', reason: `${source.id} has an older tombstone` } }
    }
    if (isAsGood(there, got)) return { result: done('present', { version: versionIn(there) }) }
    const doubt = got.ended === true ? await doubtExpiry(context, source, signal) : undefined
    if (doubt !== undefined) return doubt
    if (got.ended === true && there !== undefined && there.outcome !== 'found')
      return { result: done('gone') }
    return { result: await deleteBlob(context, { ...task, op: 'delete', version }, target, signal) }
  }
  const { blob, body } = got
  // The stream is always destroyed here, because until then it holds a connection.
  body.on('error', () => undefined)
  try {
    if (isOlder(blob.version, atLeast)) {
      return { miss: { why: 'absent', reason: `${source.id} has the older version ${blob.version}` } }
    }
    if (blob.version === atLeast && (blob.detailsChecksum ?? '') < metadataChecksum) {
      return { miss: { why: 'absent', reason: `${source.id} has lost the headers of ${blob.version}` } }
    }
    if (isAsGood(there, got)) return { result: done('present', { version: versionIn(there) }) }
    return await forward(context, { source, blob, body }, request)
  } finally {
    body.destroy()
  }
}

/** A source whose clock is ahead reports blobs as expired too early. Undefined if its report can be trusted. */
async function doubtExpiry(
  context: CopyContext,
  source: ServerNode,
  signal: AbortSignal,
): Promise<{ result: TaskResult } | { miss: Miss } | undefined> {
  try {
    const { clockMs, passedMs } = await queryTombstoneTime(context.nodes, source, signal)
    if (clockMs - Math.min(passedMs, Date.now()) <= clockAheadMsMax) return undefined
    return { miss: { why: 'away', reason: `${source.id} reports an expiry, but its clock may be ahead` } }
  } catch (error) {
    return sourceFailure(context, source, error, signal)
  }
}

async function forward(
  context: CopyContext,
  { source, blob, body }: { source: ServerNode; blob: NodeBlob; body: Readable },
  { task, shard, target, signal, onRead }: CopyRequest,
): Promise<{ result: TaskResult } | { miss: Miss }> {
  const { sizeBytes, contentType, version, headers, expiresAtMs } = blob
  const again = async () => {
    const got = await context.nodes.get(source, task.path, signal)
    if (got.outcome === 'found' && got.blob.etag === blob.etag) return got.body
    if (got.outcome === 'found') got.body.destroy()
    throw new ClusterError('COPY_DAMAGED', `${source.id} has another version by now`)
  }
  const passing = new PassingBody({ body, blob, again, bandwidth: context.bandwidth, signal, onRead })
  let whole: Buffer | undefined
  let put: PutNodeResult
  try {
    if (sizeBytes <= context.limits.memoryBodyBytesMax) whole = await readWhole(body, blob)
  } catch (error) {
    return sourceFailure(context, source, error, signal)
  }
  if (whole !== undefined) {
    await context.bandwidth.take(sizeBytes, signal)
    onRead?.()
  }
  try {
    const sinceMs = performance.now()
    const recheck = () => guardCopy(context.model, { shard, source, target, version })
    const fence =
      namespaceInPath(task.path) !== undefined && (await recheck()) ? { sinceMs, recheck } : undefined
    const checksum = checksumOfEtag(blob.etag)
    const metadata = blob.detailsChecksum === undefined ? undefined : { headers, expiresAtMs }
    // The MAC then trails the body, which would otherwise be read twice.
    const isArriving = whole === undefined && context.needsMac(target)
    const options = { sizeBytes, contentType, version, checksum, isArriving, metadata, fence, signal }
    put = await context.nodes.put(target, task.path, whole ?? (() => passing.open()), options)
  } catch (error) {
    if (passing.failure !== undefined) return sourceFailure(context, source, passing.failure.error, signal)
    signal.throwIfAborted()
    if (treeCodes.has(codeOf(error))) return { result: failed(messageOf(error), Number.POSITIVE_INFINITY) }
    return { result: await targetFailure(context, target, error) }
  }
  context.breakers.noteSuccess(source.id, 'read')
  context.breakers.noteSuccess(target.id, 'write')
  if (put.outcome === 'older') return { result: done('present', { version: put.version }) }
  if (put.etag !== blob.etag) {
    const reason = `The copy at ${target.id} has the ETag ${put.etag} instead of ${blob.etag} as at ${source.id}`
    context.log.error({ path: task.path, source: source.id, target: target.id }, reason)
    return { result: { outcome: 'refused', reason } }
  }
  return {
    result: put.created ? done('copied', { bytes: sizeBytes, version }) : done('present', { version }),
  }
}

/** Versions are hex digits of equal length, so they compare as text. */
function isOlder(version: string, wanted: string | undefined): boolean {
  return wanted !== undefined && version < wanted
}

/**
 * Chooses which nodes to request a blob from, and in which order. Pure. The nodes of the shard, those that the task names first.
 * Unreachable nodes come last. The target is never among them, and neither is a node of another shard, whatever the task names.
 */
export function chooseSources(
  { from, to }: Pick<Task, 'from' | 'to'>,
  { nodes }: Pick<Shard, 'nodes'>,
  isUnreachable: (nodeId: string) => boolean,
): ServerNode[] {
  const named = from.flatMap((id) => nodes.find((node) => node.id === id) ?? [])
  const sources = [...new Set([...named, ...nodes])].filter(({ id }) => id !== to)
  return [...sources.filter(({ id }) => !isUnreachable(id)), ...sources.filter(({ id }) => isUnreachable(id))]
}

/**
 * Recognises a task that outlived its photo. All nodes knew the photo and its deletion, and have dropped the tombstone since. Such a
 * task reappears when a queue server returns after being unreachable for weeks. Call this when no node has anything under the name.
 * Rejects with the signal's reason.
 */
async function isSettled(
  { nodes }: CopyContext,
  { target, version, signal }: { target: ServerNode; version: string | undefined; signal: AbortSignal },
): Promise<boolean> {
  if (version === undefined) return false
  try {
    const { safeBeforeMs } = await queryTombstoneTime(nodes, target, signal)
    return msOfVersion(version) < safeBeforeMs
  } catch (error) {
    signal.throwIfAborted()
    if (codeOf(error) === undefined) throw error
    return false
  }
}
