// The reference of the commands, from the definitions that yargs gets.
import {
  clusterSecretOption,
  type Command,
  nameOf,
  type ProgramOfArguments,
  type ProgramOfCommands,
  redisAccessOptions,
} from '@backpack/command-line'
import type { Options } from 'yargs'
import { backpackCluster } from '../../packages/server/src/cli/backpack-cluster.js'
import { backpackCoordinator } from '../../packages/coordinator/src/cli/backpack-coordinator.js'
import { backpackImages } from '../../packages/coordinator/src/cli/backpack-images.js'
import { commandsOf2013 as coordinatorCommands } from '../../packages/server/src/cli/commands-2013.js'
import { backpackReplicator, pushCommand } from '../../packages/replicator/src/cli/backpack-replicator.js'
import { backpack } from '../../packages/server/src/cli/backpack.js'
import { commandsOf2013 as storeCommands } from '../../packages/store/src/cli/commands-2013.js'
import { everydayCommands, occasionalCommands } from '../../packages/server/src/cli/server-commands/shared.js'
import { code, fence, prose, table } from './markdown.js'

export function renderCommands(): string[] {
  return [
    ...renderBackpack(),
    ...renderBackpackCluster(),
    ...[backpackCoordinator, backpackReplicator, backpackImages].flatMap(renderDaemon),
    '## Commands of the original Backpack',
    renderCommandsOf2013(),
  ]
}

function renderBackpack(): string[] {
  const { name, about, commands, tools } = backpack
  const toolsAt = tools === undefined ? commands.length : commands.indexOf(tools.first)
  return [
    `## ${name}`,
    prose(about),
    renderIndex(flatten(commands.slice(0, toolsAt)), () => name),
    ...(tools === undefined
      ? []
      : [`${tools.heading}:`, renderIndex(flatten(commands.slice(toolsAt)), () => name)]),
    ...renderDetails(name, backpack),
    ...flatten(commands).flatMap((each) => renderCommand(name, each)),
  ]
}

/** The commands that it shares with `backpack` are described there. */
function renderBackpackCluster(): string[] {
  const { name, about } = backpackCluster
  const commands = flatten(backpackCluster.commands)
  const sharedTitles = new Set(flatten([...everydayCommands, ...occasionalCommands]).map(titleOf))
  const isShared = (command: Command) => sharedTitles.has(titleOf(command))
  const clusterOnly = Object.entries({ ...clusterSecretOption, ...redisAccessOptions }).map(
    ([option, each]) => [
      ...rowOf(`--${option}`, each),
      commands
        .filter((command) => isShared(command) && option in (command.options ?? {}))
        .map((command) => code(titleOf(command)))
        .join(', '),
    ],
  )
  return [
    `## ${name}`,
    prose(about),
    renderIndex(commands, (command) => (isShared(command) ? backpack.name : name)),
    'Every command accepts these options:',
    ...renderDetails(name, backpackCluster),
    'The commands that it shares with `backpack` are described there. Here, some of them also accept these options:',
    table(['Option', 'Description', 'Default', 'Commands'], clusterOnly),
    ...commands.filter((each) => !isShared(each)).flatMap((each) => renderCommand(name, each)),
  ]
}

/** Replaces each group by its commands. */
export function flatten(commands: ProgramOfCommands['commands']): Command[] {
  return commands.flatMap((each) =>
    'commands' in each
      ? each.commands.map((inner) => ({ ...inner, usage: `${nameOf(each)} ${inner.usage}` }))
      : each,
  )
}

/** `programOf` names the program whose section describes a command. */
function renderIndex(commands: readonly Command[], programOf: (command: Command) => string): string {
  const rows = commands.map((each) => {
    const title = titleOf(each)
    return [`[${code(title)}](#${programOf(each)}-${title.replaceAll(' ', '-')})`, prose(each.describe)]
  })
  return table(['Command', 'Description'], rows)
}

function renderCommand(program: string, command: Command): string[] {
  return [
    `### ${program} ${titleOf(command)}`,
    `${prose(command.describe)}.`,
    fence('text', [`${program} ${command.usage} [options]`]),
    ...renderDetails(program, command),
  ]
}

export function titleOf({ usage }: Command): string {
  return usage.replace(/ [<[].*/, '')
}

function renderDaemon(daemon: ProgramOfArguments): string[] {
  const { name, about, explanation } = daemon
  const usage = `${name} ${Object.values(daemon.arguments).join(' ')} [options]`
  return [`## ${name}`, prose(about), fence('text', [usage, '', explanation]), ...renderDetails(name, daemon)]
}

function renderDetails(
  program: string,
  details: Pick<Command, 'positionals' | 'options' | 'examples' | 'epilogue'>,
): string[] {
  const { positionals = {}, options = {}, examples, epilogue = '' } = details
  const rows = [
    ...Object.entries(positionals).map(([name, each]) => rowOf(`<${name}>`, each)),
    ...Object.entries(options)
      .filter(([, { hidden }]) => hidden !== true)
      .map(([name, each]) => rowOf(`--${name}`, each)),
  ]
  const lines = examples.flatMap(([line, meaning]) => [`# ${meaning}`, line.replaceAll('$0', program)])
  return [
    table(['Option', 'Description', 'Default'], rows),
    ...epilogue.split('\n\n').map((text) => (/^ /m.test(text) ? fence('text', [text]) : prose(text))),
    lines.length === 0 ? '' : fence('sh', lines),
  ]
}

function rowOf(name: string, option: Options): string[] {
  const { describe = '', alias = [], choices, demandOption, type } = option
  const [text = '', described = ''] = describe.split('; default: ')
  const value = option.default as string | number | boolean | undefined
  const isFlag = type === 'boolean' || name.startsWith('<')
  const names = [...[alias].flat().map((each) => (each.length === 1 ? `-${each}` : `--${each}`)), name]
  return [
    code(names.join(', ') + (isFlag ? '' : ` ${choices?.join('|') ?? 'VALUE'}`)),
    prose(demandOption ? `${text} (required)` : text),
    value === undefined || value === false || value === '' ? prose(described) : code(value),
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
