import type { ClusterSnapshot } from '@backpack/cluster-model'
import { CliError } from '@backpack/command-line'
import { protocolNumber } from '@backpack/protocol'

/** The origins of the coordinators that have registered. One with another protocol number cannot read the configuration, and is left out. */
export function coordinatorUrls({ daemons }: ClusterSnapshot): string[] {
  return daemons.flatMap(({ kind, url, protocol }) =>
    kind === 'coordinator' && protocol === protocolNumber && url !== undefined ? url.replace(/\/$/, '') : [],
  )
}

/** The one that `--coordinator` names, or else the registered ones. Throws CliError if there is none. */
export function requireCoordinators(snapshot: ClusterSnapshot, given: URL | undefined): string[] {
  const urls = given === undefined ? coordinatorUrls(snapshot) : [given.origin]
  if (urls.length > 0) return urls
  throw new CliError('No coordinator is registered.', {
    advice:
      snapshot.setup === 'daemons'
        ? 'Give one: --coordinator http://host:port'
        : 'Start the server: backpack start <directory>',
  })
}
