// `backpack bucket origin`. It tries the origin before the bucket depends on it.
import {
  type BucketOrigin,
  defaultOriginBytesPerSecond,
  type EditOptions,
  type EditReport,
  type NamedBucket,
  originAfter,
  processActor,
  readCluster,
  removeOrigin,
  setOrigin,
} from '@backpack/cluster-model'
import {
  CliError,
  exitCodes,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  printNote,
  rateArgument,
  showName,
  usageError,
  wholeNumberArgument,
} from '@backpack/command-line'
import { describeOrigin, readOriginReports } from '@backpack/coordinator/core'
import { countOf, formatBytes } from '@backpack/system'
import * as z from 'zod'
import { refuseInDrill } from '../../directory/drill-marker.js'
import { clusterSecretOf, coreShape, dataDirectoryOf } from '../cluster-options.js'
import { editShape, printReport, withConfirmation } from '../run-edit.js'
import { askOfAcls } from '../transfer/acl-warnings.js'
import { isUnsigned } from '../transfer/bucket-photos.js'
import { checkOrigin, hasSourceOptions, originShape, warnOfOrigin } from '../transfer/check-origin.js'
import {
  compareOrigin,
  type ComparisonReport,
  describeComparison,
  describeForecast,
} from '../transfer/compare-origin.js'
import { warnOfMinioDefaults } from '../transfer/minio-defaults.js'
import { type Server, withServer } from '../with-server.js'

const schema = z.object({
  name: z.string(),
  source: pathArgument.optional(),
  off: z.boolean(),
  list: z.boolean(),
  replaceConflicts: z.boolean(),
  force: z.boolean(),
  partialListings: z.boolean(),
  rate: rateArgument.refine((rate) => rate > 0, 'must be more than 0').optional(),
  expectFiles: wholeNumberArgument({ min: 0, max: 1e12 }).optional(),
  ...coreShape,
  ...originShape,
  ...editShape,
})

type Arguments = z.output<typeof schema>

interface Run {
  readonly server: Server
  readonly args: Arguments
  readonly options: EditOptions & { readonly signal: AbortSignal }
}

const listed = ['hidden', 'left-behind'] as const

export async function runBucketOrigin(given: unknown, signal: AbortSignal): Promise<number | void> {
  const args = parseArguments(schema, given)
  checkUsage(args)
  const { source, dryRun } = args
  if (source !== undefined) refuseInDrill(dataDirectoryOf(args), 'reads from no origin')
  const work = (server: Server) => {
    const run = { server, args, options: { dryRun, signal, actor: processActor('command') } }
    return source !== undefined ? set(run, source) : args.off ? switchOff(run) : examine(run)
  }
  return withServer<number | void>(args, work, { signal })
}

function checkUsage(args: Arguments): void {
  const { source, off, list, replaceConflicts, dryRun } = args
  const isPlanned = source !== undefined && dryRun
  if ([source !== undefined, off, list && !isPlanned, replaceConflicts].filter(Boolean).length !== 1)
    throw usageError(
      'Give a directory, s3://<bucket>/<folder>, or one of --list, --replace-conflicts and --off.',
    )
  const hasSettings = args.partialListings || (args.rate ?? args.expectFiles) !== undefined
  if (source === undefined && (hasSettings || hasSourceOptions(args)))
    throw usageError(
      off
        ? 'off: it removes the origin, so leave out the options for one'
        : 'The options of an origin need its source.',
    )
  if (args.force && source === undefined && list)
    throw usageError('force: --list changes nothing, so leave it out')
}

async function set({ server, args, options }: Run, source: string): Promise<void> {
  const { name, force, json, list } = args
  const { tree } = server
  const { signal } = options
  const snapshot = await readCluster(tree)
  const { key, isMinio, ...address } = await checkOrigin({ ...args, source }, snapshot, signal)
  const clusterSecret = await clusterSecretOf(args)
  const bucket = snapshot.buckets.get(name)
  const isFirst = bucket !== undefined && bucket.origin === undefined
  const notes = isFirst ? await warnOfObjects(server, bucket, clusterSecret !== undefined) : []
  if (bucket?.quotaBytes !== undefined)
    notes.push(
      `Bucket ${name} has a quota of ${formatBytes(bucket.quotaBytes)}. The copy ignores it but counts towards it, so your application's uploads fail once the bucket holds more. \`bucket quota\` raises it`,
    )
  const ofAcls = bucket === undefined ? [] : await warnOfOrigin({ ...address, key }, { bucket, args }, signal)
  const asking = { json, yes: args.dryRun || args.yes, target: bucket && { tree, bucket } }
  notes.push(...(await askOfAcls(ofAcls, asking, signal)))
  if (isMinio === true && isFirst && args.dryRun) notes.push(...warnOfMinioDefaults(bucket, args))
  const origin = {
    ...address,
    bytesPerSecond: args.rate ?? defaultOriginBytesPerSecond,
    allowsPartialListings: args.partialListings,
    expectedFiles: args.expectFiles,
    // The versions of objects are compared with the beginning of the move, so it must not depend on the clock of this machine.
    changedAtMs: isFirst ? await (await server.core()).bucket(name).versionTimeMs() : Date.now(),
  }
  const edit = await setOrigin(tree, { name, origin, key, force }, options)
  const report = { ...edit, warnings: [...edit.warnings, ...notes] }
  if (!args.dryRun) return printReport(await withConfirmation(tree, report, options), args)

  const setting = originAfter(bucket?.origin, origin)
  const printed = list ? listed : json ? [] : (['left-behind'] as const)
  const comparison = await compareOrigin(server, { ...args, setting, planned: { key }, printed, signal })
  if (json && list) {
    for (const warning of [...report.warnings, ...comparison.warnings]) printNote(`Warning: ${warning}.`)
    return
  }
  if (!json)
    printLine([...describeComparison(comparison), ...describeForecast(comparison, setting)].join('\n'))
  printReport(withComparison(report, comparison), args)
}

