// The part of a program that needs yargs. It describes the commands to yargs, and tells the user what is wrong with a command
// line.
import yargs, { type Argv, type CommandModule } from 'yargs'
import { exitCodes } from './cli-error.js'
import {
  type Command,
  type CommandGroup,
  commandsIn,
  type Invocation,
  nameOf,
  type ProgramOfArguments,
  type ProgramOfCommands,
  usageOf,
} from './command.js'
import { markDashes } from './dash-arguments.js'
import { printLine, printNote, showName } from './output.js'
import { runCommand } from './run-command.js'

const widthMax = 100
const overviewWidthMax = 80

/** Runs the command that is named, and sets the process's exit code. */
export async function runCommands(program: ProgramOfCommands, { args, version }: Invocation): Promise<void> {
  const { name, about, commands } = program
  if (asksForOverview(program, args)) return printOverview(program, { args, version })
  // While an asynchronous handler runs, yargs prepares the help in case the handler fails. To avoid this, the handler only notes
  // which command was chosen.
  let chosen: { readonly command: Command; readonly given: unknown } | undefined
  const choose = (command: Command, given: unknown) => {
    chosen = { command, given }
  }
  const cli = newCli(program, { args, version })
    .usage(`$0 <command>\n\n${about}`)
    .command(commands.map((each) => toModule(each, choose)))
    .demandCommand(1, 'A command is missing.')
    .strict()
    .recommendCommands()
  try {
    await cli.parseAsync()
  } catch (error) {
    printNote((error as Error).message)
    explainUsage(name, commands, args)
    process.exitCode = exitCodes.usage
    return
  }
  // If no command was chosen, yargs has already printed what the user asked for.
  if (chosen === undefined) return
  const { command, given } = chosen
  await runCommand(async (signal) => (await command.load())(given, signal))
}

function asksForOverview({ commands }: ProgramOfCommands, args: readonly string[]): boolean {
  if (args.some((word) => findCommand(commands, word) !== undefined)) return false
  return args[0] === 'help' || args.includes('--help') || args.includes('-h')
}

/** yargs has no headings between commands, so it prints only what follows them. */
async function printOverview(program: ProgramOfCommands, { args, version }: Invocation): Promise<void> {
  const { name, about } = program
  const showsAll = args.includes('--all')
  const sections = program.sections.filter(({ isRare }) => showsAll || isRare !== true)
  const width = Math.max(...sections.flatMap(({ names }) => names.map(({ length }) => length)))
  const lines = sections.flatMap((section) => [
    `${section.heading}:`,
    ...commandsIn(program, section).map(
      (each) => `  ${name} ${nameOf(each).padEnd(width)}  ${each.describe}`,
    ),
    '',
  ])
  const epilogue = [
    `Options and examples of a command: ${name} <command> --help`,
    `All commands, and the exit codes:  ${name} --help --all`,
  ].join('\n')
  const cli = newCli(showsAll ? program : { ...program, examples: [], epilogue }, { args: [], version })
  const rest = await cli
    .wrap(Math.min(overviewWidthMax, process.stdout.columns ?? overviewWidthMax))
    .getHelp()
  printLine([`${name} <command>`, '', about, '', ...lines, rest].join('\n'))
}

