// The commands that `backpack` shares with `backpack-cluster`. Here they always work on the directory of a server.
import { clusterSecretOption, fileOption, redisAccessOptions } from '@backpack/command-line'
import { loadOwnerWork } from './load-work.js'
import { bindSharedCommands } from '../shared-commands/index.js'

/** A server has no Redis, and its directory contains the cluster secret. */
const clusterOnlyOptions = { ...clusterSecretOption, ...redisAccessOptions }

export const sharedCommands = bindSharedCommands((command, name) => {
  const options = Object.entries(command.options ?? {}).filter(([option]) => !(option in clusterOnlyOptions))
  return {
    ...command,
    options: { ...fileOption, ...Object.fromEntries(options) },
    load: () => loadOwnerWork(name),
  }
})
