// The functions that the launchers of the daemons in bin/ call.
import { runProgram } from '@backpack/command-line'
import { backpackCoordinator } from './backpack-coordinator.js'
import { backpackImages } from './backpack-images.js'

/** Runs the daemon, `backpack-coordinator`, with `argv` (as process.argv) and sets the exit code. */
export function runDaemon(argv: readonly string[], version: string): Promise<void> {
  return runProgram(backpackCoordinator, { args: argv.slice(2), version })
}

/** Runs `backpack-images` with `argv` (as process.argv) and sets the exit code. */
export function runImageServer(argv: readonly string[], version: string): Promise<void> {
  return runProgram(backpackImages, { args: argv.slice(2), version })
}
