// Sends one version of a blob to several nodes concurrently, and reports the outcome for each.
import type { ServerNode } from '@backpack/cluster-model'
import { type BlobMetadata, ClusterError, codeOf, detailOf } from '@backpack/protocol'
import { needsUpgrade, type ResendableBody } from '@backpack/store-client'
import { putMeasured } from '../nodes/put-measured.js'
import type { CoreContext } from '../core-context.js'

/** Filled in when the whole blob has arrived. Until then no node can have all of it. */
export interface Arrival {
  checksum?: string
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
  readonly details: BlobMetadata | undefined
  /** CRC-32 of the body, eight hex digits. */
  readonly checksum: string
  /** For a blob that is sent while it arrives. */
  readonly arrival?: Arrival | undefined
}

/** It is the same on every node. */
export function etagOf({ checksum, arrival }: UploadedBlob, version: string): string {
  return `"${version}-${arrival?.checksum ?? checksum}"`
}

export type NodeOutcome = { readonly node: ServerNode } & (
  | { readonly outcome: 'stored'; readonly created: boolean }
  /** The node has something newer: `version`, if it reports which. */
  | { readonly outcome: 'older'; readonly version: string | undefined }
  /** `mayHaveIt`: the node may have the blob nevertheless, or get it later. */
  | { readonly outcome: 'failed'; readonly error: unknown; readonly mayHaveIt: boolean }
)

export interface SendOptions {
  readonly blob: UploadedBlob
  readonly version: string
  /** Once the first node has the blob, the others time out at twice its time plus this. Default: only when they stop responding. */
  readonly furtherMs?: number | undefined
}

/** Resolves when all nodes have responded, failed or timed out. Throws only errors without a code. */
export async function sendToNodes(
  context: CoreContext,
  nodes: readonly ServerNode[],
  { blob, version, furtherMs }: SendOptions,
): Promise<NodeOutcome[]> {
  const startedAtMs = performance.now()
  const late = furtherMs === undefined || nodes.length === 1 ? undefined : new AbortController()
  let timer: NodeJS.Timeout | undefined
  const outcomes = await Promise.all(
    nodes.map(async (node) => {
      const outcome = await sendTo(context, node, { blob, version, signal: late?.signal })
      if (late !== undefined && outcome.outcome !== 'failed') {
        context.stragglers.noteInTime(node.id)
        timer ??= setTimeout(
          () => late.abort(tooLate()),
          performance.now() - Math.max(startedAtMs, blob.arrival?.wholeAtMs ?? 0) + (furtherMs ?? 0),
        )
      }
      return outcome
    }),
  )
  clearTimeout(timer)
  for (const outcome of outcomes) {
    if (outcome.outcome !== 'failed') continue
    if (codeOf(outcome.error) === undefined) throw outcome.error
    if (late?.signal.aborted === true && outcome.error === late.signal.reason)
      context.stragglers.noteLate(outcome.node.id)
  }
  return outcomes
}

/** With this code the node counts as down until it responds to the next probe. */
function tooLate(): ClusterError {
  return new ClusterError('NODE_AWAY', 'The node took much longer than another one')
}

async function sendTo(
  context: CoreContext,
  node: ServerNode,
  { blob, version, signal }: Pick<SendOptions, 'blob' | 'version'> & { signal: AbortSignal | undefined },
): Promise<NodeOutcome> {
  const { path, body, sizeBytes, contentType, checksum, details, arrival } = blob
  try {
    const result = await putMeasured(context, node, {
      path,
      body,
      sizeBytes,
      contentType,
      checksum,
      details,
      version,
      signal,
      arrival,
      isArriving: arrival !== undefined,
    })
    if (result.outcome === 'older') return { node, outcome: 'older', version: result.version }
    if (result.etag === etagOf(blob, version)) return { node, outcome: 'stored', created: result.created }
    throw new ClusterError('NODE_REFUSED', `The copy has the ETag ${result.etag}`, { nodeId: node.id })
  } catch (error) {
    if (arrival !== undefined && arrival.wholeAtMs === undefined) arrival.wasInterrupted = true
    // A client disconnect says nothing about the node.
    if (codeOf(error) !== 'LENGTH_MISMATCH')
      context.log.warn({ err: error, node: node.id }, 'a node did not take an upload')
    const mayHaveIt = !needsUpgrade(error) || detailOf(error, 'stored') === true
    return { node, outcome: 'failed', error, mayHaveIt }
  }
}
