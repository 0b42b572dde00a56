// The launchers of the admin commands in the coordinator's package call these functions.
import { runCommandOf2013, runProgram } from '@backpack/command-line'
import { backpackCluster } from './backpack-cluster.js'
import { commandsOf2013 } from './commands-2013.js'

/** Runs `backpack-cluster` with `argv` (as process.argv) and sets the exit code. */
export function runBackpackCluster(argv: readonly string[], version: string): Promise<void> {
  return runProgram(backpackCluster, { args: argv.slice(2), version })
}

/** Runs one of the admin commands, `backpack-coordinator-<name>`, with `argv` (as process.argv) and sets the exit code. */
export function runCommand2013(
  name: keyof typeof commandsOf2013,
  argv: readonly string[],
  version: string,
): Promise<void> {
  const command = commandsOf2013[name]
  return runCommandOf2013(`backpack-coordinator-${name}`, command, { args: argv.slice(2), version })
}
