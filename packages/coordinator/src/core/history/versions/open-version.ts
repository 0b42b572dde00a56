// Reads the bytes of a version that readHistory() has found.
import { ClusterError, codeOf, crc32, formatChecksum } from '@backpack/protocol'
import { gone } from './deleted-versions.js'
import type { BucketScope } from '../../bucket/objects/bucket-scope.js'
import type { Photo, PhotoBody } from '../../bucket/objects/bucket.js'
import type { ObjectVersion, VersionCopy } from './history.js'

const bufferedBytesMax = 1024 * 1024

/**
 * Returns the verified bytes of the version's own needle: a buffer up to 1 MiB, or else an iterable that holds nothing until it is
 * read. The call or the iterable throws gone() if no node has an intact copy any more, NODES_AWAY, and the signal's reason.
 */
export async function openVersion(
  scope: BucketScope,
  { photo, pointer, copies }: ObjectVersion,
  signal?: AbortSignal,
): Promise<PhotoBody> {
  if (photo === undefined) throw versionGone()
  if (pointer !== undefined || photo.sizeBytes === 0) return Buffer.alloc(0)
  const chunks = readCopies(scope, { photo, copies, signal })
  if (photo.sizeBytes > bufferedBytesMax) return chunks
  const read: Buffer[] = []
  for await (const chunk of chunks) read.push(chunk)
  return read.length === 1 ? (read[0] as Buffer) : Buffer.concat(read)
}

/** Tries all hints before any search. If a node fails in the middle, the next attempt continues at that byte. */
async function* readCopies(
  { context: { nodes, model, isUp } }: BucketScope,
  {
    photo,
    copies,
    signal,
  }: { photo: Photo; copies: readonly VersionCopy[]; signal: AbortSignal | undefined },
): AsyncGenerator<Buffer, void, undefined> {
  const { version, sizeBytes } = photo
  const ordered = copies.toSorted((one, other) => Number(isUp(other.node)) - Number(isUp(one.node)))
  /** By the id of a node: why its last attempt has failed. */
  const failures = new Map<string, unknown>()
  let start = 0
  let checksum = 0
  for (const searches of [false, true]) {
    for (const { node, name, hint: known } of ordered) {
      try {
        const find = () => nodes.history.find(node, { name, version, hint: known }, signal)
        const hint = searches ? await model.send(find) : known
        const read = () => nodes.history.read(node, { name, version, hint, start, sizeBytes }, signal)
        for await (const chunk of (await model.send(read)) ?? []) {
          start += chunk.length
          checksum = crc32(chunk, checksum)
          yield chunk
        }
        failures.delete(node.id)
      } catch (error) {
        signal?.throwIfAborted()
        if (codeOf(error) === undefined) throw error
        failures.set(node.id, error)
      }
      if (start < sizeBytes) continue
      if (formatChecksum(checksum) === photo.checksum) return
      throw new ClusterError('NODES_AWAY', `Store ${node.id} has sent bytes that do not match their checksum`)
    }
  }
  const [failure] = failures
  if (failure === undefined) throw versionGone()
  throw new ClusterError(
    'NODES_AWAY',
    `Store ${failure[0]} does not respond, and no other has this version`,
    {
      cause: failure[1],
    },
  )
}

function versionGone(): ClusterError {
  return gone('No store has an intact copy of this version any more')
}
