import { ClusterError } from '@backpack/protocol'

function refuse(): never {
  const message = '@backpack/coordinator is older than @backpack/store: install the same version of both'
  throw new ClusterError('PACKAGE_MISSING', message)
}

/**
 * @internal The coordinators of 1.2.0 and 1.3.0 expect the code for backups here, without checking the version. They use one of these
 * members first.
 */
export const backupInternals = { directoryFiles: refuse, SegmentFiles: refuse }
