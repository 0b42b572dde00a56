// A member that is stopped on purpose says so in its record. For a few minutes, the alarms that follow from its absence are expected:
// `status` shows them, but they neither send an alert nor stop the heartbeat.
import { isMachineRunning } from '@backpack/cluster-model'
import type { CoordinatorLimits } from '../limits.js'
import type { Alarm, AlarmCode } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

const codesOfItsStores: readonly AlarmCode[] = [
  'MACHINE_STOPPING',
  'NODE_DOWN',
  'NODE_NOT_READY',
  'NODE_INCOMPLETE',
  'COPY_OUTDATED',
  'ERASURE_LATE',
]
/** A reboot also stops the Redis and the ZooKeeper of the machine. */
const codesOfCluster: readonly AlarmCode[] = [
  'QUEUE_SERVER_AWAY',
  'ZOOKEEPER_SERVER_AWAY',
  'TASKS_LATE',
  'REPAIR_INCOMPLETE',
]

interface Stop {
  /** The time of the stop or of the restart, as the record has it. */
  readonly recordedMs: number
  /** On the clock of performance.now(). */
  untilMs: number
  isBack: boolean
}

export class PlannedStops {
  readonly #limits: CoordinatorLimits
  readonly #startedAtMs = performance.now()
  /** By machine id. */
  #stops = new Map<string, Stop>()

  constructor(limits: CoordinatorLimits) {
    this.#limits = limits
  }

  /** Nothing is expected while clients suffer. */
  expectedAmong(alarms: readonly Alarm[], facts: ClusterFacts): Alarm[] {
    this.#follow(facts)
    const nowMs = performance.now()
    const expected: Alarm[] = []
    for (const [id, stop] of this.#stops) {
      if (nowMs >= stop.untilMs) continue
      const effects = alarms.filter(
        ({ code, node = '' }) =>
          codesOfCluster.includes(code) ||
          (codesOfItsStores.includes(code) && facts.model.servers.get(node)?.machine?.id === id),
      )
      if (stop.isBack && effects.length === 0) stop.untilMs = 0
      expected.push(...effects)
    }
    // The first machine of a new cluster is alone until the owner has started the second.
    if (nowMs - this.#startedAtMs < this.#limits.plannedStopMs)
      expected.push(...alarms.filter(({ code }) => code === 'SINGLE_MACHINE'))
    const areRequestsFailing = (facts.failures?.requests.length ?? 0) > 0
    return areRequestsFailing || alarms.some(({ severity }) => severity === 'critical') ? [] : expected
  }

  #follow({ machines, model, atMs }: ClusterFacts): void {
    const { plannedStopMs, failingAfterMs } = this.#limits
    const nowMs = performance.now()
    const before = this.#stops
    this.#stops = new Map()
    for (const [id, { stoppedAtMs, restartedAtMs }] of machines ?? []) {
      // A restart has a period of its own, because large stores take minutes to open.
      const recordedMs = stoppedAtMs ?? restartedAtMs
      if (recordedMs === undefined) continue
      const known = before.get(id)
      // The period includes the time to finish requests. A wrong clock cannot prolong it.
      const untilMs = nowMs + plannedStopMs + failingAfterMs / 2 - Math.max(0, atMs - recordedMs)
      const stop = known?.recordedMs === recordedMs ? known : { recordedMs, untilMs, isBack: false }
      this.#stops.set(id, stop)
      const isBack = stoppedAtMs === undefined && isMachineRunning(model, id)
      // A machine that is back has a short time to catch up. If it disappears again, that is not planned.
      if (isBack) stop.untilMs = Math.min(stop.untilMs, nowMs + 2 * failingAfterMs)
      else if (stop.isBack) stop.untilMs = 0
      stop.isBack = isBack
    }
  }
}
