// Finds out why a shard cannot get an upload at all. The first reason that applies is reported. Pure functions.
import type { Shard } from '@backpack/cluster-model'
import type { Measurements } from '../nodes/measurements.js'

export type ExclusionCode =
  | 'read-only'
  | 'no-nodes'
  | 'size-unknown'
  | 'no-room'
  | 'hard-limit'
  | 'disk-reserve'
  | 'max-size'
  | 'max-key-num'
  | 'not-allowed'
  | 'too-few-nodes'
  | 'failed-before'

export interface Exclusion {
  readonly code: ExclusionCode
  /** A sentence for people, without the shard's id and without a full stop. */
  readonly reason: string
}

/**
 * Uploads leave this much free on the disks of a server's shard with several copies. Disks never fill at exactly the same moment, and the
 * photos that one of them rejected would lack a copy for as long as the shard stays full. DISK_FULL begins earlier.
 */
const headroom = { ratio: 0.015, bytesMax: 32 * 1024 ** 2 }

/** An upper estimate for a needle and its index record with the attributes and the namespace, but without name, metadata and data. */
export const needleBytes = 640

const spaceCodes: ReadonlySet<ExclusionCode> = new Set([
  'no-room',
  'hard-limit',
  'disk-reserve',
  'max-size',
  'max-key-num',
])

/** Whether more space would help. */
export function isAboutSpace({ code }: Exclusion): boolean {
  return spaceCodes.has(code)
}

/** How many bytes the shard holds on each node: by the model or by its fullest node, plus the uploads in flight. */
export function takenBytesOf({ id, currentBytes, nodes }: Shard, measurements: Measurements): number {
  let largest = currentBytes
  for (const node of nodes) largest = Math.max(largest, measurements.node(node.id).figures?.usedBytes ?? 0)
  return largest + (measurements.inFlightBytes.get(id) ?? 0)
}

/** Undefined if the shard may take an upload of `sizeBytes`. */
export function exclusionOf(
  shard: Shard,
  measurements: Measurements,
  sizeBytes: number,
): Exclusion | undefined {
  if (shard.readOnly) return { code: 'read-only', reason: 'it is read-only' }
  if (shard.nodes.length === 0) return { code: 'no-nodes', reason: 'it has no stores' }
  const { capacityBytes, usedBytesMax } = shard
  // Without a known capacity nothing may be stored.
  if (capacityBytes === undefined) return { code: 'size-unknown', reason: 'its size has not been published' }
  const takenBytes = takenBytesOf(shard, measurements) + sizeBytes
  if (takenBytes > capacityBytes) {
    return {
      code: 'no-room',
      reason: `${takenBytes} bytes would be more than its capacity, ${capacityBytes}`,
    }
  }
  const { hard } = measurements.freeSpaceLimits
  const freeAfter = capacityBytes === 0 ? 0 : 1 - takenBytes / capacityBytes
  if (freeAfter < hard) {
    const reason = `${percent(freeAfter)} of it would be free: less than the hard limit, ${percent(hard)}`
    return { code: 'hard-limit', reason }
  }
  if (usedBytesMax !== undefined && takenBytes > usedBytesMax) {
    return {
      code: 'max-size',
      reason: `${takenBytes} bytes would be more than its max-size, ${usedBytesMax}`,
    }
  }
  return exclusionByNodes(shard, measurements, sizeBytes)
}

/** The most bytes that placement would still send to the shard, by binary search. */
export function roomOf(shard: Shard, measurements: Measurements): number {
  let low = 0
  let high = shard.capacityBytes ?? 0
  while (low < high) {
    const middle = low + Math.ceil((high - low) / 2)
    if (exclusionOf(shard, measurements, middle) === undefined) low = middle
    else high = middle - 1
  }
  return low
}

/** Every node gets a copy, so one node that cannot take it excludes the shard. */
function exclusionByNodes(
  { id, nodes, blobsMax, followsDisks, capacityBytes = 0 }: Shard,
  { node: measured, inFlightBytes, inFlightUploads }: Measurements,
  sizeBytes: number,
): Exclusion | undefined {
  const inFlightCount = inFlightUploads.get(id) ?? 0
  const headroomBytes =
    followsDisks === true && nodes.length > 1
      ? Math.min(headroom.bytesMax, headroom.ratio * capacityBytes)
      : 0
  const neededBytes = sizeBytes + (inFlightBytes.get(id) ?? 0) + headroomBytes
  for (const node of nodes) {
    const figures = measured(node.id).figures
    if (figures === undefined) continue
    const { availableBytes, blobs } = figures
    if (availableBytes !== undefined && availableBytes < neededBytes) {
      const reason = `the disk of store ${node.id} has only ${availableBytes} bytes left above its reserve`
      return { code: 'disk-reserve', reason }
    }
    if (blobsMax !== undefined && blobs !== undefined && blobs + inFlightCount >= blobsMax) {
      return {
        code: 'max-key-num',
        reason: `store ${node.id} has ${blobs + inFlightCount} blobs; its max-key-num is ${blobsMax}`,
      }
    }
  }
  return undefined
}

function percent(ratio: number): string {
  return `${(ratio * 100).toFixed(1)} %`
}
