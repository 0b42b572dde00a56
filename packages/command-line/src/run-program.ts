import { checkEnvironment } from './check-environment.js'
import { exitCodes } from './cli-error.js'
import { type Invocation, type ProgramOfArguments, type ProgramOfCommands, usageOf } from './command.js'
import { asTyped, printCommands, printSteps } from './first-steps.js'
import { printLine, printNote } from './output.js'

/**
 * Runs a program and sets the exit code of the process. Without arguments it prints the first steps, and the exit code is 1, as
 * in 2013. If the command line is wrong, the exit code is 2, but 1 if a daemon gets a wrong number of arguments. Otherwise the
 * work decides it.
 */
export async function runProgram(
  program: ProgramOfCommands | ProgramOfArguments,
  { args, version }: Invocation,
): Promise<void> {
  if (args.length === 0) {
    introduce(program)
    process.exitCode = exitCodes.failed
    return
  }
  // Before the arguments are parsed, because a systemd unit builds them from these variables.
  if (!checkEnvironment()) return
  // Everything below needs yargs, so yargs is loaded only here.
  const { runArguments, runCommands } = await import('./run-command-line.js')
  if ('commands' in program) await runCommands(program, { args, version })
  else await runArguments(program, { args, version })
}

function introduce(program: ProgramOfCommands | ProgramOfArguments): void {
  const { name, about, firstSteps } = program
  if ('commands' in program) {
    printNote(`${name} <command>\n\n${about}`)
    printSteps(firstSteps)
    printNote('')
    printCommands(name, program.commands)
  } else {
    printLine(usageOf(program))
    printNote(about)
    printSteps(firstSteps)
  }
  printNote(`\nSee: ${asTyped(`${name} --help`)}`)
}
