// Brings the backup of one volume up to a snapshot. It writes only the segments that are new or changed, and never replaces an intact
// segment with a damaged one.
import { encodeSuperblock, StoreError, superblockBytes } from '@backpack/store/internal'
import { needlesInSegment } from './needles-in-segment.js'
import type { Segment, SegmentFiles } from './segment-files.js'
import {
  inspect,
  type Inspection,
  inspectSegment,
  type SegmentNeedle,
  type SourceVolume,
} from './source-volume.js'

/** Erasing one photo makes the next run copy about this much. */
const segmentBytes = 8 * 1024 * 1024
const attemptsMax = 10

export interface SourceProblem {
  /**
   * 'covered': damage of which the backup has an intact copy. 'damaged': damage of which it has none. 'reverted': the source lacks needles
   * that it had at the last backup.
   */
  readonly kind: 'covered' | 'damaged' | 'reverted'
  readonly path: string
  readonly text: string
  /** For covered damage in one segment: the needles that only the backup has intact. */
  readonly needles?: readonly SegmentNeedle[] | undefined
}

export type OnNeedles = (sha256: string, needles: readonly SegmentNeedle[]) => Promise<void>

export interface VolumeCopyOptions {
  readonly segments: SegmentFiles
  /** The segments that the backup has of this volume. */
  readonly previous: readonly Segment[]
  /** The others of them are kept without a look at the source. */
  readonly mustCompare: (segment: Segment) => boolean
  readonly isIntact: (segment: Segment) => Promise<boolean>
  readonly onProblem: (problem: SourceProblem) => void
  readonly onErased: () => void
  /** Called for each segment that was added. */
  readonly onNeedles: OnNeedles
  readonly onBytes: (bytes: number) => void
}

/** Throws READ_FAILED, WRITE_FAILED, the errors of both disks, and the reason of the signal of `segments`. */
export async function copyVolume(source: SourceVolume, options: VolumeCopyOptions): Promise<Segment[]> {
  const { previous, mustCompare, onProblem, onBytes } = options
  const { path } = source.volume
  const byOffset = new Map<number, Segment>()
  let previousEndBytes = superblockBytes
  for (const segment of previous) {
    byOffset.set(previousEndBytes, segment)
    previousEndBytes += segment.sizeBytes
  }
  const copied: Segment[] = []
  let offsetBytes = superblockBytes
  while (offsetBytes < source.limitBytes || byOffset.has(offsetBytes)) {
    const old = byOffset.get(offsetBytes)
    const isKept = old !== undefined && !mustCompare(old)
    const segment = isKept ? old : await updateSegment(source, { offsetBytes, old }, options)
    if (segment === undefined) break
    copied.push(segment)
    offsetBytes += segment.sizeBytes
    if (!isKept) onBytes(segment.sizeBytes)
  }
  if (source.isTruncated) {
    const kind = offsetBytes >= source.syncedBytes ? 'covered' : 'damaged'
    onProblem({ kind, path, text: `is truncated: it once had ${source.syncedBytes} bytes` })
  }
  return copied
}

