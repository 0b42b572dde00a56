// The files in bin/ call these functions.
import { runCommandOf2013, runProgram } from '@backpack/command-line'
import { backpack, serverCommands } from './backpack.js'
import { commandsOf2013, fromArgumentsOf2013 } from './commands-2013.js'

/** Runs `backpack` with `argv` (as process.argv) and sets the exit code. */
export function runBackpack(argv: readonly string[], version: string): Promise<void> {
  // A directory in a command line of 2013 may be called `backup`. The server's commands never have a port in third place.
  const names = backpack.commands
    .filter((command) => !serverCommands.some((each) => each === command))
    .map(({ usage }) => usage.split(' ')[0] ?? '')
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
