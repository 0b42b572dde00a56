// Why `backpack` cannot use the code of the server.
import { ClusterError } from '@backpack/protocol'

const advice =
  'install the tarballs of the store and the coordinator in the same version, or install Backpack from its git repository'

export function missingCoordinator(): ClusterError {
  return new ClusterError(
    'PACKAGE_MISSING',
    `@backpack/coordinator is not installed. For a server, ${advice}`,
  )
}

export function differentVersions(ofStore: string, ofCoordinator: string): ClusterError {
  return new ClusterError(
    'PACKAGE_MISSING',
    `The packages have different versions: @backpack/store is ${ofStore}, and @backpack/coordinator is ${ofCoordinator}. For a server, ${advice}`,
  )
}
