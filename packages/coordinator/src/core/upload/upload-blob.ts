// Stores a blob on the nodes of a shard, with the same version on all of them.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { needsUpgrade } from '@backpack/store-client'
import { blamesRequest, ClusterError } from '@backpack/protocol'
import { mintVersion } from '../mint-version.js'
import { orderNodes } from '../nodes/node-order.js'
import type { CoreContext } from '../core-context.js'
import { etagOf, type NodeOutcome, sendToNodes, type UploadedBlob } from './send-to-nodes.js'

export interface UploadOptions {
  readonly shard: Shard
  readonly blob: UploadedBlob
  /** How many nodes get it at once. Undefined: all that are up. */
  readonly copies: number | undefined
  /** A version that another shard may have of the name. */
  readonly newerThan?: string | undefined
}

export interface StoredBlob {
  readonly version: string
  readonly etag: string
  /** At least one. They have this version, or one that came later. */
  readonly nodes: readonly ServerNode[]
  /** Every version that a node may have of this upload. */
  readonly versions: readonly string[]
}

/** An upper estimate of what a needle and its index record take, besides the blob and the name in each. */
const needleBytesMax = 256
/** How often an upload is sent. If a node has something newer, the next try has a version above that. */
const triesMax = 4

/**
 * Resolves when one node has the blob, and the others have it too, or have failed, or are late. Throws NO_NODE_TOOK_IT
 * (details.versions: what a node that did not respond may still take), or NODE_REFUSED if a node blames the request.
 */
export async function uploadBlob(context: CoreContext, options: UploadOptions): Promise<StoredBlob> {
  const versions: string[] = []
  let version = mintVersion(options.newerThan)
  for (let tries = 1; ; tries++) {
    const outcomes = await sendVersion(context, options, version)
    if (outcomes.some((each) => each.outcome === 'stored' || (each.outcome === 'failed' && each.mayHaveIt)))
      versions.push(version)
    const newer = outcomes.flatMap((each) => (each.outcome === 'older' ? [each.version ?? version] : []))
    if (newer.length > 0 && tries < triesMax) {
      version = mintVersion(newer.sort().at(-1))
      continue
    }
    const stored = outcomes.filter((each) => each.outcome === 'stored')
    if (stored.length === 0) throw failureOf(outcomes, { shard: options.shard, versions })
    if (stored.some(({ created }) => created)) noteStored(context, options)
    // A node that has something newer even now was given it since the last try.
    const nodes = outcomes.flatMap(({ node, outcome }) => (outcome === 'failed' ? [] : [node]))
    return { version, etag: etagOf(options.blob, version), nodes, versions }
  }
}

/** Ends when a node has something newer, because then all nodes get another version, or when the request is to blame. */
async function sendVersion(
  context: CoreContext,
  { shard, blob, copies }: UploadOptions,
  version: string,
): Promise<NodeOutcome[]> {
  const { isUp, stragglers: lateNodes, limits } = context
  const ordered = orderNodes(shard.nodes, blob.name, isUp)
  const ready = ordered.filter((node) => isUp(node) && lateNodes.mayTry(node.id))
  const waiting = [...ready, ...ordered.filter((node) => !ready.includes(node))]
  const furtherMs = copies === undefined ? limits.furtherCopiesMs : undefined
  const outcomes: NodeOutcome[] = []
  const wanted = copies ?? 1
  let atOnce = copies ?? Math.max(1, ready.length)
  while (atOnce > 0 && waiting.length > 0) {
    outcomes.push(...(await sendToNodes(context, waiting.splice(0, atOnce), { blob, version, furtherMs })))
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
  const old = errors.find(needsUpgrade)
  const message =
    old === undefined
      ? 'No node took the upload'
      : 'No node took the upload: the stores are of an earlier release, and need an upgrade for this photo'
  return new ClusterError('NO_NODE_TOOK_IT', message, {
    cause: old ?? errors.at(-1),
    shard: shard.id,
    versions,
  })
}

/** All nodes get it. If the others looked emptier until then, uploads could exceed a limit. */
function noteStored({ nodeStats }: CoreContext, { shard, blob }: UploadOptions): void {
  const { sizeBytes, path } = blob
  for (const { id } of shard.nodes) nodeStats.noteStored(id, sizeBytes + needleBytesMax + 2 * path.length)
}
