// Results go to standard output. Everything else goes to standard error.
import { escapeControls } from '@backpack/system'
import { once } from 'node:events'

const batchCharactersMax = 64 * 1024

/** One line of a result. */
export function printLine(text: string): void {
  process.stdout.write(`${text}\n`)
}

/** One line of JSON, for machines. A bigint becomes a string of digits. */
export function printJson(value: unknown): void {
  printLine(toJson(value))
}

export function toJson(value: unknown): string {
  return JSON.stringify(value, (_key, each: unknown) => (typeof each === 'bigint' ? each.toString() : each))
}

/** Prints a note for the person at the terminal. Other programs need not read it. */
export function printNote(text: string): void {
  process.stderr.write(`${text}\n`)
}

/** Prints many lines in large writes and respects backpressure. Rejects when `signal` is aborted. */
export async function printLines(
  lines: AsyncIterable<string> | Iterable<string>,
  signal: AbortSignal,
): Promise<void> {
  let batch = ''
  for await (const line of lines) {
    signal.throwIfAborted()
    batch += `${line}\n`
    if (batch.length < batchCharactersMax) continue
    if (!process.stdout.write(batch)) await once(process.stdout, 'drain', { signal })
    batch = ''
  }
  process.stdout.write(batch)
}

/** Makes a name or path safe for a terminal: escapes the characters that could control it. */
export function showName(name: string): string {
  return escapeControls(name)
}

/** Lines in columns. A column whose heading begins with '>' is aligned to the right. */
export function formatTable(headings: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const titles = headings.map((heading) => heading.replace(/^>/, ''))
  const widths = titles.map((title, column) =>
    rows.reduce((width, row) => Math.max(width, row[column]?.length ?? 0), title.length),
  )
  return [titles, ...rows].map((row) =>
    row
      .map((cell, column) => {
        const width = widths[column] ?? 0
        return headings[column]?.startsWith('>') === true ? cell.padStart(width) : cell.padEnd(width)
      })
      .join('  ')
      .trimEnd(),
  )
}
