// The files in bin/ call these functions.
import { runCommandOf2013, runProgram } from '@backpack/command-line'
import { backpackReplicator, pushCommand } from './backpack-replicator.js'

/** Runs the daemon, `backpack-replicator`, with `argv` (as process.argv) and sets the exit code. */
export function runDaemon(argv: readonly string[], version: string): Promise<void> {
  return runProgram(backpackReplicator, { args: argv.slice(2), version })
}

/** Runs `backpack-replicator-push` with `argv` (as process.argv) and sets the exit code. */
export function runPush(argv: readonly string[], version: string): Promise<void> {
  return runCommandOf2013('backpack-replicator-push', pushCommand, { args: argv.slice(2), version })
}
