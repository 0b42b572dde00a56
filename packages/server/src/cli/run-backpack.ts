// The launcher of `backpack` in the store's package calls this.
import { nameOf, runProgram } from '@backpack/command-line'
import { fromArgumentsOf2013 } from './arguments-2013.js'
import { backpack, serverCommands } from './backpack.js'

/** Runs `backpack` with `argv` (as process.argv) and sets the exit code. */
export function runBackpack(argv: readonly string[], version: string): Promise<void> {
  // The names of the server's commands may also be directories in a command line of 2013.
  const names = backpack.commands
    .filter((command) => !serverCommands.some((each) => each === command))
    .map(nameOf)
  return runProgram(backpack, { args: fromArgumentsOf2013(argv.slice(2), names), version })
}