/** Returns undefined if no complete needle begins at the offset. */
async function updateSegment(
  source: SourceVolume,
  { offsetBytes, old }: { offsetBytes: number; old: Segment | undefined },
  options: VolumeCopyOptions,
): Promise<Segment | undefined> {
  const { segments, isIntact, onProblem, onErased, onNeedles } = options
  const { volume, limitBytes, isTruncated } = source
  const { file, path } = volume
  const untilBytes = offsetBytes + (old?.sizeBytes ?? segmentBytes)
  const isOldInSource = old !== undefined && untilBytes <= limitBytes
  const isSame = isOldInSource && (await segments.hash({ file, offsetBytes, ...old })) === old.sha256
  if (isSame && (await isIntact(old))) return old
  const again = isOldInSource ? await copyAgain(source, { offsetBytes, old }, options) : undefined
  if (again !== undefined) return again
  const syncedBytes = Math.max(source.syncedBytes, isOldInSource ? untilBytes : 0)
  const range = { fromBytes: offsetBytes, untilBytes, limitBytes, syncedBytes }
  for (let attempt = 1; attempt <= attemptsMax; attempt++) {
    const held = await segments.hold({ file, offsetBytes, sizeBytes: Math.max(0, limitBytes - offsetBytes) })
    let needles: SegmentNeedle[] = []
    const found = await inspect(volume, { ...range, held }, needles)
    const { endBytes, needlesChecksum, damagedBytes } = found
    const sizeBytes = endBytes - offsetBytes
    // The usual case. Only at an erased needle does the inspection read the disk again, so it has verified exactly these bytes.
    if (
      old === undefined &&
      damagedBytes === 0 &&
      !found.hasErased &&
      sizeBytes > 0 &&
      sizeBytes <= held.length
    ) {
      const sha256 = await segments.addHeld(held.subarray(0, sizeBytes))
      await onNeedles(sha256, needles)
      return { sizeBytes, sha256, needlesChecksum, damagedBytes }
    }
    segments.release(held)
    const isWorse = damagedBytes > (old?.damagedBytes ?? 0)
    // An upload that was aborted during the inspection looks like damage, but only once.
    if (isWorse && attempt === 1) continue
    const text = `has ${damagedBytes} damaged bytes between offsets ${offsetBytes} and ${endBytes}`
    const hasIntactCopy =
      old !== undefined && (isWorse || (isTruncated && !isOldInSource)) && (await segments.read(old))
    const covered = hasIntactCopy ? await findCovered(source, { old, needles }, options) : undefined
    if (covered !== undefined) {
      if (isWorse) onProblem({ kind: 'covered', path, text, needles: covered })
      return old
    }
    if (hasIntactCopy || (old !== undefined && !isWorse && lacksNeedles(found, old)))
      onProblem({ kind: 'reverted', path, text: `lacks data that it had after offset ${offsetBytes}` })
    if (endBytes === offsetBytes) return undefined
    // The store may erase a needle while it is copied, which leaves its old header in front of zeros.
    const sha256 = await segments.add({ file, offsetBytes, sizeBytes }, async (read) => {
      const inCopy = await inspectSegment(volume, { read, fromBytes: offsetBytes, endBytes })
      needles = inCopy.needles
      if (inCopy.hasErased) onErased()
      return inCopy.endBytes === endBytes && !differ(inCopy, found)
    })
    if (sha256 === undefined) continue
    await onNeedles(sha256, needles)
    if (isWorse) onProblem({ kind: 'damaged', path, text })
    return { sizeBytes, sha256, needlesChecksum, damagedBytes }
  }
  throw new StoreError(
    'READ_FAILED',
    `${path} returns different bytes on every read after offset ${offsetBytes}`,
  )
}

/** The fast path after an erasure, which reads the segment once. Returns undefined unless it has the same needles, and no damage. */
async function copyAgain(
  { volume }: SourceVolume,
  { offsetBytes, old }: { offsetBytes: number; old: Segment },
  { segments, onErased, onNeedles }: VolumeCopyOptions,
): Promise<Segment | undefined> {
  const held = await segments.hold({ file: volume.file, offsetBytes, sizeBytes: old.sizeBytes })
  const found = await inspectSegment(volume, {
    read: (buffer, position) => Promise.resolve(held.subarray(position).copy(buffer)),
    fromBytes: offsetBytes,
    endBytes: offsetBytes + held.length,
  })
  if (found.endBytes !== offsetBytes + old.sizeBytes || found.damagedBytes > 0 || differ(found, old)) {
    segments.release(held)
    return undefined
  }
  if (found.hasErased) onErased()
  const sha256 = await segments.addHeld(held)
  await onNeedles(sha256, found.needles)
  return { ...old, sha256 }
}

/**
 * Returns the needles that `old` has, and the source cannot deliver. Undefined if the source has other `needles` in that range, because it
 * was shortened and has grown again. Keeping `old` would leave those out.
 */
async function findCovered(
  { volume }: SourceVolume,
  { old, needles }: { old: Segment; needles: readonly SegmentNeedle[] },
  { segments, previous }: VolumeCopyOptions,
): Promise<SegmentNeedle[] | undefined> {
  const backup = { superblock: encodeSuperblock(volume.superblock).toString('hex'), segments: previous }
  const saved = await needlesInSegment(segments, backup, previous.indexOf(old))
  const keyOf = ({ version, name }: SegmentNeedle) => version + name
  const [inBackup, inSource] = [new Set(saved.map(keyOf)), new Set(needles.map(keyOf))]
  if (needles.some((needle) => !inBackup.has(keyOf(needle)))) return undefined
  return saved.filter((needle) => needle.kind !== 'lost' && !inSource.has(keyOf(needle)))
}

/** Needles that are gone from a segment with damage may have been cut off by recovery. */
function lacksNeedles(found: Inspection, old: Segment): boolean {
  return old.damagedBytes === 0 && differ(found, old)
}

function differ(a: Inspection, b: Pick<Inspection, 'needlesChecksum' | 'damagedBytes'>): boolean {
  return a.needlesChecksum !== b.needlesChecksum || a.damagedBytes !== b.damagedBytes
}
