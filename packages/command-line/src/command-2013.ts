// Runs the commands of 2013. They take positional arguments only, and no options except --help and --version.
import { checkEnvironment } from './check-environment.js'
import { exitCodes } from './cli-error.js'
import type { Step } from './command.js'
import { printSteps } from './first-steps.js'
import { printLine, printNote } from './output.js'
import { runCommand } from './run-command.js'
import type { Invocation } from './command.js'

/** Returns the exit code, or nothing for 0. It always gets at least the arguments that are needed. */
export type WorkOf2013 = (args: readonly string[], signal: AbortSignal) => Promise<number | void>

export interface CommandOf2013 {
  /** The arguments in order, as the usage line shows them: <needed> or [optional]. */
  readonly arguments: readonly string[]
  readonly about: string
  /** The same as for a program. The last line must be an example of this command, because --help prints it. */
  readonly firstSteps: readonly Step[]
  readonly load: () => Promise<WorkOf2013>
}

/**
 * Runs the command `bin` and sets the exit code of the process. If there are too few or too many arguments, it prints the usage
 * on standard output and the exit code is 1, as in 2013.
 */
export async function runCommandOf2013(
  bin: string,
  { arguments: wanted, about, firstSteps, load }: CommandOf2013,
  { args, version }: Invocation,
): Promise<void> {
  if (!checkEnvironment()) return
  if (args[0] === '--version') {
    printLine(version)
    return
  }
  const usage = `Usage: ${bin} ${wanted.join(' ')}`
  if (args[0] === '--help') {
    printLine([usage, '', about, '', `Example: ${firstSteps.at(-1)?.lines.at(-1)}`].join('\n'))
    return
  }
  const needed = wanted.filter((each) => each.startsWith('<')).length
  if (args.length < needed || args.length > wanted.length) {
    if (args.length > 0) printNote(`${needed} arguments are needed, ${args.length} are given.`)
    printLine(usage)
    if (args.length === 0) {
      printNote(`${about}\n`)
      printSteps(firstSteps)
    }
    process.exitCode = exitCodes.failed
    return
  }
  await runCommand(async (signal) => (await load())(args, signal))
}
