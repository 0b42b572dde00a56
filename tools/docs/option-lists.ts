// The options in the reference of the commands. Each is described once, and later commands link to that description.
import type { Command } from '@backpack/command-line'
import type { Options } from 'yargs'
import { code, linkTo, prose } from './markdown.js'

type Declaration = Pick<Command, 'positionals' | 'options' | 'optionGroups'>

interface Entry {
  readonly name: string
  readonly group: string | undefined
  /** The list item. Two commands share an option only if all of this text is equal. */
  readonly text: string
}

/** An option of at least this many commands is common. */
const commonCountMin = 8

/** Nearly every command has these options, so the page names the commands that lack them instead. */
export const usualOptions = ['file', 'json']

export class OptionLists {
  readonly #common: readonly string[]
  /** By the text of an option: the words that link to its description. */
  readonly #links = new Map<string, string>()

  constructor(commands: readonly Declaration[]) {
    const counts = new Map<string, number>()
    for (const { text } of commands.flatMap(entriesOf)) counts.set(text, (counts.get(text) ?? 0) + 1)
    const common = [...counts].filter(([, count]) => count >= commonCountMin)
    this.#common = common.sort(([, one], [, other]) => other - one).map(([text]) => text)
    for (const text of this.#common) this.#links.set(text, '[Common options](#common-options)')
  }

  renderCommon(): string {
    return this.#common.join('\n')
  }

  /** Call it in the order of the page. `heading` is the heading of the command's section. */
  render(heading: string, command: Declaration): string[] {
    const positionals = Object.entries(command.positionals ?? {})
      .filter(([, { describe }]) => describe !== 'The name of the bucket')
      .map(([name, each]) => itemOf(`<${name}>`, each))
    // A group says in which form of the command an option applies.
    const entries = entriesOf(command).filter(
      ({ name, group, text }) =>
        !(usualOptions.includes(name) && group === undefined && this.#common.includes(text)),
    )
    const itemsOf = (group: string | undefined) =>
      this.#items(
        heading,
        entries.filter((entry) => entry.group === group),
      )
    const groups = new Set(entries.flatMap(({ group }) => group ?? []))
    return [
      [...positionals, ...itemsOf(undefined)].join('\n'),
      ...[...groups].flatMap((group) => [`**${group}**`, itemsOf(group).join('\n')]),
    ]
  }

  #items(heading: string, entries: readonly Entry[]): string[] {
    const described: string[] = []
    const namesByLink = new Map<string, string[]>()
    for (const { name, text } of entries) {
      const link = this.#links.get(text)
      if (link === undefined) {
        described.push(text)
        this.#links.set(text, `As in ${linkTo(heading, code(heading))}`)
      } else namesByLink.set(link, [...(namesByLink.get(link) ?? []), code(`--${name}`)])
    }
    return [...described, ...[...namesByLink].map(([link, names]) => `- ${link}: ${names.join(', ')}`)]
  }
}

/** In the order of the groups. */
function entriesOf({ options = {}, optionGroups = {} }: Declaration): Entry[] {
  const groups = new Map(
    Object.entries(optionGroups).flatMap(([group, names]) => names.map((name) => [name, group] as const)),
  )
  return [...new Set([...groups.keys(), ...Object.keys(options)])].flatMap((name) => {
    const option = options[name]
    if (option === undefined || option.hidden === true) return []
    return {
      name,
      group: groups.get(name) ?? option.group?.replace(/:$/, ''),
      text: itemOf(`--${name}`, option),
    }
  })
}

function itemOf(name: string, option: Options): string {
  const { describe = '', alias = [], choices, demandOption, type } = option
  const [text = '', described = ''] = describe.split('; default: ')
  const value = option.default as string | number | boolean | undefined
  const isFlag = type === 'boolean' || name.startsWith('<')
  const names = [...[alias].flat().map((each) => (each.length === 1 ? `-${each}` : `--${each}`)), name]
  const usage = code(names.join(', ') + (isFlag ? '' : ` ${choices?.join('|') ?? 'VALUE'}`))
  const initial = value === undefined || value === false || value === '' ? prose(described) : code(value)
  return `- ${usage}: ${prose(demandOption ? `${text} (required)` : text)}${initial && `. Default: ${initial}`}`
}
