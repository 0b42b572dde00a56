// Runs an import for a user. It shows progress, failures and a summary, and can write a report with a line for each file.
import {
  countOf,
  exitCodes,
  formatBytes,
  formatCount,
  printJson,
  printLine,
  printNote,
  Progress,
  showName,
  toJson,
} from '@backpack/command-line'
import { once } from 'node:events'
import { createWriteStream, type WriteStream } from 'node:fs'
import {
  type ImportOutcome,
  type ImportOptions,
  type ImportResult,
  type ImportSummary,
  runImport,
} from '../import/run-import.js'
import { formatChecksum } from '@backpack/protocol'

/** Only this many problems are shown one by one. --report writes all of them. */
const troublesShownMax = 20

export interface ReportOptions
  extends Pick<ImportOptions, 'source' | 'target' | 'keep' | 'details' | 'verify' | 'signal'> {
  readonly report: string | undefined
  readonly json: boolean
  readonly quiet: boolean
}

/** Returns the exit code, or undefined if the import was interrupted. Throws the errors of runImport(). */
export async function importWithReport(options: ReportOptions): Promise<number | undefined> {
  const { source, json, quiet, signal } = options
  const report = options.report === undefined ? undefined : await openReport(options.report)
  const troubles = new Troubles(!json)
  const bars = new Bars({ unit: source.unit === 'bytes' ? 'bytes' : undefined, enabled: !json && !quiet })
  const done = new AbortController()
  const measured = source
    .measure(AbortSignal.any([signal, done.signal]))
    .then((total) => bars.setTotal(total))
    .catch(() => undefined)
  try {
    const summary = await runImport({
      ...options,
      onResult(result) {
        report?.write(`${toJson(describe(result))}\n`)
        troubles.add(result)
      },
      onProgress: (by) => bars.advance(by),
      onVerify: () => bars.next('comparing'),
    })
    bars.stop()
    troubles.end()
    if (json) printJson(summary)
    else printSummary(summary)
    if (summary.interrupted) return undefined
    return summary.counts.failed + summary.mismatched === 0 ? exitCodes.done : exitCodes.failed
  } catch (error) {
    bars.stop()
    if (!signal.aborted) printNote('Stopped. Once this is mended, run the same command again to go on:')
    throw error
  } finally {
    bars.stop()
    done.abort()
    await measured
    await closeReport(report)
  }
}

async function openReport(path: string): Promise<WriteStream> {
  const stream = createWriteStream(path)
  await once(stream, 'open')
  // A later error is kept in `errored`, and closeReport() throws it.
  stream.on('error', () => undefined)
  return stream
}

/** Throws an error that happened during the writing, such as a full disk. */
async function closeReport(report: WriteStream | undefined): Promise<void> {
  if (report === undefined) return
  if (report.errored !== null) throw report.errored
  report.end()
  await once(report, 'close')
}

function describe({ origin, name, sizeBytes, checksum, outcome, reason }: ImportResult) {
  return {
    name: name ?? null,
    origin,
    sizeBytes: sizeBytes ?? null,
    crc32: checksum === undefined ? null : formatChecksum(checksum),
    outcome,
    reason: reason ?? null,
  }
}

/** Shows the progress of the current pass. The second pass has as much to do as the first. */
class Bars {
  readonly #options: { unit: 'bytes' | undefined; enabled: boolean }
  #bar: Progress
  #total: number | undefined

  constructor(options: { unit: 'bytes' | undefined; enabled: boolean }) {
    this.#options = options
    this.#bar = new Progress({ label: 'importing', ...options })
  }

  advance(by: number): void {
    this.#bar.advance(by)
  }

  setTotal(total: number): void {
    this.#total = total
    this.#bar.setTotal(total)
  }

  next(label: string): void {
    this.#bar.stop()
    this.#bar = new Progress({ label, ...this.#options, total: this.#total })
  }

  stop(): void {
    this.#bar.stop()
  }
}

/** Shows what was not imported. Only the first few problems are shown one by one, and what failed comes before what was skipped. */
class Troubles {
  readonly #shown: boolean
  readonly #others: string[] = []
  #count = 0
  #lines = 0

  constructor(shown: boolean) {
    this.#shown = shown
  }

  add({ origin, outcome, reason }: ImportResult): void {
    if (reason === undefined || !this.#shown) return
    this.#count++
    const line = `${outcome}: ${showName(origin)}: ${showName(reason)}`
    if (outcome === 'failed') this.#show(line)
    else if (this.#others.length < troublesShownMax) this.#others.push(line)
  }

  #show(line: string): void {
    if (this.#lines === troublesShownMax) return
    this.#lines++
    printNote(line)
  }

  end(): void {
    for (const line of this.#others) this.#show(line)
    const more = this.#count - troublesShownMax
    if (more > 0) printNote(`… and ${formatCount(more)} more; --report <file> writes all of them.`)
  }
}

const phrases: Record<ImportOutcome, string> = {
  imported: 'imported',
  present: 'there already',
  kept: 'kept as they were',
  skipped: 'skipped',
  failed: 'failed',
}

function printSummary({ counts, importedBytes, verified, mismatched, interrupted }: ImportSummary): void {
  const { imported, ...others } = counts
  const parts = (Object.keys(others) as (keyof typeof others)[])
    .filter((outcome) => others[outcome] > 0)
    .map((outcome) => `${formatCount(others[outcome])} ${phrases[outcome]}`)
  printLine([`Imported ${countOf(imported, 'blob')} (${formatBytes(importedBytes)})`, ...parts].join(', '))
  if (verified !== undefined) {
    printLine(`Read back ${countOf(verified + mismatched, 'blob')}: ${formatCount(mismatched)} differ.`)
  }
  if (interrupted) printNote('Interrupted. Run the same command again to go on.')
}
