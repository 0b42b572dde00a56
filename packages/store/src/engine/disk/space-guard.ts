// The reserve of a store's disk, so that recovery, index logs and compaction always have room to work.
import { type DaemonLog, SpaceGuard } from '@backpack/system'
import { StoreError } from '../../errors.js'
import type { DiskFiles } from './disk-files.js'

const reserveRatio = 0.02
/** Room for index logs and for what others write meanwhile. It fits in the reserve of a disk of any size, beside a whole volume. */
const spare = { bytesMax: 64 * 1024 * 1024, diskRatio: 0.01 }

interface Reserve {
  readonly reserveBytes?: number | undefined
  readonly volumeBytesMax: number
}

/** How much of a disk of this size a store keeps free. */
export function reserveOf(totalBytes: number, { reserveBytes, volumeBytesMax }: Reserve): number {
  return reserveBytes ?? volumeBytesMax + reserveRatio * totalBytes
}

/** What a compaction needs on a disk of this size, besides the room for the needles that it moves. */
export function spareBytesOf(totalBytes: number): number {
  return Math.min(spare.bytesMax, Math.ceil(spare.diskRatio * totalBytes))
}

/** Making objects private may use half of what compaction does not need. The other half stays for deletes and indexes. */
function withdrawalBytesOf(totalBytes: number, reserve: Reserve): number {
  const compactionBytes = reserve.volumeBytesMax + spareBytesOf(totalBytes)
  return Math.max(0, reserveOf(totalBytes, reserve) - compactionBytes) / 2
}

/** Warns at startup if the store cannot accept any blob, however empty its disk is. */
export async function warnOfSmallDisk(
  files: DiskFiles,
  path: string,
  options: SmallDiskOptions,
): Promise<void> {
  // Failing to get the size of the disk does not prevent startup.
  const space = await files.space(path).catch(() => undefined)
  if (space === undefined) return
  const { totalBytes } = space
  const reserveBytes = Math.ceil(reserveOf(totalBytes, options))
  if (reserveBytes < totalBytes) return
  const message =
    'the disk is smaller than the reserve, so the store rejects all uploads: lower reserveBytes (--reserve-bytes)'
  options.log.warn({ path, totalBytes, reserveBytes }, message)
}

interface SmallDiskOptions extends Reserve {
  readonly log: DaemonLog
}

/**
 * Without `reserveBytes`, the reserve is the size of one volume plus 2 % of the disk. The guard throws DISK_FULL when it is
 * reached.
 */
export function guardSpace(files: Pick<DiskFiles, 'space'>, path: string, reserve: Reserve): SpaceGuard {
  return new SpaceGuard({
    look: () => files.space(path),
    reserveBytes: (totalBytes) => reserveOf(totalBytes, reserve),
    urgentBytes: (totalBytes) => withdrawalBytesOf(totalBytes, reserve),
    full: (details) =>
      new StoreError(
        'DISK_FULL',
        'The disk is full up to its reserve; free some space or lower reserveBytes (--reserve-bytes)',
        details,
      ),
  })
}

/** Whether fewer than `bytes` remain before the reserve is reached. */
export async function isShortOf(space: SpaceGuard, bytes: number): Promise<boolean> {
  await space.refresh()
  return space.availableBytes < bytes
}
