// Describes commands as their users see them. The work of a command is in a separate module. It is loaded only when the command
// runs, because help and usage errors do not need it.
import type { Options, PositionalOptions } from 'yargs'

/** A command line, and what it does. `$0` stands for the program. */
export type Example = [line: string, meaning: string]

/** Does the work of a command. `given` is what yargs parsed. Returns the exit code, or nothing for 0. */
export type Work = (given: unknown, signal: AbortSignal) => Promise<number | void>

/** The names of options by their heading in the help, with the most used first. Options that are in no group come last. */
export type OptionGroups = Readonly<Record<string, readonly string[]>>

export interface Command {
  /** The name and the arguments of the command: `get <name>`. */
  readonly usage: string
  readonly describe: string
  /** The arguments, by their names in `usage`. */
  readonly positionals?: Readonly<Record<string, PositionalOptions>>
  readonly options?: Readonly<Record<string, Options>>
  readonly optionGroups?: OptionGroups
  readonly examples: readonly Example[]
  readonly epilogue?: string
  readonly load: () => Promise<Work>
}

/** A command that only has commands of its own: `server add`, `server list`. */
export interface CommandGroup {
  readonly usage: string
  readonly describe: string
  readonly commands: readonly Command[]
  readonly examples: readonly Example[]
}

/** A command of both `backpack` and `backpack-cluster`, without its code. */
export type SharedCommand = Omit<Command, 'load'>

export interface SharedGroup extends Omit<CommandGroup, 'commands'> {
  readonly commands: readonly SharedCommand[]
}

/** The word that selects a command. */
export function nameOf({ usage }: { readonly usage: string }): string {
  return usage.split(' ')[0] ?? ''
}

/**
 * Something to try. The `lines` can be pasted into a shell in an empty directory. They have no comments, because not every shell
 * accepts them.
 */
export interface Step {
  /** The text above the lines: `In another terminal:` */
  readonly say: string
  readonly lines: readonly string[]
}

interface AnyProgram {
  readonly name: string
  /** What the program is, in one line of at most 80 columns. */
  readonly about: string
  /** Printed when the program runs without arguments. The whole output must fit on a screen of 24 lines with 80 columns. */
  readonly firstSteps: readonly Step[]
  /** The options that every command has. */
  readonly options?: Readonly<Record<string, Options>>
  readonly optionGroups?: OptionGroups
  readonly examples: readonly Example[]
  readonly epilogue: string
}

/** A program that has commands, such as `backpack serve` and `backpack get`. */
export interface ProgramOfCommands extends AnyProgram {
  readonly commands: readonly (Command | CommandGroup)[]
  /** The order of the help. Every command is in one section. */
  readonly sections: readonly Section[]
}

export interface Section {
  readonly heading: string
  /** The names of its commands. */
  readonly names: readonly string[]
  /** Only `--help --all` lists it. */
  readonly isRare?: boolean
}

export function commandsIn({ commands }: ProgramOfCommands, { names }: Section): (Command | CommandGroup)[] {
  return names.flatMap((name) => commands.filter((command) => nameOf(command) === name))
}

/** A daemon. It takes the same arguments as in 2013, and options. */
export interface ProgramOfArguments extends AnyProgram {
  /**
   * The arguments in order. The keys are the names under which `work` gets them. The values are for the usage line: <needed> or
   * [optional].
   */
  readonly arguments: Readonly<Record<string, string>>
  /** What --help says about the arguments. */
  readonly explanation: string
  readonly load: () => Promise<Work>
}

/** The line that begins with `Usage:`. */
export function usageOf({ name, arguments: given }: ProgramOfArguments): string {
  return `Usage: ${name} ${Object.values(given).join(' ')} [options]`
}

export interface Invocation {
  /** What the user typed after the name of the program. */
  readonly args: readonly string[]
  readonly version: string
}
