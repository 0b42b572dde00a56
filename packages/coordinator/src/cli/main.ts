// The functions that the files in bin/ call.
import { runCommandOf2013, runProgram } from '@backpack/command-line'
import { backpackCluster } from '../../../server/src/cli/backpack-cluster.js'
import { backpackCoordinator } from './backpack-coordinator.js'
import { backpackImages } from './backpack-images.js'
import { commandsOf2013 } from '../../../server/src/cli/commands-2013.js'

/** Runs one of the admin commands, `backpack-coordinator-<name>`, with `argv` (as process.argv) and sets the exit code. */
export function runCommand2013(
  name: keyof typeof commandsOf2013,
  argv: readonly string[],
  version: string,
): Promise<void> {
  const command = commandsOf2013[name]
  return runCommandOf2013(`backpack-coordinator-${name}`, command, { args: argv.slice(2), version })
}

/** Runs the daemon, `backpack-coordinator`, with `argv` (as process.argv) and sets the exit code. */
export function runDaemon(argv: readonly string[], version: string): Promise<void> {
  return runProgram(backpackCoordinator, { args: argv.slice(2), version })
}

/** Runs `backpack-cluster` with `argv` (as process.argv) and sets the exit code. */
export function runBackpackCluster(argv: readonly string[], version: string): Promise<void> {
  return runProgram(backpackCluster, { args: argv.slice(2), version })
}

/** Runs `backpack-images` with `argv` (as process.argv) and sets the exit code. */
export function runImageServer(argv: readonly string[], version: string): Promise<void> {
  return runProgram(backpackImages, { args: argv.slice(2), version })
}
