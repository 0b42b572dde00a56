// Decides from its epoch history whether a store is still the node that the cluster has a record of.
import type { LineageReport } from '@backpack/protocol'
import * as z from 'zod'
import { type EpochRecord, unverifiedProblem } from './schema/znode-schemas.js'

/** Parses the response of `GET /-/lineage`. */
export const lineageReportSchema: z.ZodType<LineageReport> = z
  .object({
    uuid: z.string().optional(),
    run: z.string(),
    earlierRuns: z.array(z.string()),
    changedAtMs: z.number(),
    openedWithChangeMs: z.number(),
    node: z.string().optional(),
    inDoubt: z.boolean(),
    awaitsVerdict: z.boolean().default(false),
    damagesNoted: z.number(),
    isEmpty: z.boolean(),
  })
  .transform(({ inDoubt, ...report }) => ({ ...report, isUnverified: inDoubt }))

export type EpochProblem = NonNullable<EpochRecord['problem']>

/** The tolerance between the clock of a store and the timestamps of its files. */
const fileTimesMs = 1_000

/**
 * Undefined if the store is unchanged. `isForeign` returns whether a node belongs to another shard.
 *
 * Suppose the record says that the store was last seen in epoch c, with a write at 12:00:
 *
 *     Reported epochs   Its disk at the start     Result
 *     a, b, c                                     unchanged: it has not restarted
 *     a, b, c, d        last written at 12:00     unchanged: an ordinary restart
 *     a, b, c, d        last written at 11:00     unverified: restored from a snapshot that was taken during c
 *     a, b, e           has blobs                 unverified: restored from a snapshot that was taken during b
 *     f                 empty                     emptied
 *
 * The store remembers a limited number of epochs. If c has dropped out of them, the store counts as unverified.
 * docs/design/replication.md lists all cases in which an intact store does.
 */
export function judgeEpochs(
  known: Pick<EpochRecord, 'run' | 'changedAtMs'> | undefined,
  report: LineageReport,
  isForeign: (nodeId: string) => boolean,
): EpochProblem | undefined {
  const { run, earlierRuns, node, isEmpty, isUnverified, openedWithChangeMs } = report
  if (node !== undefined && isForeign(node)) return 'misplaced'
  if (isUnverified) return unverifiedProblem
  if (known?.run === undefined) return 'new'
  if (known.run === run) return undefined
  // A new disk may have taken writes before its first report.
  const beganEmpty = isEmpty || (node === undefined && openedWithChangeMs === 0)
  if (!earlierRuns.includes(known.run)) return beganEmpty ? 'emptied' : unverifiedProblem
  // The epoch began with less data than the previous one had: the disk was rolled back, or lost what was never synced.
  return openedWithChangeMs + fileTimesMs < (known.changedAtMs ?? 0) ? unverifiedProblem : undefined
}

/** Whether the store runs on another disk than the last healthy one, so that it is no backup of that. */
export function hasOtherDisk(record: EpochRecord | undefined, report: LineageReport | undefined): boolean {
  return record?.uuid !== undefined && record.uuid !== report?.uuid
}

/** Whether the store has had all photos of its shard at some time, and was at worst restored since. The owner may promote such a store. */
export function hasBeenFilled(record: EpochRecord | undefined): boolean {
  return record?.problem === undefined ? record?.run !== undefined : record.problem === unverifiedProblem
}
