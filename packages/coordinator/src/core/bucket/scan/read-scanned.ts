// Reads the objects that a copy has named for a scan. The copy supplies the bytes, and an ordinary lookup decides which version is current.
import type { ServerNode } from '@backpack/cluster-model'
import { ClusterError, codeOf, detailOf, messageOf, percentEncode, scanReadTarget } from '@backpack/protocol'
import type { ScannedPhoto } from '@backpack/store-client'
import { Readable } from 'node:stream'
import { existingIn, findName, isLost, type LiveNeedle } from '../../consistency/find-name.js'
import { readNeedle } from '../../read/read-replicas.js'
import type { Photo } from '../objects/bucket.js'
import { type BucketScope, prefixOf } from '../objects/bucket-scope.js'
import { readParts } from '../objects/part-list.js'
import { photoOf, pointerIn } from '../objects/photo-of.js'

export interface ScanSource {
  readonly node: ServerNode
  readonly scanId: string
  readonly signal: AbortSignal
}

export interface ScannedObject {
  readonly kind: 'object'
  readonly photo: Photo
  /** The verified bytes, if they came with the batch. */
  readonly data: Buffer | undefined
  /** The verified bytes of this version, from any copy. If the stream fails, explainFailure() tells what that means. */
  open(): Readable
  /** Undefined if the object was deleted or replaced meanwhile. Throws the error if a later attempt may succeed. */
  explainFailure(error: unknown): Promise<LostObject | undefined>
}

export interface LostObject {
  readonly kind: 'lost'
  readonly name: string
  readonly reason: string
}

/**
 * Takes the stored name. Undefined if there is no such object any more. Throws NODES_AWAY.
 *
 * A name that the copy no longer has is looked up too: the copy may have got another disk, or lost data, since it has sent the name.
 */
export async function judgeScanned(
  scope: BucketScope,
  source: ScanSource,
  name: string,
  scanned: ScannedPhoto,
): Promise<ScannedObject | LostObject | undefined> {
  const photoName = name.slice(prefixOf(scope, 'photo').length)
  const lost = (reason: string) => ({ kind: 'lost', name: photoName, reason }) as const
  const lookUp = async () =>
    existingIn(await findName(scope, name, 'read', { leaseUse: 'keep', reader: source.node }))
  let live: LiveNeedle | undefined
  try {
    live = await lookUp()
  } catch (error) {
    if (isDamage(error)) return lost('The photo cannot be read from any reachable copy')
    throw error
  }
  if (live === undefined) return undefined
  if (isLost(live)) return lost('The newest version of the photo is lost or damaged on every reachable copy')
  const wanted = { ...live, name }
  const isScanned = live.version === scanned.version && pointerIn(live.blob) === undefined
  const data = isScanned ? scanned.data : undefined
  const from = isScanned && scanned.status === 413 ? source : undefined
  return {
    kind: 'object',
    photo: photoOf(photoName, live.shard.id, live.blob),
    data,
    open: () => Readable.from(data ? [data] : readBytes(scope, wanted, from), { objectMode: false }),
    explainFailure: async (error) => {
      if (codeOf(error) === undefined) throw error
      if ((await lookUp())?.version !== wanted.version) return undefined
      if (!isDamage(error)) throw error
      return lost(messageOf(error))
    },
  }
}

/** Whether a copy has responded that it cannot read the photo. The other copies may be unreachable. */
function isDamage(error: unknown): boolean {
  const code = detailOf((error as Error | undefined)?.cause, 'code')
  return detailOf(error, 'damaged') === true || code === 'BLOB_DAMAGED' || code === 'READ_FAILED'
}

/** After a failure, the rest is requested as a range. A copy that is damaged there refuses it, and the next copy is tried. */
async function* readBytes(
  scope: BucketScope,
  wanted: LiveNeedle & { readonly name: string },
  source: ScanSource | undefined,
): AsyncGenerator<Buffer, void, undefined> {
  const { context } = scope
  const { shard, name, version, blob } = wanted
  const pointer = pointerIn(blob)
  const sizeBytes = pointer?.sizeBytes ?? blob.sizeBytes
  const openAt = async (start: number): Promise<Readable> => {
    const range = { start, end: sizeBytes - 1 }
    if (pointer !== undefined) return readParts(scope, pointer, range)
    const needle = { shard, name, etag: blob.etag, versionMin: version }
    const read = await readNeedle(context, start === 0 ? needle : { ...needle, range })
    if (read === undefined)
      throw new ClusterError('NODES_AWAY', 'No reachable copy has this version any more')
    return read.body
  }
  const openScanned = ({ node, scanId, signal }: ScanSource) => {
    const target = `${scanReadTarget}?id=${scanId}&version=${version}&name=${percentEncode(name)}`
    return context.nodes.getStream(node, target, signal).catch(() => openAt(0))
  }
  for (let start = 0; start < sizeBytes;) {
    const before = start
    const body = await (start === 0 && source !== undefined ? openScanned(source) : openAt(start))
    try {
      for await (const chunk of body as AsyncIterable<Buffer>) {
        start += chunk.length
        yield chunk
      }
      if (start !== sizeBytes) throw new ClusterError('NODE_AWAY', 'A store has sent a photo of another size')
    } catch (error) {
      const wasOrdinary = before > 0 || source === undefined
      if (start > sizeBytes || (start === before && wasOrdinary)) throw error
      source = undefined
    }
  }
}
