// Collects the evidence that work fails: from the jobs, from the responses to clients, and from the progress of moves.
import type { ClusterWatch } from '@backpack/cluster-model'
import type { Jobs } from '@backpack/system'
import type { CoordinatorLimits } from '../limits.js'
import type { ServedCounts } from '../served-counts.js'
import type { Alarm, AlarmCode } from './alarm.js'
import type { FailureFacts, MoveProblem } from './cluster-facts.js'
import { Lasting } from './lasting.js'
import { queryReplicatorJobs } from './replicator-jobs.js'

export interface FailureContext {
  readonly watch: ClusterWatch
  readonly jobs: Jobs
  readonly served: ServedCounts
  readonly limits: CoordinatorLimits
  /** Throws the errors of the tree. */
  readonly readMoveProblems: () => Promise<MoveProblem[]>
}

export class FailureWatch {
  readonly #context: FailureContext
  readonly #lastingMoves = new Lasting<MoveProblem>(({ bucket }) => bucket)
  /** When an alarm with each code was last seen. Like the next one, on the clock of performance.now(). */
  readonly #raisedAtMs = new Map<AlarmCode, number>()
  #replicatorsAtMs = performance.now()
  #replicators: FailureFacts['replicators'] = []
  #moves: readonly MoveProblem[] = []

  constructor(context: FailureContext) {
    this.#context = context
  }

  /** Call it every few seconds. */
  async endRound(): Promise<void> {
    const { watch, served, limits } = this.#context
    served.outcomes.endRound(limits.failingAfterMs)
    if (performance.now() - this.#replicatorsAtMs < limits.failingAfterMs / 2) return
    this.#replicatorsAtMs = performance.now()
    this.#replicators = await queryReplicatorJobs(watch.snapshot, limits.statsAnswerMs)
  }

  async read(): Promise<FailureFacts> {
    const { jobs, served, limits, readMoveProblems } = this.#context
    const afterMs = limits.failingAfterMs
    this.#moves = await readMoveProblems().catch(() => this.#moves)
    const failing = [...[...served.workerJobs.values()].flat(), ...jobs.status()].filter((job) => job.failing)
    // Each worker has the same jobs. The one that has failed longest stands for all.
    failing.sort((one, other) => (one.failingForMs ?? 0) - (other.failingForMs ?? 0))
    return {
      afterMs,
      jobs: [...new Map(failing.map((job) => [job.name, job])).values()],
      replicators: this.#replicators,
      requests: served.outcomes.failing(afterMs),
      // This specific alarm must come before the general ones.
      moves: this.#lastingMoves.filter(this.#moves, afterMs / 3),
      raisedAgoMs: new Map([...this.#raisedAtMs].map(([code, atMs]) => [code, performance.now() - atMs])),
    }
  }

  noteAlarms(alarms: readonly Alarm[]): void {
    for (const { code } of alarms) this.#raisedAtMs.set(code, performance.now())
  }
}
