// Decides what to do with a file that is already at the path of a blob.
import { checksumOfFile } from '@backpack/protocol'
import type { BigIntStats } from 'node:fs'
import type { PhotoInfo } from '../photo-info.js'

/** `older`: replace only what an earlier export may have written. `keep`: replace nothing. `all`: replace everything. */
export type ReplaceRule = 'older' | 'keep' | 'all'

export type Decision = 'replace' | 'replace other' | 'same' | 'leave' | 'keep both'

/** File systems store file times with a granularity of up to two seconds. */
const timeStepMs = 2_000
const nsPerMs = 1_000_000n
/** Node sets times through a floating-point number. */
const roundingNs = 2_000n

/** 'same': the file has the blob's bytes. 'replace other': it may have other ones, which the user should know. */
export async function decideAbout(
  path: string,
  { stats, info, rule }: { stats: BigIntStats; info: PhotoInfo; rule: ReplaceRule },
): Promise<Decision> {
  if (rule === 'all' || !stats.isFile()) return 'replace'
  const aheadMs = Number(stats.mtimeNs / nsPerMs) - info.modifiedAtMs
  const sameSize = Number(stats.size) === info.sizeBytes
  if (rule === 'older' && aheadMs <= timeStepMs && isWholeMs(stats.mtimeNs)) {
    return sameSize && aheadMs >= -timeStepMs ? 'replace' : 'replace other'
  }
  if (sameSize && Number.parseInt(await checksumOfFile(path), 16) === info.checksum) return 'same'
  return rule === 'keep' ? 'leave' : 'keep both'
}

/**
 * An export gives its files the time of the blob, in whole milliseconds. A file that a program has just written has a finer timestamp.
 */
function isWholeMs(timeNs: bigint): boolean {
  const restNs = timeNs % nsPerMs
  return restNs <= roundingNs || restNs >= nsPerMs - roundingNs
}

/** Cameras and archives give files a time in whole seconds. But so do some file systems, to the files of an export. */
export function mayBeForeign({ mtimeNs }: BigIntStats): boolean {
  return mtimeNs % (1_000n * nsPerMs) === 0n
}
