// Sends an alert when an alarm begins or ends. Of the coordinators of a cluster that have a URL, one is elected to do so. It records in the
// tree what it has sent, so that neither a restart nor the next sender repeats that. A coordinator that knows of no working
// sender sends for itself, because a repeated alert is better than none. See docs/design/formats/records.md.
import { hostname } from 'node:os'
import {
  changeNode,
  type HeldNode,
  jsonCodec,
  keepNode,
  readNode,
  treePaths,
  withFallback,
} from '@backpack/cluster-model'
import { retryAfterMsOf, WebhookError } from '@backpack/store-client'
import { backoffMs, type PeriodicJob, within } from '@backpack/system'
import * as z from 'zod'
import type { CoreContext } from '../core-context.js'
import { type Alarm, keyOf } from '../alarms/alarm.js'
import type { AlarmNews } from '../alarms/alarm-changes.js'
import { alarmsSchema } from '../alarms/alarm-schema.js'
import { alertBodyOf, briefAlertBodyOf, testAlertBodyOf } from './alert-body.js'
import { AlertLedger } from './alert-ledger.js'
import { type AlertTarget, postAlert } from './post-alert.js'

export type AlertContext = Pick<CoreContext, 'tree' | 'watch' | 'alarms' | 'jobs' | 'limits'>

export type TestAlertResult =
  { readonly outcome: 'sent' | 'no-url' } | { readonly outcome: 'failed'; readonly reason: string }

const retryMsMax = 120_000
/** A firewall responds with 403 or 406 to text that it dislikes, such as a path. */
const codesOfRefusal = new Set(['HTTP_400', 'HTTP_403', 'HTTP_406', 'HTTP_413', 'HTTP_422'])
/** Alerts must go out while the tree hangs, and while its disk is full. */
const treeMsMax = 2_000
/** A newly elected sender waits for this many intervals, in which its predecessor can record what it sent while the tree was unreachable. */
const handoverIntervals = 3

/** After an unreadable record, every lasting alarm is sent again. */
const recordCodec = withFallback(jsonCodec(z.object({ format: z.literal(1), alarms: alarmsSchema })), () => ({
  format: 1 as const,
  alarms: [],
}))

export class AlertSender {
  readonly #context: AlertContext
  readonly #target: AlertTarget
  readonly #ledger: AlertLedger
  /** For the alarms that a separate coordinator has about itself. The sender does not hear of them. */
  readonly #ownLedger: AlertLedger
  /** Undefined on a server, which has only one coordinator. */
  readonly #election: HeldNode | undefined
  readonly #stops: readonly (() => void)[]
  readonly #job: PeriodicJob
  /** On the clock of performance.now(). Undefined while another coordinator is the sender. */
  #sendsFromMs: number | undefined
  /** When another coordinator was last known to be a working sender, on the same clock. */
  #senderSeenAtMs = performance.now()
  #isRecordRead = false
  #isUnsaved = false
  /** The alarms that the last run has added to the record. The next run checks that the sender has not overwritten them. */
  #handedOver: readonly Alarm[] = []
  #failures = 0
  #retryAfterMs = 0

  constructor(context: AlertContext, target: AlertTarget) {
    const { tree, watch, alarms, jobs, limits } = context
    this.#context = context
    this.#target = target
    this.#ledger = new AlertLedger(limits.alertQuietMs)
    this.#ownLedger = new AlertLedger(limits.alertQuietMs)
    if (watch.snapshot.setup === 'server') this.#sendsFromMs = 0
    else this.#election = keepNode(tree, treePaths.alertSender, Buffer.from(`${hostname()}:${process.pid}`))
    this.#stops = [
      alarms.onChanges(({ begun, ended }) => {
        for (const ledger of [this.#ledger, this.#ownLedger]) {
          const belongs = (alarm: Alarm) => this.#ledgerOf(alarm) === ledger
          ledger.note({ begun: begun.filter(belongs), ended: ended.filter(belongs) }, performance.now())
        }
      }),
      tree.watchNode(treePaths.alerts, () => {
        this.#isRecordRead = false
      }),
    ]
    this.#job = jobs.start({
      name: 'alerts',
      failure: 'an alert cannot be delivered, and will be sent again',
      waitMs: () =>
        Math.max(
          this.#retryAfterMs,
          backoffMs(Math.max(0, this.#failures - 1), { firstMs: limits.alertsEveryMs, mostMs: retryMsMax }),
        ),
      run: (signal) => this.#run(signal),
    })
  }

  get isWorkingSender(): boolean {
    return this.#sendsFromMs !== undefined && !this.#job.status.failing
  }

