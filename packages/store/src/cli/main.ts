// The files in bin/ call this, except `backpack`, which @backpack/server composes.
import { runCommandOf2013 } from '@backpack/command-line'
import { commandsOf2013 } from './commands-2013.js'

/** Runs one of the commands of 2013, such as `backpack-add`, and sets the exit code. */
export function run2013(
  name: keyof typeof commandsOf2013,
  argv: readonly string[],
  version: string,
): Promise<void> {
  return runCommandOf2013(`backpack-${name}`, commandsOf2013[name], { args: argv.slice(2), version })
}
