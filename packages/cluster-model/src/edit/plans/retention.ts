// Plans the changes of the retention setting. Pure, except that the first setting gets a random origin.
import {
  defaultErasureMs,
  defaultRetention,
  describePeriod,
  describeRetention,
  effectiveRetention,
  emptiedAtMs,
  fullyEmptiedAtMs,
  isNamespace,
  type Retention,
  thresholdOf,
} from '@backpack/protocol'
import { retentionSchema } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import { retentionCodec } from '../../znode-codec.js'
import { treePaths } from '../../znode-paths.js'
import { type EditPlan, type PlannedWrite, refuse } from './edit-plan.js'

/** The setting must fit into a znode and into one request. */
const emptiedMax = 1_000
/** Entries with a threshold are never pruned, so they must leave room for the others. */
const thresholdsMax = 500

/** Of the setting that a new cluster gets. Every change has a higher one. */
const defaultRevision = 1

/** A period that is undefined stays as it is, and 0 clears it. */
export interface RetentionChange {
  readonly keepDeletedMs?: number | undefined
  /** Counts only together with `keepDeletedMs`. Default: false. */
  readonly yields?: boolean | undefined
  readonly eraseAfterMs?: number | undefined
}

export interface EmptiedRequest {
  readonly namespace: string
  /** What was deleted or overwritten until this time may be dropped. Take it from the cluster's clock, like a version. */
  readonly atMs: number
  /** Stores skip the volumes with less garbage than this. Default: 0. */
  readonly garbagePercentMin?: number | undefined
  /** For the report. Default: the namespace. */
  readonly bucket?: string | undefined
}

/** Returns `present` itself if it has these periods already. Throws EDIT_REFUSED. */
export function changeRetention(
  present: Retention | undefined,
  change: RetentionChange,
  nowMs: number,
): Retention {
  const keepDeletedMs = (change.keepDeletedMs ?? present?.keepDeletedMs) || undefined
  const eraseAfterMs = (change.eraseAfterMs ?? present?.eraseAfterMs) || undefined
  const yields =
    keepDeletedMs !== undefined && (change.keepDeletedMs === undefined ? present : change)?.yields === true
  const isSame =
    present !== undefined &&
    present.keepDeletedMs === keepDeletedMs &&
    present.eraseAfterMs === eraseAfterMs &&
    present.yields === yields
  return isSame ? present : revise(present, { keepDeletedMs, yields, eraseAfterMs }, nowMs)
}

/** The retention of a new cluster. Stores that have a setting already outrank it. */
export function writeOfDefaultRetention(): PlannedWrite {
  return writeOf(revise(undefined, defaultRetention, defaultRevision))
}

/** A sentence without a full stop, if the change makes the stores drop deleted objects sooner. */
export function describeShortening(
  present: Retention | undefined,
  change: RetentionChange,
): string | undefined {
  const [beforeMs = 0, afterMs = 0] = [present, changeRetention(present, change, 0)].map(
    (setting) => effectiveRetention(setting).keepDeletedMs,
  )
  if (afterMs >= beforeMs) return undefined
  const from = `This shortens the retention from ${describePeriod(beforeMs)}`
  return afterMs === 0
    ? `${from} to nothing, so the whole trash is discarded`
    : `${from} to ${describePeriod(afterMs)}, so what was deleted or overwritten before that is discarded`
}

export function planSetRetention(
  present: Retention | undefined,
  change: RetentionChange,
  nowMs: number,
): EditPlan {
  const next = changeRetention(present, change, nowMs)
  const isCapped = !next.yields && effectiveRetention(next).keepDeletedMs !== next.keepDeletedMs
  return {
    writes: next === present ? [] : [writeOf(next)],
    done: [describeRetention(next)],
    warnings: isCapped
      ? ['--erase-after shortens --keep-deleted, because erased objects cannot be restored']
      : [],
  }
}

export function planRecordEmptied(
  present: Retention | undefined,
  { namespace, atMs, garbagePercentMin: percent = 0, bucket = namespace }: EmptiedRequest,
  nowMs: number,
): EditPlan {
  if (!isNamespace(namespace)) refuse(`${JSON.stringify(namespace)} is not a namespace`)
  const report = { done: [`The trash of bucket ${bucket} is emptied`], warnings: [] }
  const recordedMs = emptiedAtMs(present, namespace)
  if (atMs <= recordedMs && percent === (thresholdOf(present, namespace)?.percent ?? 0))
    return { writes: [], ...report }
  const emptied = { ...present?.emptied, [namespace]: Math.max(atMs, recordedMs) }
  const thresholds = Object.entries(present?.thresholds ?? {}).filter(([other]) => other !== namespace)
  if (percent !== 0) thresholds.push([namespace, { percent, sinceMs: fullyEmptiedAtMs(present, namespace) }])
  if (thresholds.length > thresholdsMax)
    refuse(
      `The trash of ${thresholdsMax} buckets was last emptied by \`backpack trash empty BUCKET --min-garbage\`, which is the limit. Empty this trash or one of those without the option`,
    )
  const fields = {
    ...prune(present, emptied, nowMs),
    thresholds: thresholds.length === 0 ? undefined : Object.fromEntries(thresholds),
  }
  return { writes: [writeOf(revise(present, fields, nowMs))], ...report }
}

