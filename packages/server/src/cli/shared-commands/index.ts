// The commands that `backpack` and `backpack-cluster` share. Each is declared once in this folder, and has its code in the table
// of server-work.ts. The programs add the options that locate the server or cluster, such as --file.
import {
  type Command,
  type CommandGroup,
  nameOf,
  type SharedCommand,
  type SharedGroup,
} from '@backpack/command-line'
import { aclCommand } from './acl.js'
import { auditCommand } from './audit.js'
import { bucketCommands } from './bucket.js'
import { duCommand } from './du.js'
import { eraseCommand } from './erase.js'
import { generateCommand } from './generate.js'
import { keyCommands } from './key.js'
import { repairCommand } from './repair.js'
import { retentionCommand } from './retention.js'
import { rewindCommand } from './rewind.js'
import { statusCommand } from './status.js'
import { trashCommands } from './trash.js'
import type { WorkName } from '../server-work.js'
import { alarmCommands } from './alarm.js'
import { lostCommand } from './lost.js'

/** In the order of the help. The programs place the other commands of this folder themselves. */
export const commonCommands: readonly (SharedCommand | SharedGroup)[] = [
  statusCommand,
  bucketCommands,
  keyCommands,
  aclCommand,
  duCommand,
  eraseCommand,
  trashCommands,
  rewindCommand,
  generateCommand,
  retentionCommand,
  auditCommand,
  repairCommand,
  lostCommand,
  alarmCommands,
]

/** Returns the commands for one program. `complete` gets each with its full name, such as `key create`, and adds its code. */
export function bindCommands(
  commands: readonly (SharedCommand | SharedGroup)[],
  complete: (command: SharedCommand, name: WorkName) => Command,
): (Command | CommandGroup)[] {
  return commands.map((each) => {
    if (!('commands' in each)) return complete(each, nameOf(each) as WorkName)
    const bind = (inner: SharedCommand) => complete(inner, `${nameOf(each)} ${nameOf(inner)}` as WorkName)
    return { ...each, commands: each.commands.map(bind) }
  })
}
