// The reference of the commands, from the definitions that yargs gets.
import {
  type Command,
  commandsIn,
  nameOf,
  type ProgramOfArguments,
  type ProgramOfCommands,
} from '@backpack/command-line'
import { backpackCluster } from '../../packages/server/src/cli/backpack-cluster.js'
import { backpackCoordinator } from '../../packages/coordinator/src/cli/backpack-coordinator.js'
import { backpackImages } from '../../packages/coordinator/src/cli/backpack-images.js'
import { commandsOf2013 as coordinatorCommands } from '../../packages/server/src/cli/commands-2013.js'
import { backpackReplicator, pushCommand } from '../../packages/replicator/src/cli/backpack-replicator.js'
import { backpack } from '../../packages/server/src/cli/backpack.js'
import { commandsOf2013 as storeCommands } from '../../packages/store/src/cli/commands-2013.js'
import { everydayCommands, occasionalCommands } from '../../packages/server/src/cli/server-commands/shared.js'
import { OptionLists, usualOptions } from './option-lists.js'
import { code, fence, linkTo, prose, table } from './markdown.js'

const daemons = [backpackCoordinator, backpackReplicator, backpackImages]
const sharedCommands = new Map(
  flatten([...everydayCommands, ...occasionalCommands]).map((each) => [titleOf(each), each]),
)

export function renderCommands(): string[] {
  const ownOfCluster = inOrder(backpackCluster).filter((each) => !sharedCommands.has(titleOf(each)))
  const lists = new OptionLists([...inOrder(backpack), ...ownOfCluster, ...daemons])
  return [
    ...renderProgram(backpack),
    ...renderDetails(backpack.name, backpack),
    '### Common options',
    'These options mean the same in many commands:',
    lists.renderCommon(),
    ...usualOptions.map(
      (name) =>
        `Every command of \`backpack\` accepts ${code(`--${name}`)}, except ${lacking(name, inOrder(backpack))}.`,
    ),
    'Each command below names the other common options that it accepts. An argument that has no description is the name of a bucket.',
    ...inOrder(backpack).flatMap((each) => renderCommand(backpack.name, each, lists)),
    ...renderProgram(backpackCluster),
    'Every command accepts these options:',
    ...lists.render(backpackCluster.name, backpackCluster),
    'The commands that it shares with `backpack` are described above. Here, some of them accept further [common options](#common-options):',
    renderFurtherOptions(),
    ...renderDetails(backpackCluster.name, backpackCluster),
    `The following commands accept \`--json\`, except ${lacking('json', ownOfCluster)}.`,
    ...ownOfCluster.flatMap((each) => renderCommand(backpackCluster.name, each, lists)),
    ...daemons.flatMap((each) => renderDaemon(each, lists)),
    '## Commands of the original Backpack',
    renderCommandsOf2013(),
  ]
}

function lacking(option: string, commands: readonly Command[]): string {
  const others = commands.filter(({ options = {} }) => !(option in options))
  return new Intl.ListFormat('en-GB').format(others.map((each) => code(titleOf(each))))
}

/** In the order of the help. */
function inOrder(program: ProgramOfCommands): Command[] {
  return flatten(program.sections.flatMap((section) => commandsIn(program, section)))
}

function renderProgram(program: ProgramOfCommands): string[] {
  const linkToCommand = (title: string) =>
    linkTo(`${(sharedCommands.has(title) ? backpack : program).name} ${title}`, code(title))
  const rows = program.sections.map((section) => [
    section.heading,
    flatten(commandsIn(program, section)).map(titleOf).map(linkToCommand).join(', '),
  ])
  return [`## ${program.name}`, prose(program.about), table(['Task', 'Commands'], rows)]
}

function renderFurtherOptions(): string {
  const titlesByOptions = new Map<string, string[]>()
  for (const command of inOrder(backpackCluster)) {
    const shared = sharedCommands.get(titleOf(command))?.options
    const further = Object.keys(command.options ?? {}).filter(
      (name) => shared !== undefined && !(name in shared),
    )
    const options = further.map((name) => code(`--${name}`)).join(', ')
    if (options !== '')
      titlesByOptions.set(options, [...(titlesByOptions.get(options) ?? []), titleOf(command)])
  }
  const rows = [...titlesByOptions].map(([options, titles]) => [titles.map(code).join(', '), options])
  return table(['Commands', 'Further options'], rows)
}

/** Replaces each group by its commands. */
export function flatten(commands: ProgramOfCommands['commands']): Command[] {
  return commands.flatMap((each) =>
    'commands' in each
      ? each.commands.map((inner) => ({ ...inner, usage: `${nameOf(each)} ${inner.usage}` }))
      : each,
  )
}

function renderCommand(program: string, command: Command, lists: OptionLists): string[] {
  const heading = `${program} ${titleOf(command)}`
  const usage = `${program} ${command.usage}`
  return [
    `### ${heading}`,
    `${prose(command.describe)}.`,
    usage === heading ? '' : code(usage),
    ...lists.render(heading, command),
    // An example without arguments would only repeat the heading.
    ...renderDetails(
      program,
      { ...command, examples: command.examples[0]?.[0] === `$0 ${titleOf(command)}` ? [] : command.examples },
      sameNotes(program, command),
    ),
  ]
}

export function titleOf({ usage }: Command): string {
  return usage.replace(/ [<[].*/, '')
}

function renderDaemon(daemon: ProgramOfArguments, lists: OptionLists): string[] {
  const { name, about, explanation } = daemon
  const usage = `${name} ${Object.values(daemon.arguments).join(' ')} [options]`
  return [
    `## ${name}`,
    prose(about),
    fence('text', [usage, '', explanation]),
    ...lists.render(name, daemon),
    ...renderDetails(name, daemon),
  ]
}

/** The command of `backpack` whose notes include all notes of its namesake in another program. */
function sameNotes(program: string, command: Command): string | undefined {
  const { epilogue } = inOrder(backpack).find((each) => titleOf(each) === titleOf(command)) ?? {}
  const isRepeated =
    program !== backpack.name && command.epilogue?.split('\n\n').every((note) => epilogue?.includes(note))
  return isRepeated ? `${backpack.name} ${titleOf(command)}` : undefined
}

/** The help has the further examples. `notesOf` is the heading under which the page already has the notes. */
function renderDetails(
  program: string,
  { examples: [example], epilogue = '' }: Pick<Command, 'examples' | 'epilogue'>,
  notesOf?: string,
): string[] {
  const notes = epilogue.split('\n\n').map((text) => (/^ /m.test(text) ? fence('text', [text]) : prose(text)))
  return [
    ...(notesOf === undefined ? notes : [`The notes of ${linkTo(notesOf, code(notesOf))} apply.`]),
    example === undefined ? '' : fence('sh', [`# ${example[1]}`, example[0].replaceAll('$0', program)]),
  ]
}

function renderCommandsOf2013(): string {
  const families = {
    backpack: storeCommands,
    'backpack-coordinator': coordinatorCommands,
    'backpack-replicator': { push: pushCommand },
  }
  const rows = Object.entries(families).flatMap(([prefix, commands]) =>
    Object.entries<{ arguments: readonly string[]; about: string }>(commands).map(([name, each]) => [
      code([`${prefix}-${name}`, ...each.arguments].join(' ')),
      prose(each.about),
    ]),
  )
  return table(['Command', 'Description'], rows)
}
