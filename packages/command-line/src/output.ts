// Results go to standard output. Everything else goes to standard error.
import { escapeControls } from '@backpack/system'
import bytes from 'bytes'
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

/** A human-readable size: `1.5 GB`, where 1 GB is 2^30 bytes, as everywhere in Backpack. */
export function formatBytes(sizeBytes: number): string {
  return bytes.format(sizeBytes, { unitSeparator: ' ', decimalPlaces: 1 }) ?? `${sizeBytes} B`
}

/** A human-readable integer: `1,234,567`. Intl is not used, because loading it takes longer than many commands run. */
export function formatCount(count: number): string {
  return String(count).replace(/\B(?=(\d{3}){1,7}$)/g, ',')
}

/** A human-readable time, to the second: `2026-01-02T03:04:05Z`. */
export function formatTime(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19)}Z`
}

/** `1 blob`, `2 blobs`. */
export function countOf(count: number, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`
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

/** For commands that are printed to be pasted. */
export function shellWord(text: string): string {
  return /^[\w./:@%+,=-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`
}
