import {
  exitCodes,
  parseArguments,
  pathArgument,
  printJson,
  readClusterSecret,
  usageError,
} from '@backpack/command-line'
import {
  compactAndReport,
  compactArguments,
  type CompactionOptions,
  type CompactionReport,
  printCompaction,
  requestCompaction,
} from '@backpack/transfer'
import * as z from 'zod'
import type { CompactResult } from '../../maintenance/compact/compactor.js'
import { errorResponseOf, explainUrl } from '../explain-url.js'
import { keyMapArguments, keyMapOf, storeUrlArgument } from '../key-map-arguments.js'
import { openStopped } from '../open-store.js'

const schema = z.object({
  directory: pathArgument.optional(),
  url: storeUrlArgument.optional(),
  ...compactArguments,
  ...keyMapArguments,
  clusterSecretFile: pathArgument.optional(),
})

export async function runCompact(given: unknown, signal: AbortSignal): Promise<number | void> {
  const args = parseArguments(schema, given)
  const { directory, url, clusterSecretFile } = args
  if (directory !== undefined && url !== undefined)
    throw usageError('give a data directory or --url, not both')
  if (url !== undefined) {
    if (args.redis !== undefined) throw usageError('redis: not with --url')
    const secret = await readClusterSecret(clusterSecretFile)
    const compact = (options: CompactionOptions) =>
      requestCompaction({ url, secret, errorOf: errorResponseOf }, options).catch((error: unknown) => {
        throw explainUrl(error, url)
      })
    return run(compact, args, signal)
  }
  if (directory === undefined) throw usageError('directory: give a data directory or --url')
  if (clusterSecretFile !== undefined) throw usageError('cluster-secret-file: only with --url')
  const { quiet, json } = args
  const keyMap = await keyMapOf(args)
  await using store = await openStopped(directory, {
    verb: 'compact',
    quiet: quiet || json,
    keyMap,
    migrates: !args.dryRun,
  })
  return await run((options) => store.compact(options), args, signal)
}

/** Returns the exit code, or undefined if the compaction was interrupted. */
async function run(
  compact: (options: CompactionOptions) => Promise<CompactResult>,
  args: z.output<typeof schema>,
  signal: AbortSignal,
): Promise<number | undefined> {
  const settings = { ...args, isRunning: args.url !== undefined }
  const onReport = args.json ? printJson : (report: CompactionReport) => printCompaction(report, settings)
  if (await compactAndReport(compact, { ...settings, onReport }, signal)) return exitCodes.done
  return signal.aborted ? undefined : exitCodes.failed
}
