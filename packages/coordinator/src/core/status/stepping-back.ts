// A member that has a fault of its own reports that it is not ready, so that its clients go to another machine. It does so only while
// another one says that it is ready and has no fault. A machine with a fault never says that. So two machines never step back for each
// other, and a fault that all share changes nothing.
import type { CoreContext } from '../core-context.js'

export type SteppingContext = Pick<
  CoreContext,
  'tree' | 'model' | 'spool' | 'alarms' | 'served' | 'leadership' | 'log'
>

/** Anybody can request a result, so this bounds the requests to the other machines. */
const reuseMs = 500

export class SteppingBack {
  readonly #context: SteppingContext
  #check: Promise<boolean> | undefined
  /** On the clock of performance.now(). */
  #validUntilMs = 0
  #reason: string | undefined

  constructor(context: SteppingContext) {
    this.#context = context
  }

  /** Never rejects. */
  isSteppingBack(): Promise<boolean> {
    if (this.#check === undefined || performance.now() >= this.#validUntilMs) {
      this.#validUntilMs = Number.POSITIVE_INFINITY
      this.#check = this.#decide().finally(() => (this.#validUntilMs = performance.now() + reuseMs))
    }
    return this.#check
  }

  /** This is stricter than the opposite of a fault: a machine that may be about to get one takes nobody's clients. */
  async isFaultless(): Promise<boolean> {
    const { tree, served } = this.#context
    if (tree.state !== 'connected' || served.outcomes.hasFailures) return false
    return (await this.#findFault()) === undefined
  }

  async #decide(): Promise<boolean> {
    const { alarms, log } = this.#context
    const fault = alarms.reports.others.length === 0 ? undefined : await this.#findFault()
    const reason = fault !== undefined && (await alarms.reports.isAnyFit()) ? fault : undefined
    if (reason !== this.#reason) {
      if (reason === undefined) log.info({}, 'this machine no longer leaves its clients to the others')
      else log.warn({ problem: reason }, 'not ready, because another machine can serve the clients')
    }
    this.#reason = reason
    return reason !== undefined
  }

  async #findFault(): Promise<string | undefined> {
    const { tree, model, spool, alarms, served, leadership } = this.#context
    if ((await spool.isFull()) || spool.isFailing) return 'The spool directory cannot take large uploads'
    if (alarms.clock.isBlamed) return 'The clock differs from the clocks of the other machines'
    // The election of a new leader interrupts every machine's connection for a few seconds.
    if (tree.state !== 'connected' && (model.isUnread || alarms.hasLasted('ZOOKEEPER_AWAY')))
      return 'ZooKeeper is unreachable'
    if (alarms.hasLasted('QUEUE_AWAY')) return 'No queue server accepts tasks'
    // The alarm of an origin is the experience of the leader, which copies from it.
    const lacksOrigin =
      leadership.isLeader && served.outcomes.hasFailures && alarms.hasLasted('ORIGIN_FAILING')
    return lacksOrigin || alarms.hasLasted('REQUESTS_FAILING') ? 'Requests keep failing' : undefined
  }
}
