// The commands that `backpack` shares with `backpack-cluster`. Here they always work on the directory of a server.
import {
  bindSharedCommands,
  clusterSecretOption,
  fileOption,
  redisAccessOptions,
  type Work,
} from '@backpack/command-line'
import { importPackage } from '@backpack/system'

/** A server has no Redis, and its directory contains the cluster secret. */
const clusterOnlyOptions = { ...clusterSecretOption, ...redisAccessOptions }

export const sharedCommands = bindSharedCommands((command, name) => {
  const options = Object.entries(command.options ?? {}).filter(([option]) => !(option in clusterOnlyOptions))
  return {
    ...command,
    options: { ...fileOption, ...Object.fromEntries(options) },
    load: () => loadSharedWork(name),
  }
})

interface SharedWorkModule {
  loadSharedWork(name: string): Promise<Work>
}

/** Throws PACKAGE_MISSING. */
async function loadSharedWork(name: string): Promise<Work> {
  const from = ['store', import.meta.url] as const
  const module = await importPackage<SharedWorkModule>({
    from,
    name: 'coordinator',
    entry: 'cli/shared-work',
  })
  const work = await module.loadSharedWork(name)
  return (given, signal) => work({ ...(given as object), program: 'backpack' }, signal)
}
