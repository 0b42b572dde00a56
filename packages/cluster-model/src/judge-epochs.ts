// Decides from its epoch history whether a store is still the node that the cluster has a record of.
import type { LineageReport } from '@backpack/protocol'
import * as z from 'zod'
import type { EpochRecord } from './schema/znode-schemas.js'

export const lineageReportSchema: z.ZodType<LineageReport> = z.object({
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

export type EpochProblem = NonNullable<EpochRecord['problem']>

/** The tolerance between the clock of a store and the timestamps of its files. */
const fileTimesMs = 1_000

/** Undefined if the store is unchanged. `isForeign` returns whether a node belongs to another shard. */
export function judgeEpochs(
  known: Pick<EpochRecord, 'run' | 'changedAtMs'> | undefined,
  report: LineageReport,
  isForeign: (nodeId: string) => boolean,
): EpochProblem | undefined {
  const { run, earlierRuns, node, isEmpty, inDoubt, openedWithChangeMs } = report
  if (node !== undefined && isForeign(node)) return 'misplaced'
  if (inDoubt) return 'put back'
  if (known?.run === undefined) return 'new'
  if (known.run === run) return undefined
  if (!earlierRuns.includes(known.run)) return isEmpty ? 'emptied' : 'put back'
  // The epoch began with less data than the previous one had: the disk was rolled back, or lost what was never synced.
  return openedWithChangeMs + fileTimesMs < (known.changedAtMs ?? 0) ? 'put back' : undefined
}
