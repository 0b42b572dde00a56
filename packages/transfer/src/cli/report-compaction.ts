// Runs the compaction of one store for a command, and shows its progress and its result.
import { printLine, printNote, Progress, rateArgument, wholeNumberArgument } from '@backpack/command-line'
import type { ReportedCompaction, ReportedVolume } from '@backpack/store-client'
import { countOf, formatBytes } from '@backpack/system'
import * as z from 'zod'
import type { CompactionOptions } from '../client/request-compaction.js'

/** The rate of a store's own background compaction. At a higher rate, downloads wait noticeably longer. */
const servedRate = 32 * 1024 * 1024

/** To be spread into the schema of a command that has `compactOptions`. */
export const compactArguments = {
  dryRun: z.boolean(),
  minGarbage: wholeNumberArgument({ min: 0, max: 100 }),
  compactRate: rateArgument.refine((bytes) => bytes > 0, 'must be more than 0').optional(),
  json: z.boolean(),
  quiet: z.boolean(),
}

export interface CompactionSettings extends z.output<z.ZodObject<typeof compactArguments>> {
  /** Whether the store has clients, and a grace period before it removes a volume. */
  readonly isRunning: boolean
}

/** `--json` prints it. */
export interface CompactionReport {
  readonly volumes: readonly ReportedVolume[]
  readonly regainedBytes: number
  /** Includes what moved out of a volume that was not finished. */
  readonly movedBytes: number
  readonly sizesBytes: number | undefined
  readonly interrupted: boolean
}

/**
 * Returns false if it was interrupted, found damage, or skipped a volume for lack of space. `onReport` is called once, unless `compact`
 * throws before it has done anything.
 */
export async function compactAndReport(
  compact: (options: CompactionOptions) => Promise<ReportedCompaction>,
  settings: CompactionSettings & { readonly onReport: (report: CompactionReport) => void },
  signal: AbortSignal,
): Promise<boolean> {
  const { dryRun, minGarbage, compactRate, json, quiet, isRunning, onReport } = settings
  using progress = new Progress({ label: 'compacting', unit: 'bytes', enabled: !json && !quiet })
  const volumes: ReportedVolume[] = []
  let movedBytes = 0
  let sizesBytes: number | undefined
  const report = (interrupted: boolean) => {
    progress.stop()
    const removed = volumes.filter(({ outcome }) => outcome === 'removed')
    onReport({ volumes, regainedBytes: sumOf(removed, garbageOf), movedBytes, sizesBytes, interrupted })
  }
  try {
    const result = await compact({
      dryRun,
      garbageRatioMin: minGarbage / 100,
      bytesPerSecondMax: compactRate ?? (isRunning ? servedRate : undefined),
      signal,
      onVolume: (volume) => volumes.push(volume),
      onProgress(latest) {
        progress.setTotal(latest.totalBytes)
        progress.advance(latest.movedBytes - movedBytes)
        movedBytes = latest.movedBytes
      },
    })
    sizesBytes = result.sizesBytes
  } catch (error) {
    if (signal.aborted || movedBytes > 0 || volumes.length > 0) report(true)
    if (signal.aborted) return false
    throw error
  }
  report(false)
  return volumes.every(
    ({ outcome, damagedNeedles }) => (outcome === 'removed' && damagedNeedles === 0) || outcome === 'planned',
  )
}

/** Prints a line for each volume, and a summary. */
export function printCompaction(
  { volumes, regainedBytes, movedBytes, sizesBytes, interrupted }: CompactionReport,
  { dryRun, minGarbage, isRunning }: CompactionSettings,
): void {
  for (const volume of volumes) printLine(`volume ${volume.volumeId}: ${describe(volume)}`)
  if (interrupted) {
    printLine(`${formatBytes(regainedBytes)} reclaimed, ${formatBytes(movedBytes)} moved.`)
    printNote('Interrupted. Run the same command again to resume.')
  } else if (volumes.length === 0) {
    if (sizesBytes === undefined)
      printLine(`Nothing to do: no volume has ${minGarbage} % of deleted and overwritten blobs.`)
  } else if (dryRun) {
    printLine(`${formatBytes(sumOf(volumes, garbageOf))} would be reclaimed.`)
  } else {
    printLine(`${formatBytes(regainedBytes)} reclaimed, ${formatBytes(movedBytes)} moved.`)
    if (isRunning && regainedBytes > 0) {
      printNote('The space is freed after the grace period of the store, usually a minute.')
    }
  }
  if (sizesBytes !== undefined)
    printLine(`${formatBytes(sizesBytes)} of cached variants ${dryRun ? 'would be reclaimed' : 'reclaimed'}.`)
  if (volumes.some(({ outcome }) => outcome === 'damaged')) {
    printNote(
      '`backpack check` lists the damaged blobs. Upload them again or let a repair restore them, then compact again.',
    )
  } else if (volumes.some(({ damagedNeedles }) => damagedNeedles > 0)) {
    printNote('`backpack check` lists the damaged blobs. Upload them again or let a repair restore them.')
  }
}

function describe(volume: ReportedVolume): string {
  const { outcome, liveBytes, keptBytes, movedBytes, damagedNeedles, lackingBytes } = volume
  const garbage = formatBytes(garbageOf(volume))
  switch (outcome) {
    case 'removed': {
      const damage = damagedNeedles > 0 ? `, with ${countOf(damagedNeedles, 'damaged blob')}` : ''
      return `${garbage} reclaimed, ${formatBytes(movedBytes)} moved${damage}`
    }
    case 'planned': {
      const lacking =
        lackingBytes > 0 ? `; the disk lacks ${formatBytes(lackingBytes)} of free space for that` : ''
      return `${garbage} would be reclaimed, ${formatBytes(liveBytes + keptBytes)} would move${lacking}`
    }
    case 'damaged': {
      const what = damagedNeedles > 0 ? countOf(damagedNeedles, 'damaged blob') : 'damage'
      return `kept because of ${what}, ${formatBytes(movedBytes)} moved`
    }
    case 'no-room':
      return `kept, because the disk lacks ${formatBytes(lackingBytes)} of free space to move ${formatBytes(liveBytes + keptBytes)}`
  }
}

function sumOf(volumes: readonly ReportedVolume[], bytesOf: (volume: ReportedVolume) => number): number {
  return volumes.reduce((sum, volume) => sum + bytesOf(volume), 0)
}

function garbageOf({ usedBytes, liveBytes, keptBytes }: ReportedVolume): number {
  return usedBytes - liveBytes - keptBytes
}
