// Follows the work that takes long on a large site: how far it is, when it will end, and whether it has stopped or is too slow. Stores,
// replicators and backups only report counters.
import { nameOfStore, nameOfTarget } from '@backpack/cluster-model'
import { countOf, ProgressMeter } from '@backpack/system'
import type { NodeFigures } from '../nodes/measurements.js'
import { raise, type RaisedAlarm } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

const minuteMs = 60_000
const dayMs = 86_400_000
const stalledMsMax = 30 * minuteMs
/** Repairs and backups record their progress at least once a minute. An older record is that of a process that has ended or is paused. */
const recordAgeMsMax = 5 * minuteMs
/** Fractions of the scrub's period. Of 30 days, they are 3 days behind the schedule, the speed of the last day, and 6 hours. */
const scrubRatios = { behind: 1 / 10, window: 1 / 30, observed: 1 / 120 }
/** A small store reads a slice and then rests for days. So this much is assumed to be read beyond what was seen. */
const scrubSliceBytes = 16 * 1024 ** 2

const indexTitles = {
  'name-index': 'Building the name index',
  'name-attributes': 'Adding ETags to the name index',
  'change-index': 'Building the change index',
} as const

/** One entry of `work` in `/-/cluster` and `status --json`. */
export interface LongWork {
  readonly kind: 'repair' | 'backup' | 'scrub' | keyof typeof indexTitles
  readonly shard?: string | undefined
  readonly node?: string | undefined
  readonly target?: string | undefined
  /** Such as `Scrubbing disk /mnt/a`. */
  readonly title: string
  /** From 0 to 1. */
  readonly progress: number
  /** In ms since 1970. Undefined until the speed is known, and while the work stands still. */
  readonly endsAtMs?: number | undefined
}

/** The other kinds are jobs of a store, which report their own stalls. */
const judgedKinds: readonly LongWork['kind'][] = ['repair', 'backup', 'name-index']

interface Counted extends Omit<LongWork, 'progress'> {
  readonly done: number
  readonly total: number
}

interface Judged {
  readonly work: LongWork
  readonly alarm?: RaisedAlarm | undefined
}

/** The progress of a scrub, since it fell behind its schedule. */
interface Lag {
  /** The position skips garbage, and the bytes that were read also grow within a large blob. The faster one counts. */
  readonly position: ProgressMeter
  readonly read: ProgressMeter
  /** The scrub speeds up as the store grows, so its past speed is compared with the past size. */
  readonly totalBytes: number
}

export class WorkWatch {
  /** By title. */
  #meters = new Map<string, ProgressMeter>()
  /** By node id. An entry outlasts a short absence of its node. */
  readonly #lags = new Map<string, Lag>()