async function warnOfObjects(server: Server, { name }: NamedBucket, hasSecret: boolean): Promise<string[]> {
  const risk =
    'They hide the files of the same name in the origin, and stay even if the origin no longer has them. `status` reports those that differ as conflicts'
  try {
    const { photos } = await (await server.core()).bucket(name).list({ limit: 1 })
    return photos.length === 0 ? [] : [`Bucket ${name} already has objects. ${risk}`]
  } catch (error) {
    if (hasSecret && isUnsigned(error))
      throw new CliError(
        'The stores have rejected this command, so the beginning of the move cannot be dated.',
        {
          advice: 'Nothing was changed. Check the clock of this machine, and the cluster secret.',
          cause: error,
        },
      )
    return [`Bucket ${name} could not be listed, and may already have objects. ${risk}`]
  }
}

/** --list and --replace-conflicts. */
async function examine({ server, args, options: { signal } }: Run): Promise<number> {
  const { name, list, json, dryRun } = args
  const setting = await settingOf(server, name)
  if (setting === undefined) throw new CliError(`There is no bucket ${showName(name)} with an origin.`)
  const replacesConflicts = args.replaceConflicts && !dryRun
  const report = await compareOrigin(server, {
    ...args,
    setting,
    replaces: !replacesConflicts ? [] : args.force ? ['conflict', 'bucket-changed'] : ['conflict'],
    onReplaced: json ? undefined : (each) => printLine(`replaced      ${showName(each)}`),
    printed: list ? listed : [],
    signal,
  })
  const replaced = `Replaced ${countOf(report.replacedCount, 'object')} with the origin's version.`
  const text = [...(replacesConflicts ? [replaced] : []), ...describeComparison(report)].join('\n')
  if (list) printNote(text)
  else if (json) printJson({ dryRun, comparison: report })
  else printLine(text)
  for (const warning of report.warnings) printNote(`Warning: ${warning}.`)
  const hasConflicts =
    report.unreplacedCount > 0 || report.leftBehind.some(({ cause }) => cause === 'bucket-changed')
  return replacesConflicts && hasConflicts ? exitCodes.failed : exitCodes.done
}

async function switchOff(run: Run): Promise<void> {
  const { server, args, options } = run
  const { name, force, json } = args
  const setting = await settingOf(server, name)
  const comparison = setting === undefined || force ? undefined : await requireFinished(run, setting)
  const request = { name, nowMs: Date.now(), comparedWith: comparison && setting }
  const report = await withConfirmation(
    server.tree,
    await removeOrigin(server.tree, request, options),
    options,
  )
  if (comparison !== undefined) {
    if (!json) printNote(describeComparison(comparison).join('\n'))
    return printReport(withComparison(report, comparison), args)
  }
  const lost =
    setting === undefined
      ? []
      : [`Nothing was compared. The objects that are only in ${setting.source} are no longer served`]
  printReport({ ...report, warnings: [...lost, ...report.warnings] }, args)
}

async function requireFinished(
  { server, args, options: { signal } }: Run,
  setting: BucketOrigin,
): Promise<ComparisonReport> {
  const reports = await readOriginReports(server.tree, await readCluster(server.tree))
  const unfinished = reports.find(({ bucket, isCopied }) => bucket === args.name && !isCopied)
  const refusal = (lines: readonly string[]) =>
    new CliError(['Some objects may be only in the origin.', ...lines].join('\n'), {
      advice:
        'The origin stays. `backpack status` shows the progress, and --list in place of --off names every file. To give them up, repeat this with --force.',
    })
  // A comparison could take hours, only to find what is known.
  if (unfinished !== undefined && unfinished.phase !== 'verifying')
    throw refusal(
      [
        ...describeOrigin(unfinished),
        'Wait until the copy has finished. It advances only while the server runs',
      ].map((line) => `${showName(line)}.`),
    )
  const report = await compareOrigin(server, { ...args, setting, signal })
  if (report.leftBehind.length === 0 && report.problem === undefined) return report
  const problem = report.uncopiedCount > 0 && !unfinished?.isUnknown ? unfinished?.problem : undefined
  throw refusal([
    ...describeComparison(report),
    ...(problem === undefined ? [] : [`The copy is waiting. ${showName(problem)}.`]),
  ])
}

async function settingOf({ tree }: Server, name: string): Promise<BucketOrigin | undefined> {
  return (await readCluster(tree)).buckets.get(name)?.origin
}

function withComparison(
  report: EditReport,
  { warnings, ...comparison }: ComparisonReport,
): EditReport & { comparison: object } {
  return { ...report, warnings: [...report.warnings, ...warnings], comparison }
}
