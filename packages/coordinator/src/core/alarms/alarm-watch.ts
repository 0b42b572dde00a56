// Collects what a coordinator knows and evaluates it. Keeps the state that spans rounds: when each alarm began, and what the shards
// had before their nodes became unreachable. Alarms only report: no read, write or deletion depends on them.
import { hostname } from 'node:os'
import type { PeriodicJob } from '@backpack/system'
import {
  type BackupRecord,
  type ClusterTree,
  type DiskRecords,
  type DroppedOption,
  type KeyActivity,
  type MassDeletion,
  massDeletionCodec,
  type QueueFigures,
  readBackupRecords,
  readDiskRecords,
  readDroppedOptions,
  readKeyActivity,
  type RepairState,
  repairStateCodec,
  treePaths,
  UnreadableRecords,
  WatchedFolder,
} from '@backpack/cluster-model'
import type { CurrentCopies } from '../consistency/current-copies.js'
import type { IncompleteNodes } from '../consistency/incomplete-nodes.js'
import type { IncompleteShards } from '../consistency/incomplete-shards.js'
import type { NodeStats } from '../nodes/node-stats.js'
import type { QueueLink } from '../queue/queue-link.js'
import { type Alarm, type AlarmCode, keyOf, type RaisedAlarm, sortAlarms } from './alarm.js'
import { AlarmChanges, type AlarmNews } from './alarm-changes.js'
import { expiringKeysOf } from './key-alarms.js'
import { ClockBlame } from './clock-blame.js'
import { type FailureContext, FailureWatch } from './failure-watch.js'
import type { GrowthWatch } from './growth-watch.js'
import { Lasting } from './lasting.js'
import { MachineReports, type ReportContext } from './machine-reports.js'
import { PlannedStops } from './planned-stops.js'
import { type BucketFacts, type ClusterFacts, countByTarget } from './cluster-facts.js'
import { type ClusterCondition, judgeCluster } from './judge-cluster.js'
import { MemberFacts } from './member-facts.js'
import { type LongWork, WorkWatch } from './work-watch.js'
import type { EventLink } from '../events/event-link.js'

export interface AlarmWatchContext extends FailureContext, ReportContext {
  readonly tree: ClusterTree
  readonly nodeStats: Pick<NodeStats, 'of'>
  readonly incompleteNodes: Pick<IncompleteNodes, 'records'>
  readonly incompleteShards: Pick<IncompleteShards, 'ids'>
  readonly currentCopies: Pick<CurrentCopies, 'record'>
  /** See BucketChecks.read(). */
  readonly checkBuckets: (occasion: 'request' | 'background') => Promise<readonly BucketFacts[]>
  readonly isSpoolFull?: () => Promise<boolean>
  readonly arePartsOverdue?: () => boolean
  readonly queue: QueueLink
  readonly growth?: Pick<GrowthWatch, 'note'> | undefined
  readonly quotas?: { alarms(): Promise<RaisedAlarm[]> }
  readonly events?: Pick<EventLink, 'backlogs'>
}

export interface WatchedCondition extends ClusterCondition {
  /** The alarms that follow from a planned stop. */
  readonly expected: readonly Alarm[]
  readonly work: readonly LongWork[]
}

export class AlarmWatch {
  readonly reports: MachineReports
  readonly clock = new ClockBlame()
  readonly #failures: FailureWatch
  readonly #work = new WorkWatch()
  readonly #stops: PlannedStops
  readonly #lasting = new Lasting<AlarmCode>(String)
  #lastingCodes: readonly AlarmCode[] = []
  #own: readonly Alarm[] = []
  #notifiedAtMs = performance.now()
  readonly #context: AlarmWatchContext
  readonly #repairs: WatchedFolder<RepairState>
  readonly #massDeletions: WatchedFolder<MassDeletion>
  readonly #unreadable: UnreadableRecords
  readonly #members: MemberFacts | undefined
  readonly #listeners = new Map<(changes: AlarmNews) => void, AlarmChanges>()
  /** By the key of the alarm. */
  #sinceMs = new Map<string, number>()
  #codes: readonly Alarm['code'][] = []
  #photos = new Map<string, number>()
  #parked: ReadonlyMap<string, number> = new Map()
  #backups: readonly BackupRecord[] = []
  #droppedOptions: readonly DroppedOption[] = []
  #diskRecords: DiskRecords = {}
  #keyActivity: KeyActivity | undefined
  #parkedAtMs = Number.NEGATIVE_INFINITY
  readonly #job: PeriodicJob

