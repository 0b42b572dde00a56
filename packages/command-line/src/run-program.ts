// The entry of every program: prints the first steps, checks the environment, and starts the command.
import { exitCodes } from './cli-error.js'
import {
  commandsIn,
  type Invocation,
  nameOf,
  type ProgramOfArguments,
  type ProgramOfCommands,
  usageOf,
  type Step,
} from './command.js'
import { printLine, printNote } from './output.js'
import { runCommand } from './run-command.js'

/** Secrets may contain anything. */
const secretName = /_(?:SECRET|PASSWORD|TOKEN|KEY)$/

/** npx sets this variable. A user who runs us through npx can find our commands only through npx. */
const runByNpx = process.env['npm_lifecycle_event'] === 'npx'

/** Returns the exit code, or nothing for 0. It always gets at least the arguments that are needed. */
export type WorkOf2013 = (args: readonly string[], signal: AbortSignal) => Promise<number | void>

/** It takes positional arguments only, and no options except --help and --version. */
export interface CommandOf2013 {
  /** The arguments in order, as the usage line shows them: <needed> or [optional]. */
  readonly arguments: readonly string[]
  readonly about: string
  /** The same as for a program. The last line must be an example of this command, because --help prints it. */
  readonly firstSteps: readonly Step[]
  readonly load: () => Promise<WorkOf2013>
}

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
    printCommands(program)
  } else {
    printLine(usageOf(program))
    printNote(about)
    printSteps(firstSteps)
  }
  printNote(`\nSee: ${asTyped(`${name} --help`)}`)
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
    if (args.length > 0) printNote(`Expected ${needed} arguments, but got ${args.length}.`)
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

/**
 * systemd and Docker treat a comment after a value in an environment file as part of the value. A daemon would then wait for a
 * cluster at the root `/backpack # live`, or report the words of the comment as unknown arguments. Returns false, after printing
 * the cause and setting the exit code, if a BACKPACK_* variable contains a comment.
 */
function checkEnvironment(): boolean {
  const refused = Object.entries(process.env).filter(
    ([name, value = '']) => name.startsWith('BACKPACK_') && !secretName.test(name) && hasComment(name, value),
  )
  if (refused.length === 0) return true
  for (const [name] of refused) printNote(`${name}: contains a comment (#)`)
  printNote(
    'In an environment file, a comment after a value becomes part of it. Move it to a line of its own.',
  )
  process.exitCode = exitCodes.usage
  return false
}

function hasComment(name: string, value: string): boolean {
  if (/\s#/.test(value)) return true
  // systemd turns `"value" # comment` into `value# comment`. A path such as `C# photos` looks the same, and among options it is quoted.
  const mayBePath = name.endsWith('_FILE') || /["']/.test(value.split('#', 1)[0] ?? '')
  return !mayBePath && /#\s/.test(value)
}

/**
 * Prints help for a user who runs a program without arguments. It goes to standard error, because standard output may contain
 * only the usage of 2013.
 */
function printSteps(steps: readonly Step[]): void {
  for (const { say, lines } of steps) {
    printNote(say)
    for (const line of lines) printNote(`  ${asTyped(line)}`)
  }
}

function printCommands(program: ProgramOfCommands): void {
  const shown = program.sections.flatMap((section) => (section.isRare ? [] : commandsIn(program, section)))
  const width = Math.max(...shown.map((each) => nameOf(each).length))
  for (const each of shown) printNote(`  ${program.name} ${nameOf(each).padEnd(width)}  ${each.describe}`)
}

/** Returns a shell line as the user has to type it: with npx before our commands if this program runs through npx. */
function asTyped(line: string): string {
  return runByNpx ? line.replace(/(^|[|&] )(?=backpack)/g, '$1npx ') : line
}
