import {
  exitCodes,
  parseArguments,
  pathArgument,
  Progress,
  readClusterSecret,
  sizeArgument,
  usageError,
  wholeNumberArgument,
  countOf,
  formatBytes,
  printJson,
  printLine,
  printNote,
} from '@backpack/command-line'
import type { CompactedVolume, CompactOptions, CompactResult } from '../../maintenance/compact/compactor.js'
import { compactThrough } from '../remote-store.js'
import { keyMapArguments, keyMapOf, storeUrlArgument } from '../key-map-arguments.js'
import { openStopped } from '../open-store.js'
import { garbageOf } from '../../maintenance/compact/measure-volume.js'
import * as z from 'zod'

const schema = z.object({
  directory: pathArgument.optional(),
  url: storeUrlArgument.optional(),
  dryRun: z.boolean(),
  minGarbage: wholeNumberArgument({ min: 0, max: 100 }),
  compactRate: sizeArgument.refine((bytes) => bytes > 0, 'must be more than 0').optional(),
  ...keyMapArguments,
  clusterSecretFile: pathArgument.optional(),
  json: z.boolean(),
  quiet: z.boolean(),
})

/** The rate of a store's own background compaction. At a higher rate, downloads wait noticeably longer. */
const servedRate = 32 * 1024 * 1024

type CompactArguments = z.output<typeof schema>

type Compact = (options: CompactOptions) => Promise<CompactResult>

interface CompactionReport {
  readonly volumes: readonly CompactedVolume[]
  /** Includes what moved out of a volume that was not finished. */
  readonly movedBytes: number
  readonly sizesBytes: number | undefined
  readonly interrupted: boolean
}

export async function runCompact(given: unknown, signal: AbortSignal): Promise<number | void> {
  const args = parseArguments(schema, given)
  const { directory, url, clusterSecretFile } = args
  if (directory !== undefined && url !== undefined)
    throw usageError('give a data directory or --url, not both')
  if (url !== undefined) {
    if (args.redis !== undefined) throw usageError('redis: not with --url')
    const secret = await readClusterSecret(clusterSecretFile)
    return compactAndReport((options) => compactThrough({ url, secret }, options), args, signal)
  }
  if (directory === undefined) throw usageError('directory: give a data directory or --url')
  if (clusterSecretFile !== undefined) throw usageError('cluster-secret-file: only with --url')
  const { quiet, json } = args
  const keyMap = await keyMapOf(args)
  await using store = await openStopped(directory, { verb: 'compact', quiet: quiet || json, keyMap })
  return await compactAndReport((options) => store.compact(options), args, signal)
}

/** Returns the exit code, or undefined if the compaction was interrupted. */
async function compactAndReport(
  compact: Compact,
  { dryRun, minGarbage, compactRate, json, quiet, url }: CompactArguments,
  signal: AbortSignal,
): Promise<number | undefined> {
  const progress = new Progress({ label: 'compacting', unit: 'bytes', enabled: !json && !quiet })
  const volumes: CompactedVolume[] = []
  let movedBytes = 0
  let sizesBytes: number | undefined
  const report = (interrupted: boolean) => {
    progress.stop()
    reportCompaction({ volumes, movedBytes, sizesBytes, interrupted }, { dryRun, minGarbage, json, url })
  }
  try {
    const result = await compact({
      dryRun,
      garbageRatioMin: minGarbage / 100,
      bytesPerSecondMax: compactRate ?? (url === undefined ? undefined : servedRate),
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
    if (signal.aborted) return undefined
    throw error
  } finally {
    progress.stop()
  }
  report(false)
  const isDone = volumes.every(
    ({ outcome, damagedNeedles }) => (outcome === 'removed' && damagedNeedles === 0) || outcome === 'planned',
  )
  return isDone ? exitCodes.done : exitCodes.failed
}

/** Reports what a compaction did: a line for each volume, and a summary. */
function reportCompaction(
  { volumes, movedBytes, sizesBytes, interrupted }: CompactionReport,
  {
    dryRun,
    minGarbage,
    json,
    url,
  }: { dryRun: boolean; minGarbage: number; json: boolean; url?: URL | undefined },
): void {
  const removed = volumes.filter(({ outcome }) => outcome === 'removed')
  const regainedBytes = sumOf(removed, garbageOf)
  if (json) {
    printJson({ volumes, regainedBytes, movedBytes, sizesBytes, interrupted })
    return
  }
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
    if (url !== undefined && regainedBytes > 0) {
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

function describe(volume: CompactedVolume): string {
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

function sumOf(volumes: readonly CompactedVolume[], bytesOf: (volume: CompactedVolume) => number): number {
  return volumes.reduce((sum, volume) => sum + bytesOf(volume), 0)
}
