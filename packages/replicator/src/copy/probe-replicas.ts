// Probes the nodes for their version of a blob, before it is copied. Only headers are read.
import { within } from '@backpack/system'
import type { ServerNode } from '@backpack/cluster-model'
import { codeOf, detailOf } from '@backpack/protocol'
import type { HeadResult } from '@backpack/store-client'
import type { CopyContext } from './copy-context.js'
import { sourceFailure, targetFailure } from './node-failures.js'
import { done, type TaskResult } from './task-result.js'

export interface ProbedReplicas {
  /** What the target has. Undefined if it does not report that. */
  readonly there?: HeadResult | undefined
  /** The newest version of a blob or tombstone at the other nodes. */
  readonly newest?: string | undefined
  /** The checksum of its metadata, if a node has any. Another node may have lost the metadata. */
  readonly metadataChecksum?: string | undefined
}

export interface ProbeRequest {
  readonly path: string
  /** The version that the task names. */
  readonly version: string | undefined
  readonly target: ServerNode
  /** The node from which the blob will be requested. */
  readonly source?: ServerNode | undefined
  /** Further nodes to probe. Unreachable or slow ones are skipped. */
  readonly others: readonly ServerNode[]
  readonly signal: AbortSignal
}

/** Probes all nodes concurrently. Returns a result instead if no copy is needed or the target fails. */
export async function probeReplicas(
  context: CopyContext,
  { path, version, target, source, others, signal }: ProbeRequest,
): Promise<ProbedReplicas | { readonly result: TaskResult }> {
  const { breakers, limits } = context
  const probe = (node: ServerNode) =>
    // One slow node must not delay all copies of its shard.
    breakers.has(node.id) ? undefined : within(limits.compareMs, headAt(context, node, path, signal))
  const [atTarget, ...heads] = await Promise.all([
    probeTarget(context, target, path, signal),
    ...others.map(probe),
  ])
  if ('result' in atTarget) return atTarget
  const { there } = atTarget
  const { newest, metadataChecksum } = newestAmong(heads)
  const probed = { there, newest, metadataChecksum }
  const wanted = newestOf([version, newest])
  // Without a version in the task, only its source can tell whether the target is up to date.
  if (version === undefined || wanted === undefined) return probed
  if (
    !hasCopy(there, { version: wanted, metadataChecksum: wanted === newest ? metadataChecksum : undefined })
  )
    return probed
  // An old copy may lack the metadata of its version.
  const isBare = there?.outcome === 'found' && there.blob.detailsChecksum === undefined
  const atSource = isBare && source !== undefined ? await probe(source) : undefined
  if (atSource === undefined || isAsGood(there, atSource))
    return { result: done('present', { version: versionIn(there) }) }
  return { there, ...newestAmong([...heads, atSource]) }
}

/** Whether the target needs nothing from another node. Among equal versions a tombstone wins, then the one with metadata. */
export function isAsGood(there: HeadResult | undefined, other: HeadResult): boolean {
  const version = versionIn(other)
  if (version === undefined) return true
  if (other.outcome === 'found')
    return hasCopy(there, { version, metadataChecksum: other.blob.detailsChecksum })
  const present = versionIn(there)
  return present !== undefined && (present > version || (present === version && there?.outcome === 'deleted'))
}

function hasCopy(
  there: HeadResult | undefined,
  {
    version,
    metadataChecksum = '',
  }: { readonly version: string; readonly metadataChecksum: string | undefined },
): boolean {
  const present = versionIn(there)
  if (present !== version) return present !== undefined && present > version
  return there?.outcome !== 'found' || (there.blob.detailsChecksum ?? '') >= metadataChecksum
}

function newestAmong(
  heads: readonly (HeadResult | undefined)[],
): Pick<ProbedReplicas, 'newest' | 'metadataChecksum'> {
  const newest = newestOf(heads.map(versionIn))
  const metadataChecksum = heads.map((head) =>
    head?.outcome === 'found' && head.blob.version === newest ? head.blob.detailsChecksum : undefined,
  )
  return { newest, metadataChecksum: newestOf(metadataChecksum) }
}

/** Also finds the highest checksum. Hex digits of equal length compare as text. */
export function newestOf(versions: readonly (string | undefined)[]): string | undefined {
  return versions.reduce((newest, version) => {
    return newest === undefined || (version !== undefined && version > newest) ? version : newest
  }, undefined)
}

async function probeTarget(
  context: CopyContext,
  target: ServerNode,
  path: string,
  signal: AbortSignal,
): Promise<{ readonly there: HeadResult | undefined } | { readonly result: TaskResult }> {
  try {
    return { there: await context.nodes.head(target, path, signal) }
  } catch (error) {
    signal.throwIfAborted()
    const status = detailOf(error, 'status')
    // For example, the target's blob is damaged. A good copy replaces it.
    if (codeOf(error) === 'NODE_REFUSED' && typeof status === 'number' && status >= 500) {
      return { there: undefined }
    }
    return { result: await targetFailure(context, target, error) }
  }
}

/** Undefined if the request to the node fails. */
async function headAt(
  context: CopyContext,
  node: ServerNode,
  path: string,
  signal: AbortSignal,
): Promise<HeadResult | undefined> {
  try {
    return await context.nodes.head(node, path, signal)
  } catch (error) {
    await sourceFailure(context, node, error, signal)
    return undefined
  }
}

export function versionIn(head: HeadResult | undefined): string | undefined {
  if (head === undefined || head.outcome === 'missing') return undefined
  return head.outcome === 'found' ? head.blob.version : head.version
}
