import {
  CliError,
  exitCodes,
  parseArguments,
  pathArgument,
  printNote,
  Progress,
  reportError,
  showName,
  usageError,
} from '@backpack/command-line'
import { countOf, formatBytes } from '@backpack/system'
import { realpath } from 'node:fs/promises'
import {
  checkLocalPath,
  DirectoryTarget,
  FileOutput,
  isInside,
  listName,
  NdjsonTarget,
  ownFolder,
  StreamOutput,
} from '@backpack/transfer'
import { type ExportSummary, exportStore } from '../../transfer/export-store.js'
import type { Store } from '../../store.js'
import { openReadOnly } from '../open-store.js'
import * as z from 'zod'

const standardOutput = '-'
const failuresShownMax = 20

const schema = z.object({
  directory: pathArgument,
  target: pathArgument,
  format: z.enum(['directory', 'ndjson']),
  after: z
    .string()
    .regex(/^\d{1,7}:\d{1,10}$/, 'must be the cursor that an earlier export printed, such as 1:4096')
    .optional(),
  keep: z.boolean(),
  replace: z.boolean(),
  quiet: z.boolean(),
})

export async function runExportCommand(given: unknown, signal: AbortSignal): Promise<number | void> {
  const args = parseArguments(schema, given)
  if (args.keep && args.replace) throw usageError('keep: not with --replace')
  checkLocalPath(args.target)
  const store = await openReadOnly(args.directory, { quiet: args.quiet })
  try {
    return await exportAll(store, args, signal)
  } finally {
    await store.close()
  }
}

type ExportArguments = z.output<typeof schema>

async function exportAll(
  store: Store,
  args: ExportArguments,
  signal: AbortSignal,
): Promise<number | undefined> {
  const target = await openTarget(args, signal)
  const progress = new Progress({ label: 'exporting', unit: 'bytes', enabled: !args.quiet })
  let shown = 0
  const showFailure = (name: string, reason: string) => {
    if (shown++ < failuresShownMax) printNote(`failed: ${showName(name)}: ${showName(reason)}`)
  }
  // A single file or stream cannot go on after half a line.
  const onFailed = args.format === 'directory' ? showFailure : undefined
  try {
    const { summary, failure } = await exportStore(store, target, {
      after: args.after,
      signal,
      progress,
      onFailed,
    })
    progress.stop()
    printSummary(summary, 'counts' in target ? target.counts : {})
    if ((failure !== undefined || summary.failed > 0 || summary.interrupted) && summary.cursor !== undefined)
      printNote(`To resume from here, add: --after ${summary.cursor}`)
    if (signal.aborted) return undefined
    if (failure !== undefined) return reportError(failure)
    return summary.damagedRegions + summary.failed === 0 ? exitCodes.done : exitCodes.failed
  } finally {
    progress.stop()
    await target.close()
  }
}

async function openTarget(
  { directory, target, format, after, keep, replace }: ExportArguments,
  signal: AbortSignal,
): Promise<DirectoryTarget | NdjsonTarget> {
  const continued = after !== undefined
  if (format === 'directory') {
    if (await isInside(target, await realpath(directory))) {
      throw new CliError(`${target} lies inside the store; nothing but the store may write there.`)
    }
    const rule = keep ? 'keep' : replace ? 'all' : 'older'
    return DirectoryTarget.open(target, { replace: rule })
  }
  if (target === standardOutput) return new NdjsonTarget(new StreamOutput(process.stdout, signal))
  try {
    return new NdjsonTarget(await FileOutput.open(target, { continued }))
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    throw new CliError(`${target} already exists.`, {
      advice: 'Name a new file, or resume an interrupted export: --after <cursor>.',
      cause: error,
    })
  }
}

/** Prints on standard error, because the blobs themselves may go to standard output. */
function printSummary(
  { blobs, bytes, damagedRegions, failed }: ExportSummary,
  { escaped = 0, listed = 0, replaced = 0, left = 0 }: Partial<DirectoryTarget['counts']>,
): void {
  printNote(`Exported ${countOf(blobs, 'blob')} (${formatBytes(bytes)}).`)
  if (failed > 0) printNote(`${countOf(failed, 'blob')} could not be exported.`)
  if (escaped > 0) {
    printNote(
      `${countOf(escaped, 'name')} cannot be a path here: see ${ownFolder}/${listName} in the target.`,
    )
  }
  if (listed > 0) {
    const what = `${countOf(listed, 'blob')} with headers, an expiry or a content type that differs from the extension`
    printNote(
      `${what}: ${ownFolder}/${listName} in the target records this metadata. Keep it with the files.`,
    )
  }
  if (replaced > 0)
    printNote(
      `${countOf(replaced, 'older file')} replaced. Unless an export has recorded a file, it is saved in ${ownFolder}/replaced.`,
    )
  if (left > 0) printNote(`${countOf(left, 'file')} left unchanged.`)
  if (damagedRegions > 0) {
    printNote(
      `${countOf(damagedRegions, 'damaged region')} skipped; \`backpack check\` shows what they contained.`,
    )
  }
}