  /** Call it at least once a minute. */
  note(facts: ClusterFacts): { work: LongWork[]; alarms: RaisedAlarm[] } {
    const unfinished = [...repairsIn(facts), ...indexBuildsIn(facts), ...backupsIn(facts)]
      .filter(({ done, total }) => done < total)
      .map((counted) => ({ counted, meter: this.#meters.get(counted.title) ?? new ProgressMeter() }))
    this.#meters = new Map(unfinished.map(({ counted, meter }) => [counted.title, meter]))
    for (const node of this.#lags.keys()) if (!facts.model.servers.has(node)) this.#lags.delete(node)
    const judged = [
      ...unfinished.map(({ counted, meter }) => judge(counted, meter, facts.atMs)),
      ...figuresIn(facts).flatMap(([node, { scrub }]) => (scrub ? this.#judgeScrub(node, scrub, facts) : [])),
    ]
    return {
      work: judged.map(({ work }) => work).filter(({ progress }) => progress < 1),
      alarms: judged.flatMap(({ alarm }) => alarm ?? []),
    }
  }

  /**
   * A scrub paces itself to end with its period. It is also behind after a downtime, an import or a jump of the clock, but then it reads
   * faster than usual. So the alarm also needs a speed at which a whole pass would overrun the period.
   */
  #judgeScrub(node: string, scrub: NonNullable<NodeFigures['scrub']>, facts: ClusterFacts): Judged {
    const { startedAtMs, progress, readBytes, periodMs, totalBytes } = scrub
    const name = nameOfStore(facts.model, 'store', node)
    const work = { kind: 'scrub', node, title: `Scrubbing ${name}`, progress } as const
    const ageMs = Math.max(0, (facts.node(node).figures?.clockMs ?? facts.atMs) - startedAtMs)
    const leftMs = periodMs - ageMs
    const endingIn = (remainingMs: number) => ({ ...work, endsAtMs: Math.round(facts.atMs + remainingMs) })
    if (progress >= Math.min(1, ageMs / periodMs - scrubRatios.behind)) {
      this.#lags.delete(node)
      return { work: endingIn(leftMs > 0 ? leftMs : (1 - progress) * ageMs) }
    }
    const windowMs = scrubRatios.window * periodMs
    const lag = this.#lags.get(node) ?? {
      position: new ProgressMeter(windowMs),
      read: new ProgressMeter(windowMs),
      totalBytes,
    }
    this.#lags.set(node, lag)
    lag.position.note(progress * totalBytes, totalBytes)
    lag.read.note(readBytes, totalBytes)
    const { observedMs } = lag.read
    const seenSpeed = Math.max(lag.position.speed, lag.read.speed)
    const speed = seenSpeed + scrubSliceBytes / Math.min(observedMs, windowMs)
    const remainingMs = ((1 - progress) * totalBytes) / speed
    const shown = remainingMs < leftMs ? endingIn(leftMs) : seenSpeed > 0 ? endingIn(remainingMs) : work
    const passMs = Math.min(totalBytes, lag.totalBytes) / speed
    if (observedMs < scrubRatios.observed * periodMs || passMs <= periodMs) return { work: shown }
    const days = (ms: number) => countOf(Math.ceil(ms / dayMs), 'day')
    const pace =
      seenSpeed > 0 ? `at its present speed, a pass takes ${days(totalBytes / speed)}` : 'it stands still'
    const message = `The scrub of ${name} cannot keep its period of ${days(periodMs)}: ${pace}`
    return { work: shown, alarm: raise('SCRUB_LATE', message, { node }) }
  }
}

function judge({ done, total, endsAtMs, ...about }: Counted, meter: ProgressMeter, atMs: number): Judged {
  meter.note(done, total)
  const { remainingMs, stalledMs } = meter
  const work = { ...about, progress: done / total }
  if (stalledMs < stalledMsMax)
    return {
      work: { ...work, endsAtMs: endsAtMs ?? (remainingMs === undefined ? undefined : atMs + remainingMs) },
    }
  const { kind, title, ...subject } = about
  if (!judgedKinds.includes(kind)) return { work }
  const message = `${title} makes no progress: it stands at ${Math.floor(100 * work.progress)} %`
  return { work, alarm: raise('JOB_FAILING', message, { ...subject, job: kind, isStalled: true }) }
}

/** A refill is a repair. */
function repairsIn({ repairs, model, atMs }: ClusterFacts): Counted[] {
  return [...repairs].flatMap(([shard, { phase, dryRun, done, total, restMs, updatedAtMs }]) => {
    if (phase !== 'copying' || dryRun || !model.shards.has(shard) || !isRecent(updatedAtMs, atMs)) return []
    const endsAtMs = restMs === undefined ? undefined : atMs + restMs
    return { kind: 'repair', shard, title: `Repairing shard ${shard}`, done, total, endsAtMs }
  })
}

function indexBuildsIn(facts: ClusterFacts): Counted[] {
  return figuresIn(facts).flatMap(([node, { indexBuilds = [] }]) =>
    indexBuilds.map(({ kind, progress }) => {
      const title = `${indexTitles[kind]} of ${nameOfStore(facts.model, 'store', node)}`
      return { kind, node, title, done: progress, total: 1 }
    }),
  )
}

function backupsIn({ backups = [], atMs }: ClusterFacts): Counted[] {
  return backups.flatMap((record) => {
    if (record.progress === undefined || !isRecent(record.progress.atMs, atMs)) return []
    const { doneBytes: done, totalBytes: total, endsAtMs } = record.progress
    const target = nameOfTarget(record)
    return { kind: 'backup', target, title: `Backing up to ${target}`, done, total, endsAtMs }
  })
}

function figuresIn({ model, node }: ClusterFacts): [string, NodeFigures][] {
  return [...model.servers.keys()].flatMap((id): [string, NodeFigures][] => {
    const { isUp, figures } = node(id)
    return isUp && figures !== undefined ? [[id, figures]] : []
  })
}

function isRecent(timeMs: number, nowMs: number): boolean {
  return Math.abs(nowMs - timeMs) <= recordAgeMsMax
}
