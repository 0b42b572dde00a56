// Runs a copy for a user. It shows progress, failures and a summary, and can write a report with a line for each file.
import {
  exitCodes,
  printJson,
  printLine,
  printNote,
  Progress,
  showName,
  toJson,
} from '@backpack/command-line'
import { anySignal, countOf, formatBytes, formatCount } from '@backpack/system'
import { once } from 'node:events'
import { createWriteStream, type WriteStream } from 'node:fs'
import { formatChecksum } from '@backpack/protocol'
import {
  copy,
  type CopyOptions,
  type CopyOutcome,
  type CopyResult,
  type CopySummary,
  type Shortcut,
} from '../copy.js'
import type { Source } from '../sources/source.js'
import type { BlobTarget, ItemTarget } from '../targets/target.js'
import type { HiddenFiles } from '../hidden-files.js'

/** Only this many problems are shown one by one. --report writes all of them. */
const problemsShownMax = 20

/** The output that differs between commands. */
export interface ReportStyle {
  readonly verb: 'import' | 'export'
  readonly noun: string
  /** The option that names the file of the report. */
  readonly option: string
  /** Called for every result. Returns its line of the report. */
  note(result: CopyResult): object
  /** Called for every blob that was read back and is equal to its source. */
  noteVerified?(result: CopyResult): void
  json(summary: CopySummary): object
  /** Printed below the counts. */
  lines(summary: CopySummary): readonly string[]
}

const storeStyle: ReportStyle = {
  verb: 'import',
  noun: 'blob',
  option: '--report',
  note: describe,
  json: (summary) => summary,
  lines: () => [],
}

interface ReportOptions extends Pick<CopyOptions, 'keep' | 'overrides' | 'verify' | 'parallel' | 'signal'> {
  readonly style?: ReportStyle
  readonly shortcut?: Shortcut
  readonly report?: string | undefined
  readonly json: boolean
  readonly quiet: boolean
}

/** Returns the exit code, or undefined if the copy was interrupted. Throws the errors of copy(). */
export async function copyWithReport(
  source: Source,
  target: BlobTarget | ItemTarget,
  options: ReportOptions,
): Promise<number | undefined> {
  const { json, quiet, signal, style = storeStyle } = options
  const report = options.report === undefined ? undefined : await openReport(options.report)
  const problems = new ProblemList(!json, style.verb)
  const barOptions = { unit: source.unit === 'bytes' ? source.unit : undefined, enabled: !json && !quiet }
  let bar = new Progress({ label: `${style.verb}ing`, ...barOptions })
  let total: number | undefined
  const done = new AbortController()
  // Only the estimate needs this second walk through the source.
  const measuring = json || quiet ? undefined : source.measure(anySignal([signal, done.signal]))
  const measured = measuring?.then((measure) => bar.setTotal((total = measure))).catch(() => undefined)
  try {
    const summary = await copy(source, target, {
      ...options,
      onResult(result) {
        const line = style.note(result)
        report?.write(`${toJson(line)}\n`)
        problems.add(result)
      },
      onProgress: (by) => bar.advance(by),
      onVerify() {
        bar.stop()
        // The second pass has as much to do as the first.
        bar = new Progress({ label: 'comparing', ...barOptions, total })
      },
      onVerified: (result) => style.noteVerified?.(result),
    })
    bar.stop()
    problems.end(style.option)
    const hidden = source.hiddenFiles?.count === 0 ? undefined : source.hiddenFiles
    if (json) printJson({ ...style.json(summary), hiddenFiles: hidden })
    else printSummary(summary, style)
    if (!json && hidden !== undefined) printNote(describeHidden(hidden))
    if (summary.interrupted) return undefined
    return summary.counts.failed + summary.mismatched === 0 ? exitCodes.done : exitCodes.failed
  } catch (error) {
    bar.stop()
    if (!signal.aborted) printNote('Stopped. Fix this problem, then run the same command again to resume:')
    throw error
  } finally {
    bar.stop()
    done.abort()
    await measured
    await closeReport(report)
  }
}

function describeHidden({ count, examples, areLeftOut }: HiddenFiles): string {
  const names = [...examples.map(showName), ...(count > examples.length ? ['…'] : [])].join(', ')
  const files = `${countOf(count, 'hidden or system file')}: ${names}`
  return areLeftOut
    ? `Left out ${files}. --hidden-images imports the images among them, and --no-exclude-hidden all.`
    : `The import includes ${files}. They are served like photos.`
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

function describe({ origin, name, sizeBytes, checksum, outcome, reason }: CopyResult) {
  return {
    name: name ?? null,
    origin,
    sizeBytes: sizeBytes ?? null,
    crc32: checksum === undefined ? null : formatChecksum(checksum),
    outcome,
    reason: reason ?? null,
  }
}

/** Shows what was not imported. Only the first few problems are shown one by one, and what failed comes before what was skipped. */
class ProblemList {
  readonly #shown: boolean
  readonly #verb: string
  readonly #others: string[] = []
  #count = 0
  #lines = 0

  constructor(shown: boolean, verb: string) {
    this.#verb = verb
    this.#shown = shown
  }

  add({ origin, outcome, reason }: CopyResult): void {
    if (reason === undefined || !this.#shown) return
    this.#count++
    const line = `${outcome.replace('import', this.#verb)}: ${showName(origin)}: ${showName(reason)}`
    if (outcome === 'failed') this.#show(line)
    else if (this.#others.length < problemsShownMax) this.#others.push(line)
  }

  #show(line: string): void {
    if (this.#lines === problemsShownMax) return
    this.#lines++
    printNote(line)
  }

  end(option: string): void {
    for (const line of this.#others) this.#show(line)
    const more = this.#count - problemsShownMax
    if (more > 0) printNote(`… and ${formatCount(more)} more; ${option} <file> writes all of them.`)
  }
}

const phrases: Record<CopyOutcome, string> = {
  imported: 'imported',
  present: 'already present',
  kept: 'left unchanged',
  skipped: 'skipped',
  failed: 'failed',
}

function printSummary(summary: CopySummary, style: ReportStyle): void {
  const { counts, importedBytes, verified, mismatched, interrupted } = summary
  const done = style.verb === 'import' ? 'Imported' : 'Exported'
  const { imported, ...others } = counts
  const parts = (Object.keys(others) as (keyof typeof others)[])
    .filter((outcome) => others[outcome] > 0)
    .map((outcome) => `${formatCount(others[outcome])} ${phrases[outcome]}`)
  printLine([`${done} ${countOf(imported, style.noun)} (${formatBytes(importedBytes)})`, ...parts].join(', '))
  if (verified !== undefined) {
    printLine(`Read back ${countOf(verified + mismatched, style.noun)}: ${formatCount(mismatched)} differ.`)
  }
  for (const line of style.lines(summary)) printLine(line)
  if (interrupted) printNote('Interrupted. Run the same command again to resume.')
}
