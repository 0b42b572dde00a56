// How far the copy from an origin has come. It is kept in the tree, so that the next leader continues there. See
// docs/design/formats/origin.md.
import {
  type ClusterSnapshot,
  type ClusterTree,
  type NamedBucket,
  treePaths,
  writeNode,
} from '@backpack/cluster-model'
import { countOf, formatBytes, formatCount, formatTime } from '@backpack/command-line'
import { parseJson } from '@backpack/system'
import * as z from 'zod'

const examplesMax = 3
const exampleLengthMax = 300
/** Fewer failures wait for the pass that verifies, which tries them again. */
const failedShareMax = 0.05

const tallySchema = z.object({ count: z.int(), examples: z.array(z.string()) })

const progressSchema = z.object({
  format: z.literal(1),
  /** Identifies the origin. */
  of: z.string(),
  /** Each phase is one pass over the origin. */
  phase: z.enum(['counting', 'copying', 'verifying']),
  /** How many entries the pass has finished, and the bytes of their objects. */
  done: z.int(),
  doneBytes: z.number(),
  total: z.int(),
  totalBytes: z.number(),
  /** Hidden files and links, which are no photos. */
  skipped: tallySchema,
  /** Objects that the bucket does not accept. */
  refused: tallySchema,
  failed: tallySchema,
  endsAtMs: z.number().optional(),
  /** Why the copy is not moving. */
  problem: z.string().optional(),
})

export type OriginProgress = z.output<typeof progressSchema>

export function addTo(tally: OriginProgress['skipped'], name: string, reason: string): void {
  if (tally.count++ < examplesMax) tally.examples.push(`${name}: ${reason}`.slice(0, exampleLengthMax))
}

export function beginPass(
  before: Pick<OriginProgress, 'of' | 'total' | 'totalBytes'>,
  phase: OriginProgress['phase'],
): OriginProgress {
  const { of, total, totalBytes } = before
  const none = () => ({ count: 0, examples: [] })
  return {
    format: 1,
    of,
    total,
    totalBytes,
    phase,
    done: 0,
    doneBytes: 0,
    skipped: none(),
    refused: none(),
    failed: none(),
  }
}

/** Throws the errors of the tree. */
export async function readProgress(
  tree: ClusterTree,
  { namespace, origin }: NamedBucket,
): Promise<OriginProgress> {
  const of = JSON.stringify([origin?.source, origin?.versionMs])
  const node = await tree.get(`${treePaths.originProgress}/${namespace}`)
  const saved = progressSchema.safeParse(node && parseJson(node.data.toString())).data
  return saved?.of === of ? saved : beginPass({ of, total: 0, totalBytes: 0 }, 'counting')
}

export function saveProgress(
  tree: ClusterTree,
  { namespace }: NamedBucket,
  progress: OriginProgress,
): Promise<void> {
  return writeNode(tree, `${treePaths.originProgress}/${namespace}`, Buffer.from(JSON.stringify(progress)))
}

export interface OriginReport extends Omit<OriginProgress, 'format' | 'of'> {
  readonly bucket: string
  readonly source: string
  readonly isCopied: boolean
}

/** For the buckets that have an origin. Throws the errors of the tree. */
export async function readOriginReports(
  tree: ClusterTree,
  { buckets }: Pick<ClusterSnapshot, 'buckets'>,
): Promise<OriginReport[]> {
  const reports: OriginReport[] = []
  for (const bucket of buckets.values()) {
    const { name, origin } = bucket
    if (origin === undefined) continue
    const { format: _, of: __, ...progress } = await readProgress(tree, bucket)
    reports.push({
      bucket: name,
      source: origin.source,
      isCopied: origin.copiedAtMs !== undefined,
      ...progress,
    })
  }
  return reports
}

/** Returns the moves that are failing, with the reasons. Throws the errors of the tree. */
export async function readMoveProblems(
  tree: ClusterTree,
  snapshot: Pick<ClusterSnapshot, 'buckets'>,
): Promise<{ bucket: string; problem: string }[]> {
  return (await readOriginReports(tree, snapshot)).flatMap(({ bucket, isCopied, problem, failed, done }) => {
    if (isCopied || (problem === undefined && failed.count <= failedShareMax * done)) return []
    return {
      bucket,
      problem: problem ?? `${failed.count} could not be copied, such as ${failed.examples.join('; ')}`,
    }
  })
}

/** Sentences without a full stop. The first says how far the copy has come. */
export function describeOrigin(report: OriginReport): string[] {
  const { bucket, source, isCopied, phase, done, doneBytes, total, totalBytes, endsAtMs, problem } = report
  const end = endsAtMs === undefined ? '' : `, expected to end at ${formatTime(endsAtMs)}`
  const states = {
    counting: `${countOf(done, 'file')} counted so far`,
    copying: `${formatCount(done)} of ${countOf(total, 'file')} copied (${formatBytes(doneBytes)} of ${formatBytes(totalBytes)})${end}`,
    verifying: `${formatCount(done)} of ${countOf(total, 'file')} verified`,
  }
  const tallies = { skipped: 'Skipped', refused: 'Not accepted by the bucket', failed: 'Not copied' } as const
  return [
    isCopied
      ? `Bucket ${bucket} is copied from ${source}, and verified`
      : `Bucket ${bucket} is moving in from ${source}: ${states[phase]}`,
    ...(problem === undefined || isCopied ? [] : [`The copy is waiting. ${problem}`]),
    ...(['skipped', 'refused', 'failed'] as const).flatMap((kind) => {
      const { count, examples } = report[kind]
      return count === 0 ? [] : `${tallies[kind]}: ${formatCount(count)}, such as ${examples.join('; ')}`
    }),
  ]
}
