// Compares the commands and options in a text with the definitions that yargs gets.
import type { Command } from '@backpack/command-line'
import { backpackCoordinator } from '../../../packages/coordinator/src/cli/backpack-coordinator.js'
import { backpackImages } from '../../../packages/coordinator/src/cli/backpack-images.js'
import { backpackReplicator } from '../../../packages/replicator/src/cli/backpack-replicator.js'
import { backpack } from '../../../packages/server/src/cli/backpack.js'
import { backpackCluster } from '../../../packages/server/src/cli/backpack-cluster.js'
import { flatten, titleOf } from '../../docs/commands.js'

export interface KnownCommand {
  readonly program: string
  /** Such as `disk add`. It is empty for a daemon. */
  readonly title: string
  readonly options: ReadonlySet<string>
  readonly examples: readonly string[]
}

export const knownCommands: readonly KnownCommand[] = [
  ...[backpack, backpackCluster].flatMap(({ name, commands, options }) =>
    flatten(commands).map((each) =>
      describe(name, titleOf(each), { ...each, options: { ...options, ...each.options } }),
    ),
  ),
  ...[backpackCoordinator, backpackReplicator, backpackImages].map((each) => describe(each.name, '', each)),
]

function describe(
  program: string,
  title: string,
  { options = {}, examples }: Pick<Command, 'options' | 'examples'>,
): KnownCommand {
  const names = Object.entries(options).flatMap(([name, { alias = [], type }]) =>
    [name, alias, type === 'boolean' ? `no-${name}` : []].flat(),
  )
  return {
    program,
    title,
    options: new Set([...names, 'help', 'version'].map((name) => `--${name}`)),
    examples: examples.map(([line]) => line.replaceAll('$0', program)),
  }
}

/** A command line ends with its backticks, its clause or its line. */
const restOfLine = /(?:(?![.,:] | {2})[^`"\n;|&()])*/.source
const programs = [...new Set(knownCommands.map(({ program }) => program))].join('|')
const firstWords = [...new Set(knownCommands.flatMap(({ title }) => title.match(/^\S+/) ?? []))].join('|')
const twoWords = knownCommands.flatMap(({ title }) => (title.includes(' ') ? title : [])).join('|')
const beginnings = [
  `(?<![\\w/@.-])(${programs})(?=[ \`])(?! command)`,
  // The program may be left out in backticks, and before a command of two words.
  `(?<=(?:^|[ (])\`)(?=(?:${firstWords})[ \`])`,
  `(?<=^|")(?=(?:${twoWords}) )`,
]
const ownLine = new RegExp(`(?:${beginnings.join('|')})(${restOfLine})`, 'g')
const foreignLine = new RegExp(`\\b(?:npm|chown|rsync|curl|systemctl|aws|docker) ${restOfLine}`, 'g')

export interface Advice {
  /** The commands that do not exist, and the options that their command lacks. */
  readonly mistakes: readonly string[]
  /** The options that belong to no command that the text names. They refer to the command that has printed the text. */
  readonly looseOptions: readonly string[]
}

export function checkAdvice(text: string): Advice {
  const mistakes: string[] = []
  const named: KnownCommand[] = []
  const rest = text
    .replaceAll(foreignLine, '')
    .replaceAll(ownLine, (line: string, program: string | undefined, words: string) => {
      const commands = commandsFor(program, words)
      named.push(...commands)
      if (commands.length === 0) mistakes.push(`no such command: ${line}`)
      else
        mistakes.push(...lackedBy(commands, optionsIn(words)).map((option) => `no option ${option}: ${line}`))
      return ''
    })
  return { mistakes, looseOptions: lackedBy(named, optionsIn(rest)) }
}

/** The options that none of these commands has. */
function lackedBy(commands: readonly KnownCommand[], options: readonly string[]): string[] {
  return options.filter((option) => !commands.some((command) => command.options.has(option)))
}

/** Returns several commands if the words name only a program or a group. */
function commandsFor(program: string | undefined, words: string): KnownCommand[] {
  const given = /^(?:[a-z][a-z-]* )*/.exec(`${words.trim().replace(/[.,:]$/, '')} `)?.[0] ?? ''
  return knownCommands
    .filter((command) => (program === undefined ? command.title !== '' : command.program === program))
    .filter(({ title }) => title === '' || given.startsWith(`${title} `) || `${title} `.startsWith(given))
}

function optionsIn(text: string): string[] {
  return text.match(/(?<![\w-])--[a-z][a-z\d-]*(?![\w-])/g) ?? []
}
