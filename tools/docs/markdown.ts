// Turns plain text from the source into Markdown.
import { readFileSync } from 'node:fs'
import { posix } from 'node:path'

export const root = new URL('../../', import.meta.url)

export function readText(path: string): string {
  return readFileSync(new URL(path, root), 'utf8')
}

export function code(text: string | number | boolean): string {
  return `\`${text}\``
}

export function fence(language: string, lines: readonly string[]): string {
  return [`\`\`\`${language}`, ...lines, '```'].join('\n')
}

/** Escapes what is outside of backticks, and turns mentions of pages of the manual into links. */
export function prose(text: string): string {
  return text
    .replace(/\s+/g, ' ')
    .replace(/`[^`]*`|[<*]/g, (found) => (found.length === 1 ? `\\${found}` : found))
    .replace(/docs\/([\w/-]+\.md)(#[\w-]+)?/g, (_, page: string, anchor = '') => {
      const title = /^# (.*)/.exec(readText(`docs/${page}`))?.[1] ?? page
      return `[${title}](${posix.relative('reference', page)}${anchor})`
    })
}

/** Empty if there are no rows. */
export function table(headers: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return ''
  return [headers, headers.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n')
}

/** The tables of one page. A row that an earlier table has is only named, by its first cell. */
export class DistinctTables {
  readonly #titlesByRow = new Map<string, string>()

  /** `title` is the heading above the table. */
  render(title: string, headers: readonly string[], rows: readonly (readonly string[])[]): string[] {
    const rowsByTitle = Map.groupBy(rows, (row) => this.#titlesByRow.getOrInsert(row.join('|'), title))
    const references = [...rowsByTitle]
      .filter(([earlier]) => earlier !== title)
      .map(
        ([earlier, repeated]) => `- As in ${linkTo(earlier)}: ${repeated.map(([name]) => name).join(', ')}`,
      )
    return [table(headers, rowsByTitle.get(title) ?? []), references.join('\n')]
  }
}

/** A link to a heading of the same page. */
export function linkTo(heading: string, text = heading): string {
  return `[${text}](#${heading
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-')})`
}