  constructor(context: AlarmWatchContext) {
    this.#context = context
    this.reports = new MachineReports(context)
    this.#failures = new FailureWatch(context)
    this.#stops = new PlannedStops(context.limits)
    this.#repairs = new WatchedFolder(context.tree, treePaths.repairStates, repairStateCodec)
    this.#massDeletions = new WatchedFolder(context.tree, treePaths.massDeletions, massDeletionCodec)
    this.#unreadable = new UnreadableRecords(context.tree)
    this.#members = context.tree.machine && new MemberFacts(context.tree)
    this.#job = context.jobs.start({
      name: 'alarms',
      failure: 'the alarms cannot be evaluated',
      run: () => this.#evaluateAndNotify(),
    })
  }

  /** What was wrong at the last evaluation, each code once. For health checks, which must not wait for ZooKeeper. */
  get codes(): readonly Alarm['code'][] {
    return this.#codes
  }

  /** The alarms of the last evaluation, without those that other machines have reported. */
  get own(): readonly Alarm[] {
    return this.#own
  }

  /** False if the rounds hang or fail. Then no alert would be sent. */
  get isNotifying(): boolean {
    const { failingAfterMs, sizesEveryMs, restFactor } = this.#context.limits
    return performance.now() - this.#notifiedAtMs < failingAfterMs + sizesEveryMs * restFactor
  }

  /** Whether this machine itself has had such an alarm for several seconds. */
  hasLasted(code: AlarmCode): boolean {
    return this.#lastingCodes.includes(code)
  }

  /** What is wrong now. */
  async look(): Promise<WatchedCondition> {
    const { queue, checkBuckets } = this.#context
    const [figures, buckets] = await Promise.all([
      queue.figures(),
      checkBuckets('request'),
      this.reports.refresh(),
    ])
    return this.#judge(figures, buckets)
  }

  /** Evaluates the alarms and notifies the listeners of changes. Call it every few seconds. */
  evaluateSoon(): void {
    if (!this.#job.status.running) void this.#job.runNow()
  }

  /** The listener also hears of the alarms that have begun before. It must not throw. Returns a function that unsubscribes it. */
  onChanges(listener: (changes: AlarmNews) => void): () => void {
    this.#listeners.set(listener, new AlarmChanges(this.#context.limits.sizesEveryMs))
    return () => this.#listeners.delete(listener)
  }

  /** Waits for a round in progress. Idempotent. */
  async close(): Promise<void> {
    this.#listeners.clear()
    await this.#job.close()
    this.#repairs.close()
    this.#massDeletions.close()
    this.#unreadable.close()
    await this.#members?.close()
  }

  async #evaluateAndNotify(): Promise<void> {
    const { queue, checkBuckets } = this.#context
    await this.reports.refresh()
    this.#blameClock()
    await this.#failures.endRound()
    const { alarms, expected } = await this.#judge(
      await queue.queryFigures(),
      await checkBuckets('background'),
    )
    this.#notifiedAtMs = performance.now()
    for (const [listener, known] of this.#listeners) {
      const changes = known.next(alarms, expected)
      if (changes.begun.length + changes.ended.length > 0) listener(changes)
    }
  }

  #blameClock(): void {
    const { tree, nodeStats, served } = this.#context
    const others = this.reports.others.flatMap((machine) => {
      const [behindMs] = machine.nodes.flatMap(({ id }) => nodeStats.of(id)?.clockAheadMs ?? [])
      return behindMs === undefined
        ? []
        : { host: machine.host, aheadMs: -behindMs, verdict: this.reports.of(machine)?.clock }
    })
    this.clock.note(tree.machine?.host ?? '', others, served.outcomes.signedAheadMs)
  }

  async #judge(queue: QueueFigures | undefined, buckets: readonly BucketFacts[]): Promise<WatchedCondition> {
    const quotaAlarms = (await this.#context.quotas?.alarms()) ?? []
    const facts = { ...(await this.#collect(queue)), buckets }
    const { work, alarms: workAlarms } = this.#work.note(facts)
    workAlarms.push(...(this.#context.growth?.note(facts) ?? []), ...quotaAlarms)
    const { alarms: own, copies, ...rest } = judgeCluster({ ...facts, workAlarms })
    this.#own = this.#dated(own, facts.atMs)
    this.#failures.noteAlarms(own)
    this.#lastingCodes = this.#lasting.filter(
      own.map(({ code }) => code),
      this.#context.limits.failingAfterMs / 6,
    )
    const alarms = sortAlarms([...this.#own, ...this.reports.alarmsBesides(own)])
    this.#codes = [...new Set(alarms.map(({ code }) => code))]
    this.#photos = new Map(
      [...copies].flatMap(([id, { photos }]) => (photos === undefined ? [] : [[id, photos]])),
    )
    return { alarms, expected: this.#stops.expectedAmong(alarms, facts), copies, work, ...rest }
  }

  async #collect(figures: QueueFigures | undefined): Promise<Omit<ClusterFacts, 'buckets'>> {
    const { tree, watch, health, nodeStats, incompleteNodes, incompleteShards, limits } = this.#context
    const [epochs, repairs] = await Promise.all([incompleteNodes.records(), this.#repairs.read()])
    const parked = await this.#countParked(figures)
    if (watch.snapshot.setup !== 'daemons')
      [this.#backups, this.#droppedOptions, this.#diskRecords] = await Promise.all([
        readBackupRecords(tree).catch(() => this.#backups),
        readDroppedOptions(tree).catch(() => this.#droppedOptions),
        readDiskRecords(tree).catch(() => this.#diskRecords),
      ])
    return {
      ...(await this.#members?.read()),
      machine: tree.machine?.host ?? (watch.snapshot.setup === 'daemons' ? hostname() : undefined),
      failures: await this.#failures.read(),
      backups: this.#backups,
      droppedOptions: this.#droppedOptions,
      declarationProblem: this.#context.served.findDeclarationProblem?.(),
      diskRecords: this.#diskRecords,
      marks: this.#context.served.servesVariants ? this.#context.served.marks : undefined,
      events: await this.#context.events?.backlogs(),
      massDeletions: [...(await this.#massDeletions.read()).values()],
      keyActivity: await this.#readKeyActivity(),
      unreadableRecords: await this.#unreadable.read(),
      atMs: Date.now(),
      model: watch.snapshot,
      isTreeUnreachable: tree.state !== 'connected',
      queue: figures,
      parked,
      node: (id) => {
        const downSinceMs = health.downSinceMs(id)
        return { isUp: downSinceMs === undefined, downSinceMs, figures: nodeStats.of(id) }
      },
      epochs,
      copyRecord: this.#context.currentCopies.record,
      repairs,
      incompleteShards: incompleteShards.ids,
      isSpoolFull: await this.#context.isSpoolFull?.(),
      arePartsOverdue: this.#context.arePartsOverdue?.(),
      photosBefore: this.#photos,
      clockDifferenceMsMax: limits.clockDifferenceMsMax,
    }
  }

  /** Only the expiry of a key needs it. */
  async #readKeyActivity(): Promise<KeyActivity | undefined> {
    const { tree, watch } = this.#context
    if (expiringKeysOf(watch.snapshot, Date.now()).length > 0)
      this.#keyActivity = await readKeyActivity(tree).catch(() => this.#keyActivity)
    return this.#keyActivity
  }

  /** There can be very many parked tasks, so they are listed seldom, and not all of them. */
  async #countParked(figures: QueueFigures | undefined): Promise<ReadonlyMap<string, number>> {
    if (figures?.parked === 0) this.#parked = new Map()
    if (figures === undefined || figures.parked === 0) return this.#parked
    const { queue, limits } = this.#context
    if (performance.now() - this.#parkedAtMs < limits.parkedCountedMs) return this.#parked
    try {
      this.#parked = countByTarget(await queue.queue.parked(limits.parkedListedMax))
      this.#parkedAtMs = performance.now()
    } catch {
      // The queue has just become unreachable. Its figures will show that.
    }
    return this.#parked
  }

  /** Alarms without a start time get the time when they were first seen. */
  #dated(alarms: readonly Alarm[], atMs: number): Alarm[] {
    const before = this.#sinceMs
    this.#sinceMs = new Map()
    return alarms.map((alarm) => {
      const key = keyOf(alarm)
      const sinceMs = alarm.sinceMs ?? before.get(key) ?? atMs
      this.#sinceMs.set(key, sinceMs)
      return { ...alarm, sinceMs }
    })
  }
}
