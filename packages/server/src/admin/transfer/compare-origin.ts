// The forms of `bucket origin` that read the whole origin, and what they print.
import { type BucketOrigin, type ClusterSnapshot, programFor } from '@backpack/cluster-model'
import { CliError, Progress, printLines, showName, toJson } from '@backpack/command-line'
import {
  describeLeftBehind,
  describeShrinkage,
  expectedCopyMs,
  type LeftBehind,
  leftBehindOf,
  mayOmitObjects,
  readProgress,
  remediesOf,
  repetitionOf,
  saveProgress,
  type Survey,
  type SurveyedEntry,
  type SurveyOptions,
  unlistedCaveat,
} from '@backpack/coordinator/core'
import { codeOf, messageOf } from '@backpack/protocol'
import { countOf, formatBytes, formatCount } from '@backpack/system'
import { statSync } from 'node:fs'
import type { Server } from '../with-server.js'

interface ComparisonRequest extends Omit<SurveyOptions, 'onEntries'> {
  readonly name: string
  readonly json: boolean
  readonly dryRun: boolean
  /** The entries in these states are printed as they are found. */
  readonly printed?: readonly SurveyedEntry['state'][]
}

export interface ComparisonReport
  extends Pick<
    Survey,
    | 'copiedCount'
    | 'supersededCount'
    | 'replacedCount'
    | 'unreplacedCount'
    | 'hiddenCount'
    | 'uncopiedBytes'
    | 'neededBytes'
    | 'availableBytes'
  > {
  readonly count: number
  readonly sizeBytes: number
  readonly uncopiedCount: number
  /** The ACLs that the uncopied objects will get. Only a dry run in a bucket with object ACLs has them. */
  readonly publicCount?: number
  readonly privateCount?: number
  readonly fits: boolean
  readonly expectedMs: number
  readonly leftBehind: LeftBehind[]
  /** Set if a part of the origin may not be mounted. */
  readonly problem: string | undefined
  readonly warnings: string[]
}

/** Throws CliError unless every entry was examined. */
export async function compareOrigin(server: Server, request: ComparisonRequest): Promise<ComparisonReport> {
  const { name, setting, json, printed = [], signal } = request
  const core = await server.core()
  const bucket = core.bucket(name)
  const isPlanned = request.planned !== undefined
  const move = { program: programFor(core.snapshot()), bucket: name, origin: setting, isDryRun: isPlanned }
  const model = { ...bucket.model(), origin: setting }
  const saved = await readProgress(server.tree, model)
  const remedies = remediesOf(move)
  // What the background copy will store is not left behind by a move that is planned or in progress.
  const isCopying = setting.copiedAtMs === undefined
  const lineOf = (entry: SurveyedEntry) => {
    if (!('cause' in entry) || !printed.includes(entry.state) || (isCopying && entry.cause === 'not-copied'))
      return []
    if (json)
      return toJson({ ...entry, remedy: entry.cause === 'hidden' ? undefined : remedies[entry.cause] })
    return `${entry.cause.padEnd(13)} ${showName(`${entry.path}: ${entry.reason}`)}`
  }
  using progress = new Progress({ label: 'comparing', total: saved.total, enabled: !json })
  const onEntries = (entries: readonly SurveyedEntry[]) => {
    progress.advance(entries.length)
    return printLines(entries.flatMap(lineOf), signal)
  }
  const survey = await bucket.surveyOrigin({ ...request, onEntries }).catch((error: unknown) => {
    signal.throwIfAborted()
    const isOfBucket = (codeOf(error) ?? 'ORIGIN_AWAY') !== 'ORIGIN_AWAY'
    throw new CliError(
      showName(`${setting.source} could not be compared with the bucket. ${messageOf(error)}`),
      {
        advice: isOfBucket
          ? 'Keep the origin. `backpack status` shows what is wrong with the bucket.'
          : `This machine must be able to read the origin.${isPlanned ? '' : ` If you have removed files from it, ${repetitionOf(move)}. If the origin is gone for good, --off --force removes it without a comparison.`}`,
        cause: error,
      },
    )
  })
  const {
    done: count,
    doneBytes: sizeBytes,
    copiedCount,
    supersededCount,
    replacedCount,
    hiddenCount,
  } = survey
  const { unreplacedCount, uncopiedBytes, neededBytes, availableBytes, publicCount, privateCount } = survey
  const entries = count - hiddenCount - survey.unlisted.count
  const problem = describeShrinkage(move, { entriesMax: saved.entriesMax, entries })
  // The background copy has ended, so `status` would go on showing its older result.
  if (!isCopying && !request.dryRun && problem === undefined) {
    const totals = { total: count, totalBytes: sizeBytes, entriesMax: entries }
    await saveProgress(server.tree, model, {
      ...saved,
      ...survey,
      ...totals,
      changedAtMs: setting.changedAtMs,
      causesBefore: {},
    })
  }
  const uncopiedCount = survey.causes['not-copied']?.count ?? 0
  return {
    count,
    sizeBytes,
    copiedCount,
    supersededCount,
    replacedCount,
    unreplacedCount,
    hiddenCount,
    uncopiedCount,
    uncopiedBytes,
    neededBytes,
    availableBytes,
    ...(isPlanned && model.objectAcls && { publicCount, privateCount }),
    fits: neededBytes <= availableBytes,
    expectedMs: expectedCopyMs({
      ...setting,
      entries,
      count: uncopiedCount,
      sizeBytes: uncopiedBytes,
      isMeasured: server.measures || model.acceptedImages !== undefined,
    }),
    leftBehind: leftBehindOf(move, survey.causes).filter(({ cause }) => !isPlanned || cause !== 'not-copied'),
    problem,
    warnings: [
      ...warningsOf(setting, survey),
      ...(uncopiedCount > 0 && setting.endpoint === undefined ? warnOfUser(core.snapshot()) : []),
    ],
  }
}