/** Gives the arguments and options to the work by name, and sets the exit code of the process. */
export async function runArguments(
  program: ProgramOfArguments,
  { args, version }: Invocation,
): Promise<void> {
  const { name, about, explanation, arguments: wanted, load } = program
  const cli = newCli(program, { args, version })
    .usage(`${usageOf(program)}\n\n${about}\n\n${explanation}`)
    .strictOptions()
  groupOptions(cli, program)
  let parsed: Awaited<ReturnType<typeof cli.parseAsync>>
  try {
    parsed = await cli.parseAsync()
  } catch (error) {
    printNote((error as Error).message)
    printNote(`See: ${name} --help`)
    process.exitCode = exitCodes.usage
    return
  }
  // yargs has already printed the help or the version.
  if (parsed['help'] === true || parsed['version'] === true) return
  const { _: given, ...options } = parsed
  const names = Object.keys(wanted)
  const needed = Object.values(wanted).filter((each) => each.startsWith('<')).length
  if (given.length < needed || given.length > names.length) {
    printNote(`Expected ${needed} or ${names.length} arguments, but got ${given.length}.`)
    printLine(usageOf(program))
    process.exitCode = exitCodes.failed
    return
  }
  const named = given.map((value, index) => [names[index], String(value)])
  await runCommand(async (signal) => {
    const work = await load()
    return work({ ...options, ...(Object.fromEntries(named) as object) }, signal)
  })
}

/** Makes the yargs settings that all programs share. Errors are thrown and do not end the process. */
function newCli(
  { name, options = {}, examples, epilogue }: ProgramOfCommands | ProgramOfArguments,
  { args, version }: Invocation,
) {
  return yargs(markDashes(args))
    .scriptName(name)
    .locale('en')
    .options(options)
    .parserConfiguration({
      'parse-numbers': false,
      'parse-positional-numbers': false,
      'dot-notation': false,
    })
    .version(version)
    .help()
    .alias('h', 'help')
    .example(examples)
    .epilogue(epilogue)
    .wrap(Math.min(widthMax, process.stdout.columns ?? widthMax))
    .exitProcess(false)
    .showHelpOnFail(false)
    .fail(false)
}

function groupOptions(
  cli: Pick<Argv, 'group'>,
  { options = {}, optionGroups = {} }: Pick<Command, 'options' | 'optionGroups'>,
): void {
  for (const [heading, names] of Object.entries(optionGroups)) {
    // A command that two programs share may have fewer options in one of them.
    const present = names.filter((name) => name in options)
    cli.group(present, `${heading}:`)
  }
}

type Choose = (command: Command, given: unknown) => void

function toModule(command: Command | CommandGroup, choose: Choose): CommandModule {
  const { usage, describe, examples } = command
  if ('commands' in command) {
    return {
      command: usage,
      describe,
      builder: (cli) =>
        cli
          .command(command.commands.map((each) => toModule(each, choose)))
          .demandCommand(1, 'A command is missing.')
          .recommendCommands()
          .example(examples),
      // There is nothing to do here: yargs runs one of the subcommands or refuses the command line.
      handler: () => undefined,
    }
  }
  const { positionals = {}, options = {}, epilogue } = command
  return {
    command: usage,
    describe,
    builder(cli) {
      for (const [name, positional] of Object.entries(positionals)) cli.positional(name, positional)
      // An option of this name would otherwise print the version of the program.
      if ('version' in options) cli.version(false)
      groupOptions(cli, command)
      cli.options(options).example(examples)
      return epilogue === undefined ? cli : cli.epilogue(epilogue)
    },
    handler: (given) => choose(command, given),
  }
}

function explainUsage(
  program: string,
  commands: readonly (Command | CommandGroup)[],
  args: readonly string[],
): void {
  const [given = '', next] = args
  const found = findCommand(commands, given)
  const inside = found !== undefined && 'commands' in found ? findCommand(found.commands, next) : undefined
  const path = [program, ...(found === undefined ? [] : [given]), ...(inside === undefined ? [] : [next])]
  const command = inside ?? found
  if (command !== undefined && !('commands' in command)) {
    const [, ...wanted] = command.usage.split(' ')
    printNote(`Usage: ${[...path, ...wanted].join(' ')} [options]`)
  }
  if (found === undefined && !given.startsWith('-')) printNote(`There is no command ${showName(given)}.`)
  printNote(`See: ${path.join(' ')} --help`)
}

function findCommand<Kind extends Command | CommandGroup>(
  commands: readonly Kind[],
  name: string | undefined,
): Kind | undefined {
  return commands.find((command) => nameOf(command) === name)
}
