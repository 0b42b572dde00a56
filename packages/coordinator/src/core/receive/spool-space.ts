// The reserve of the spool's disk. Uploads that fit one by one may not fit together, and other programs use the disk too.
import { ClusterError } from '@backpack/protocol'
import { spaceOf, SpaceGuard } from '@backpack/system'

const reserveRatio = 0.02
const reserveBytesMax = 2 ** 30

/** Without `reserveBytes`, 2 % of the disk stay free, at most 1 GiB. The guard throws SPOOL_FAILED when the reserve is reached. */
export function guardSpool(directory: string, reserveBytes: number | undefined): SpaceGuard {
  return new SpaceGuard({
    look: () =>
      spaceOf(directory).catch((cause: unknown) => {
        throw spoolError(cause)
      }),
    reserveBytes: (totalBytes) => reserveBytes ?? Math.min(reserveRatio * totalBytes, reserveBytesMax),
    full: (details) =>
      new ClusterError(
        'SPOOL_FAILED',
        'The disk of the spool directory is full up to its reserve: try again when other uploads have ended; if that does not ' +
          'help, free some space there, use another --spool, or lower spoolReserveBytes (--spool-reserve-bytes)',
        details,
      ),
  })
}

export function spoolError(cause: unknown): ClusterError {
  const { code, message } = cause as NodeJS.ErrnoException
  const reason = code === 'ENOSPC' ? 'its disk is full' : message
  return new ClusterError('SPOOL_FAILED', `The spool directory cannot be used: ${reason}`, { cause })
}