  /** Makes one attempt, whether or not this coordinator is the sender. */
  async test(): Promise<TestAlertResult> {
    try {
      await postAlert(this.#target, testAlertBodyOf(hostname()), this.#job.signal)
      return { outcome: 'sent' }
    } catch (error) {
      if (!(error instanceof WebhookError)) throw error
      return { outcome: 'failed', reason: error.message }
    }
  }

  /** Idempotent. */
  async close(): Promise<void> {
    for (const stop of this.#stops) stop()
    await this.#job.close()
    await this.#election?.release()
  }

  #ledgerOf({ machine }: Alarm): AlertLedger {
    return this.#context.tree.machine === undefined && machine === hostname() ? this.#ownLedger : this.#ledger
  }

  async #run(signal: AbortSignal): Promise<void> {
    this.#retryAfterMs = 0
    await this.#send(this.#ownLedger, signal)
    this.#followElection()
    if (this.#sendsFromMs === undefined) return this.#standBy(signal)
    if (performance.now() < this.#sendsFromMs) return
    await this.#saveRecord()
    if (!this.#isRecordRead && !this.#isUnsaved) {
      this.#isRecordRead = true
      const sent = await this.#readRecord()
      if (sent === undefined) this.#isRecordRead = false
      else this.#ledger.adopt(sent, performance.now())
    }
    await this.#send(this.#ledger, signal)
    await this.#saveRecord()
  }

  async #send(ledger: AlertLedger, signal: AbortSignal, news = ledger.due(performance.now())): Promise<void> {
    if (news.begun.length + news.ended.length === 0) return
    this.#failures++
    await this.#post(news, signal).catch((error: unknown) => {
      this.#retryAfterMs = retryAfterMsOf(error)
      throw error
    })
    this.#failures = 0
    ledger.noteSent(news)
    this.#isUnsaved ||= ledger === this.#ledger
  }

  /** Later alarms join an alert that is not delivered. So one whose content is refused goes out in a form that any receiver takes. */
  async #post(news: AlarmNews, signal: AbortSignal): Promise<void> {
    try {
      await postAlert(this.#target, alertBodyOf(news, hostname()), signal)
    } catch (error) {
      if (!(error instanceof WebhookError && codesOfRefusal.has(error.code)) || error.retryAfterMs > 0)
        throw error
      await postAlert(this.#target, briefAlertBodyOf(news, hostname()), signal)
    }
  }

  /** While the tree is unreachable nobody can be elected, so the last sender carries on. */
  #followElection(): void {
    const { tree, limits } = this.#context
    if (this.#election === undefined) return
    if (this.#election.held())
      this.#sendsFromMs ??= performance.now() + handoverIntervals * limits.alertsEveryMs
    else if (tree.state === 'connected') this.#sendsFromMs = undefined
    if (this.#sendsFromMs !== undefined) this.#senderSeenAtMs = performance.now()
  }

  /**
   * A coordinator that sends for itself writes the record only when it hands over. In a network split, the sender would otherwise
   * announce the end of each alarm that only the other side has.
   */
  async #standBy(signal: AbortSignal): Promise<void> {
    const {
      tree,
      alarms: { reports },
      limits,
    } = this.#context
    this.#isRecordRead = false
    const hasSender =
      tree.machine === undefined
        ? tree.state === 'connected'
        : reports.others.some((machine) => reports.of(machine)?.sendsAlerts === true)
    if (!hasSender) {
      if (this.#handedOver.length > 0) this.#ledger.leaveToOthers(this.#handedOver, performance.now())
      this.#handedOver = []
      if (performance.now() - this.#senderSeenAtMs >= limits.failingAfterMs / 2)
        await this.#send(this.#ledger, signal)
      return
    }
    this.#senderSeenAtMs = performance.now()
    const handsOver = this.#isUnsaved
    const recorded = this.#ledger.sent.length === 0 ? [] : ((await this.#readRecord()) ?? this.#handedOver)
    this.#handedOver = []
    try {
      await this.#send(this.#ledger, signal, this.#ledger.leaveToOthers(recorded, performance.now()))
    } finally {
      if (handsOver) await this.#saveRecord({ keepsOthers: true })
      if (handsOver && !this.#isUnsaved) this.#handedOver = this.#ledger.sent
    }
    this.#isUnsaved = false
    this.#failures = 0
  }

  /** Undefined if the tree does not respond. */
  #readRecord(): Promise<Alarm[] | undefined> {
    return this.#tryTree(
      async () => (await readNode(this.#context.tree, treePaths.alerts, recordCodec))?.alarms ?? [],
    )
  }

  async #saveRecord({ keepsOthers = false } = {}): Promise<void> {
    if (!this.#isUnsaved) return
    const saved = await this.#tryTree(() =>
      changeNode(this.#context.tree, treePaths.alerts, recordCodec, (present) => {
        const others = keepsOthers ? (present?.alarms ?? []) : []
        const byKey = new Map([...others, ...this.#ledger.sent].map((alarm) => [keyOf(alarm), alarm]))
        return { format: 1 as const, alarms: [...byKey.values()] }
      }),
    )
    this.#isUnsaved = saved === undefined
  }

  async #tryTree<Result>(call: () => Promise<Result>): Promise<Result | undefined> {
    if (this.#context.tree.state !== 'connected') return undefined
    return within(treeMsMax, call()).catch(() => undefined)
  }
}
