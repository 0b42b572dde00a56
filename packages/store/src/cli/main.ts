// The files in bin/ call these functions.
import { nameOf, runCommandOf2013, runProgram } from '@backpack/command-line'
import { backpack, serverCommands } from '../../../server/src/cli/backpack.js'
import { commandsOf2013, fromArgumentsOf2013 } from './commands-2013.js'

/** Runs `backpack` with `argv` (as process.argv) and sets the exit code. */
export function runBackpack(argv: readonly string[], version: string): Promise<void> {
  // The names of the server's commands may also be directories in a command line of 2013.
  const names = backpack.commands
    .filter((command) => !serverCommands.some((each) => each === command))
    .map(nameOf)
  return runProgram(backpack, { args: fromArgumentsOf2013(argv.slice(2), names), version })
}

/** Runs one of the other commands of 2013, such as `backpack-add`, and sets the exit code. */
export function run2013(
  name: keyof typeof commandsOf2013,
  argv: readonly string[],
  version: string,
): Promise<void> {
  return runCommandOf2013(`backpack-${name}`, commandsOf2013[name], { args: argv.slice(2), version })
}