/** Makes the stores look for erasure records from now on. The records themselves are not in the configuration. */
export function planEnableErasure(
  present: Retention | undefined,
  erasureMs: number,
  nowMs: number,
): EditPlan {
  const writes = present?.erasureMs === undefined ? [writeOf(revise(present, { erasureMs }, nowMs))] : []
  return { writes, done: [], warnings: [] }
}

/** The same for the text of the znode in a saved configuration. */
export function withErasureEnabled(text: string | undefined): string {
  const present =
    text === undefined ? undefined : retentionCodec.decode(treePaths.retention, Buffer.from(text))
  return retentionCodec
    .encode(revise(present, { erasureMs: present?.erasureMs ?? defaultErasureMs }, Date.now()))
    .toString()
}

/** Replaces the times after `afterMs`, which come from a clock that was ahead. */
export function planLowerEmptied(
  present: Retention | undefined,
  { afterMs, toMs }: { readonly afterMs: number; readonly toMs: number },
  nowMs: number,
): EditPlan {
  const ahead = Object.entries(present?.emptied ?? {}).filter(([, atMs]) => atMs > afterMs)
  const emptied = {
    ...present?.emptied,
    ...Object.fromEntries(ahead.map(([namespace]) => [namespace, toMs])),
  }
  const thresholds = Object.entries(present?.thresholds ?? {}).map(
    ([namespace, each]) => [namespace, each.sinceMs > afterMs ? { ...each, sinceMs: toMs } : each] as const,
  )
  return {
    writes:
      ahead.length === 0
        ? []
        : [
            writeOf(
              revise(
                present,
                { emptied, thresholds: thresholds.length === 0 ? undefined : Object.fromEntries(thresholds) },
                nowMs,
              ),
            ),
          ],
    done: [],
    warnings: [],
  }
}

/**
 * Makes room by removing the oldest entry. That is safe once the retention period has passed over it: stores then drop by themselves
 * what it covered. `prunedMs` still tells that the history of some namespace is incomplete before that time.
 *
 * An entry with a threshold stays. Its versions may be on the disks for years, and only the entry keeps them from being restored.
 */
function prune(present: Retention | undefined, emptied: Retention['emptied'], nowMs: number) {
  const entries = Object.entries(emptied)
  if (entries.length <= emptiedMax) return { emptied }
  const [[oldest, oldestMs] = ['', nowMs]] = entries
    .filter(([namespace]) => thresholdOf(present, namespace) === undefined)
    .sort(([, one], [, other]) => one - other)
  const rest = entries.filter(([namespace]) => namespace !== oldest)
  if (oldestMs >= nowMs - (effectiveRetention(present).keepDeletedMs ?? 0))
    refuse(
      `The trash of ${emptiedMax} buckets was emptied within the retention period or by \`backpack trash empty BUCKET --min-garbage\`, which is the limit. Wait, or shorten the retention`,
    )
  return { emptied: Object.fromEntries(rest), prunedMs: Math.max(oldestMs, present?.prunedMs ?? 0) }
}

/**
 * For a store whose setting has a higher revision than the configuration's. If it has the same origin, the configuration is an old
 * copy, as after a restore, and takes the store's setting. A store from another cluster must not set this one's retention, so the
 * configuration then only gets a revision that the store accepts. The default of a new cluster always gives way, because its
 * configuration may have been lost and made again.
 */
export function planAdoptRetention(present: Retention | undefined, held: Retention): EditPlan {
  if (present !== undefined && held.revision <= present.revision)
    return { writes: [], done: [], warnings: [] }
  const isForeign =
    present !== undefined && present.revision !== defaultRevision && present.origin !== held.origin
  const next = isForeign ? revise(present, {}, held.revision + 1) : held
  return { writes: [writeOf(next)], done: [describeRetention(next)], warnings: [] }
}

/** The revision follows the clock, so that a change made after a restore also outranks the changes that the restore has lost. */
function revise(present: Retention | undefined, fields: Partial<Retention>, nowMs: number): Retention {
  const base = present ?? { origin: randomBytes(8).toString('hex'), yields: false, emptied: {} }
  const revision = Math.max(nowMs, (present?.revision ?? 0) + 1)
  const format = (fields.erasureMs ?? present?.erasureMs) === undefined ? 2 : 3
  const parsed = retentionSchema.safeParse({ ...base, ...fields, format, revision })
  if (parsed.success) return parsed.data
  refuse(...parsed.error.issues.map(({ path, message }) => `Retention ${path.join('.')}: ${message}`))
}

function writeOf(retention: Retention) {
  return { path: treePaths.retention, data: retentionCodec.encode(retention) }
}
