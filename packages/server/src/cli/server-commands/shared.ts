// The commands that `backpack` shares with `backpack-cluster`. Here they always work on the directory of a server.
import { type Command, fileOption, redisAccessOptions, type SharedCommand } from '@backpack/command-line'
import { loadOwnerWork } from './load-work.js'
import { bindCommands, commonCommands } from '../shared-commands/index.js'
import type { WorkName } from '../server-work.js'
import { queueCommandsOfServer } from '../shared-commands/queue.js'
import { shardCommandsOfServer } from '../shared-commands/shard.js'
import { signCommand } from '../shared-commands/sign.js'
import { whyCommand } from '../shared-commands/why.js'

/** A server has no Redis. */
export function withoutClusterOptions(options: Command['options'] = {}): NonNullable<Command['options']> {
  return Object.fromEntries(Object.entries(options).filter(([option]) => !(option in redisAccessOptions)))
}

function forServer(command: SharedCommand, name: WorkName): Command {
  return {
    ...command,
    options: { ...fileOption, ...withoutClusterOptions(command.options) },
    load: () => loadOwnerWork(name),
  }
}

export const everydayCommands = bindCommands(commonCommands, forServer)

export const occasionalCommands = bindCommands(
  [signCommand, shardCommandsOfServer, queueCommandsOfServer, whyCommand],
  forServer,
)
