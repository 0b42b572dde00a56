// After a takeover, the replaced server must not reach a store again through an old `backpack serve` unit.
import { CliError, exitCodes } from '@backpack/command-line'
import type { Secret } from '@backpack/protocol'
import { isRetiredSecret, readModelCopy } from '@backpack/store-client'
import { existsSync } from 'node:fs'
import { join } from 'node:path'

/** The exit code is that of a wrong command line, so that systemd does not retry. */
export async function refuseTakenOver(directory: string, clusterSecret: Secret | undefined): Promise<void> {
  const has = (file: string) => existsSync(join(directory, file))
  if (!has('model.json')) return
  if (has('cluster.json') && !has('migrated.json')) {
    throw new CliError(`${directory} is the data directory of a server since \`backpack takeover\`.`, {
      advice: `Disable this service, and run: backpack start ${directory}`,
      exitCode: exitCodes.usage,
    })
  }
  // A file that cannot be read must not keep the photos from being served. /-/model reports it.
  const copy = await readModelCopy(directory).catch(() => undefined)
  if (typeof copy === 'object' && clusterSecret !== undefined && isRetiredSecret(clusterSecret, copy)) {
    throw new CliError('This cluster secret belongs to a server that was replaced by `backpack takeover`.', {
      advice: 'Use only the file cluster-secret from the data directory of the new server.',
      exitCode: exitCodes.usage,
    })
  }
}