function warnOfUser({ dataDirectory }: ClusterSnapshot): string[] {
  if (dataDirectory === undefined || statSync(dataDirectory).uid === (process.geteuid?.() ?? 0)) return []
  return [
    `The server runs as another user, who may be unable to read some files. To find those, run this as the owner of ${showName(dataDirectory)}`,
  ]
}

function warningsOf(setting: BucketOrigin, { unlisted: { count, examples } }: Survey): string[] {
  const found = `The origin has served ${countOf(count, 'object')} that it does not list, such as ${showName(examples.join(', '))}. It probably has more, and those are not copied. Keep its data`
  return [...(count > 0 ? [found] : []), ...(mayOmitObjects(setting) ? [unlistedCaveat] : [])]
}

/** Sentences with full stops, safe for a terminal. */
export function describeComparison(report: ComparisonReport): string[] {
  const { count, sizeBytes, leftBehind, problem } = report
  const parts = Object.entries({
    copied: report.copiedCount,
    'not copied yet': report.uncopiedCount,
    'replaced or deleted in the bucket': report.supersededCount,
    'hidden or system files, which stay out': report.hiddenCount,
  }).flatMap(([what, number]) => (number === 0 ? [] : `${formatCount(number)} ${what}`))
  // `lost --delete` leaves an ordinary deletion, although the origin may have the only copy.
  const except =
    report.supersededCount === 0 ? '' : ', except those that were replaced, deleted or given up as lost'
  return [
    `The origin has ${countOf(count, 'file')} (${formatBytes(sizeBytes)})${parts.length === 0 ? '' : `: ${parts.join(', ')}`}`,
    ...(problem === undefined ? [] : [problem]),
    ...(leftBehind.length === 0 && problem === undefined
      ? [`None of its photos is left behind${except}`]
      : []),
    ...leftBehind.flatMap(describeLeftBehind),
  ].map((line) => `${showName(line)}.`)
}

export function describeForecast(
  { fits, neededBytes, availableBytes, expectedMs, publicCount = 0, privateCount }: ComparisonReport,
  { bytesPerSecond }: BucketOrigin,
): string[] {
  const space = `it needs ${formatBytes(neededBytes)}, and the bucket has room for ${formatBytes(availableBytes)}`
  const minutes = Math.max(1, Math.round(expectedMs / 60_000))
  const hours = Math.round(minutes / 60)
  const duration =
    minutes < 120
      ? countOf(minutes, 'minute')
      : hours < 72
        ? countOf(hours, 'hour')
        : countOf(Math.round(hours / 24), 'day')
  return [
    ...(privateCount === undefined
      ? []
      : [`${countOf(privateCount, 'object')} will be private, and ${formatCount(publicCount)} public.`]),
    fits ? `The copy fits: ${space}.` : `The copy does not fit: ${space}. Add a disk first.`,
    `It takes about ${duration} at a --rate of ${formatBytes(bytesPerSecond)} a second.`,
  ]
}
