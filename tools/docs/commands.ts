// The reference of the commands, from the definitions that yargs gets.
import type { Command, ProgramOfArguments, ProgramOfCommands } from '@backpack/command-line'
import type { Options } from 'yargs'
import { backpackCluster } from '../../packages/coordinator/src/admin/backpack-cluster.js'
import { backpackCoordinator } from '../../packages/coordinator/src/cli/backpack-coordinator.js'
import { backpackImages } from '../../packages/coordinator/src/cli/backpack-images.js'
import { commandsOf2013 as coordinatorCommands } from '../../packages/coordinator/src/cli/commands-2013.js'
import { backpackReplicator, pushCommand } from '../../packages/replicator/src/cli/backpack-replicator.js'
import { backpack } from '../../packages/store/src/cli/backpack.js'
import { commandsOf2013 as storeCommands } from '../../packages/store/src/cli/commands-2013.js'
import { code, fence, prose, table } from './markdown.js'

export function renderCommands(): string[] {
  return [
    ...[backpack, backpackCluster].flatMap(renderProgram),
    ...[backpackCoordinator, backpackReplicator, backpackImages].flatMap(renderDaemon),
    '## Commands of the original Backpack',
    renderCommandsOf2013(),
  ]
}

function renderProgram(program: ProgramOfCommands): string[] {
  const { name, about } = program
  const commands = program.commands.flatMap((each) => {
    if (!('commands' in each)) return each
    return each.commands.map((inner) => ({ ...inner, usage: `${each.usage.split(' ')[0]} ${inner.usage}` }))
  })
  const index = commands.map((each) => {
    const title = titleOf(each)
    return [`[${code(title)}](#${name}-${title.replaceAll(' ', '-')})`, prose(each.describe)]
  })
  return [
    `## ${name}`,
    prose(about),
    table(['Command', 'Description'], index),
    program.options === undefined ? '' : 'Every command accepts these options:',
    ...renderDetails(name, program),
    ...commands.flatMap((each) => [
      `### ${name} ${titleOf(each)}`,
      `${prose(each.describe)}.`,
      fence('text', [`${name} ${each.usage} [options]`]),
      ...renderDetails(name, each),
    ]),
  ]
}

function titleOf({ usage }: Command): string {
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
