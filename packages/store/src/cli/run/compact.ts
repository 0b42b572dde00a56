import {
  exitCodes,
  parseArguments,
  pathArgument,
  Progress,
  readClusterSecret,
  sizeArgument,
  usageError,
  wholeNumberArgument,
} from '@backpack/command-line'
import * as z from 'zod'
import type { CompactedVolume, CompactOptions, CompactResult } from '../../maintenance/compact/compactor.js'
import { compactThrough } from '../compact-through.js'
import { keyMapArguments, keyMapOf } from '../key-map-arguments.js'
import { openStopped } from '../open-stopped.js'
import { reportCompaction } from '../report-compaction.js'
import { storeUrlArgument } from '../store-url-argument.js'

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
  if (directory === undefined) throw usageError('directory: say which store, or give --url')
  if (clusterSecretFile !== undefined) throw usageError('cluster-secret-file: only with --url')
  const { quiet, json } = args
  const keyMap = await keyMapOf(args)
  const store = await openStopped(directory, { verb: 'compact', quiet: quiet || json, keyMap })
  try {
    return await compactAndReport((options) => store.compact(options), args, signal)
  } finally {
    await store.close()
  }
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
