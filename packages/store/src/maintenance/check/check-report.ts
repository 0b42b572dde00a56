// The report of the checker on a data directory. It has only plain values, because `--json` prints it as it is.
import type { VolumeFormat } from '../../engine/volume/superblock.js'

/** Bytes of a volume that should be valid needles but are not. */
export interface DamagedRegion {
  readonly offsetBytes: number
  readonly lengthBytes: number
  /** True if recovery has found this region before. It is then recorded in the index log and never served. */
  readonly quarantined: boolean
  /** The number of needles that the index log lists in this region. */
  readonly needles: number
  /** The names of the first few of these needles. */
  readonly names: readonly string[]
}

/** A needle for which the index log and the volume disagree. */
export interface IndexDifference {
  /** 'missing': not in the log; 'extra': not in the volume; 'differs': in both, but not the same. */
  readonly kind: 'missing' | 'extra' | 'differs'
  readonly offsetBytes: number
  readonly name: string
}

export interface IndexReport {
  /**
   * 'foreign': the log belongs to another volume; 'damaged': its header is damaged, or valid records come after invalid bytes.
   */
  readonly state: 'sound' | 'missing' | 'foreign' | 'damaged'
  readonly records: number
  readonly missing: number
  readonly extra: number
  readonly differing: number
  /** The first few differences. */
  readonly differences: readonly IndexDifference[]
  /**
   * Needles after the end of the log. This is normal: the log is written in bulk, and the next start reads them from the volume.
   */
  readonly unindexed: number
  /** Bytes at the end of the log that are not a whole block. The next start cuts them off. */
  readonly tornBytes: number
}

export interface VolumeReport {
  readonly volumeId: number
  readonly format: VolumeFormat
  readonly sizeBytes: number
  /** Live and overwritten blobs. Tombstones are counted separately. */
  readonly needles: number
  readonly tombstones: number
  /** Needles whose blobs were erased (overwritten with zeros). */
  readonly erasedNeedles: number
  /** The needles that only a newer release can serve. This release preserves them. */
  readonly newerNeedles: number
  /** Bytes of the blobs themselves. */
  readonly dataBytes: number
  readonly damage: readonly DamagedRegion[]
  /**
   * Bytes at the end without a valid needle after them. A crash left them, and they were never acknowledged. The next start cuts
   * them off.
   */
  readonly tornBytes: number
  /** Bytes at the end that a running process is writing. */
  readonly beingWrittenBytes: number
  /** The byte at which this volume ends since a write or sync failed. */
  readonly sealedAtBytes: number | undefined
  readonly index: IndexReport
  /** All problems of this volume in words; empty if there are none. */
  readonly problems: readonly string[]
}

export interface CheckReport {
  readonly directory: string
  readonly storeId: number
  /** The process that was writing to the directory during the check. */
  readonly ownerPid: number | undefined
  readonly volumes: readonly VolumeReport[]
  /** All problems outside the volumes that could be read. */
  readonly problems: readonly string[]
  /** True if there is no problem at all. Leftovers of a crash are no problem, because the next start repairs them. */
  readonly clean: boolean
}

/** Describes all problems of a volume in words. Pure. */
export function describeProblems(
  report: Omit<VolumeReport, 'problems'>,
  { superblockSound, endBytes }: { superblockSound: boolean; endBytes: number },
): string[] {
  const { damage, index, sizeBytes } = report
  const problems: string[] = []
  if (!superblockSound) problems.push('the superblock is damaged; the index log is used in its place')
  for (const region of damage) problems.push(describeDamage(region))
  if (sizeBytes < endBytes) {
    problems.push(`the file ends at byte ${sizeBytes}, but once extended to byte ${endBytes}`)
  }
  if (index.state !== 'sound') problems.push(`the index log is ${index.state}; the next start rebuilds it`)
  const { missing, extra, differing } = index
  if (missing > 0) problems.push(`${missing} needles are missing from the index log`)
  if (extra > 0) problems.push(`${extra} records of the index log have no needle in the volume`)
  if (differing > 0) problems.push(`${differing} records of the index log differ from their needles`)
  return problems
}

function describeDamage({ offsetBytes, lengthBytes, quarantined, needles, names }: DamagedRegion): string {
  const known = quarantined ? ', known to the index log' : ''
  const more = needles > names.length ? ` and ${needles - names.length} more` : ''
  const lost = needles === 0 ? '' : `; it held ${names.map((name) => JSON.stringify(name)).join(', ')}${more}`
  return `${lengthBytes} bytes at ${offsetBytes} are damaged${known}${lost}`
}
