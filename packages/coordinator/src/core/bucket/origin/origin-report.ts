// What status, doctor, the console and the alarms say about a move.
import { type ClusterSnapshot, type ClusterTree, programFor } from '@backpack/cluster-model'
import { countOf, formatBytes, formatCount, formatTime } from '@backpack/system'
import {
  describeLeftBehind,
  type LeftBehind,
  leftBehindCauses,
  type Move,
  remediesOf,
  repetitionOf,
} from './left-behind.js'
import {
  type OriginProgress,
  readProgress,
  type Tallies,
  type TalliesByCause,
  type Tally,
} from './origin-progress.js'
import { mayOmitObjects, unlistedCaveat } from '../objects/unlisted-objects.js'

/** Fewer failures wait for the pass that verifies, which tries them again. */
const failedShareMax = 0.05

type Model = Pick<ClusterSnapshot, 'buckets' | 'setup'>

export interface OriginReport
  extends Omit<Tallies, 'causes'>,
    Pick<OriginProgress, 'phase' | 'total' | 'totalBytes' | 'endsAtMs' | 'problem'> {
  readonly bucket: string
  readonly source: string
  /** The background copy has ended. The move has finished only if nothing is left behind. */
  readonly isCopied: boolean
  /** Set in place of `isCopied` if nothing records what the copy has left behind. `problem` then says what to do. */
  readonly isUnknown?: true | undefined
  readonly leftBehind: LeftBehind[]
  /** What the comparison cannot know. */
  readonly caveat?: string | undefined
}

/** For the buckets that have an origin. Throws the errors of the tree. */
export async function readOriginReports(tree: ClusterTree, model: Model): Promise<OriginReport[]> {
  const reports: OriginReport[] = []
  for (const bucket of model.buckets.values()) {
    const { name, origin } = bucket
    if (origin !== undefined)
      reports.push(
        reportOf(await readProgress(tree, bucket), { program: programFor(model), bucket: name, origin }),
      )
  }
  return reports
}

function reportOf(progress: OriginProgress, move: Move): OriginReport {
  const { phase, done, doneBytes, total, totalBytes, hiddenCount, skipped, refused, failed, endsAtMs } =
    progress
  const { bucket, origin } = move
  const isUnaccounted = progress.changedAtMs === undefined && skipped.count + refused.count > 0
  const unaccounted = `An earlier pass has skipped or refused ${countOf(skipped.count + refused.count, 'file')}. \`${move.program} bucket origin ${bucket} --list\` shows whether any is a photo`
  const { isUnknown } = progress
  const unknown = `Keep the origin, and compare it again with \`${move.program} bucket origin ${bucket} --list\``
  return {
    bucket,
    source: origin.source,
    isCopied: origin.copiedAtMs !== undefined && !isUnknown,
    isUnknown,
    phase,
    done,
    doneBytes,
    total,
    totalBytes,
    hiddenCount,
    skipped,
    refused,
    failed,
    endsAtMs,
    problem: isUnknown ? unknown : (progress.problem ?? progress.problemBefore),
    leftBehind: leftBehindOf(move, progress.causes, progress.causesBefore),
    caveat: isUnaccounted ? unaccounted : mayOmitObjects(origin) ? unlistedCaveat : undefined,
  }
}

/** A pass that is in progress has not reached everything that the pass before has found. */
export function leftBehindOf(move: Move, causes: TalliesByCause, before: TalliesByCause = {}): LeftBehind[] {
  const remedies = remediesOf(move)
  return leftBehindCauses.flatMap((cause) => {
    const tally = (before[cause]?.count ?? 0) > (causes[cause]?.count ?? 0) ? before[cause] : causes[cause]
    return tally === undefined ? [] : { cause, ...tally, remedy: remedies[cause] }
  })
}

/** Returns the moves that are failing, with the reasons. Throws the errors of the tree. */
export async function readMoveProblems(
  tree: ClusterTree,
  model: Model,
): Promise<{ bucket: string; problem: string }[]> {
  return (await readOriginReports(tree, model)).flatMap(
    ({ bucket, isCopied, isUnknown, problem, failed, done }) =>
      isCopied || isUnknown || (problem === undefined && failed.count <= failedShareMax * done)
        ? []
        : { bucket, problem: problem ?? describeFailures(failed) },
  )
}

export function describeFailures({ count, examples }: Tally): string {
  return `${count} could not be copied, such as ${examples.join('; ')}`
}

/** Undefined unless a pass has found fewer entries than an earlier one. */
export function describeShrinkage(
  move: Move,
  { entriesMax, entries }: { entriesMax: number; entries: number },
): string | undefined {
  if (entries >= entriesMax) return undefined
  return `The origin had ${countOf(entriesMax, 'file')}, and now has ${formatCount(entries)}. If a part of it is not mounted, mount that part. If the files were removed on purpose, ${repetitionOf(move, `--expect-files ${entries}`)}`
}

/** Sentences without a full stop. The first says how far the copy has come. */
export function describeOrigin(report: OriginReport): string[] {
  const {
    bucket,
    source,
    isCopied,
    phase,
    done,
    doneBytes,
    totalBytes,
    endsAtMs,
    problem,
    leftBehind,
    hiddenCount,
    caveat,
  } = report
  if (report.isUnknown)
    return [`It is unknown whether bucket ${bucket} has left files behind in ${source}. ${problem}`]
  const total = countOf(Math.max(done, report.total), 'file')
  const end = endsAtMs === undefined ? '' : `, expected to end at ${formatTime(endsAtMs)}`
  const states = {
    counting: `${countOf(done, 'file')} counted so far`,
    copying: `${formatCount(done)} of ${total} copied (${formatBytes(doneBytes)} of ${formatBytes(totalBytes)})${end}`,
    verifying: `${formatCount(done)} of ${total} verified`,
  }
  const leftCount = leftBehind.reduce((sum, { count }) => sum + count, 0)
  const result =
    leftCount === 0
      ? `Bucket ${bucket} was copied from ${source}, and verified then`
      : `Bucket ${bucket} has left ${countOf(leftCount, 'file')} behind in ${source}`
  return [
    isCopied ? result : `Bucket ${bucket} is moving in from ${source}: ${states[phase]}`,
    ...(problem === undefined || isCopied ? [] : [`The copy is waiting. ${problem}`]),
    ...(isCopied && leftCount === 0
      ? ['Keep the origin until `bucket origin --off` has compared it once more']
      : []),
    ...leftBehind.flatMap(describeLeftBehind),
    ...(hiddenCount === 0 ? [] : [`Hidden or system files, which stay out: ${formatCount(hiddenCount)}`]),
    ...(caveat === undefined ? [] : [caveat]),
  ]
}
