// The events whose last delivery by this coordinator has failed, so that the owner can see them, and drop one.
import type { Claim, QueuedEvent } from '@backpack/cluster-model'
import type { ChangeMessage, NoticeMessage } from '@backpack/protocol'
import { webhookIdOf } from './send-event.js'

export interface FailedEvent {
  /** The header `webhook-id`. */
  readonly id: string
  /** Such as `s3:ObjectCreated:Put`. */
  readonly event: string
  /** The bucket, a slash and the key. Undefined for a notice. */
  readonly key?: string | undefined
  readonly time: string
  readonly attempts: number
  readonly error: string
}

interface Failure {
  readonly claim: Claim<QueuedEvent>
  readonly error: string
  /** On the clock of performance.now(). */
  readonly atMs: number
}

export const failedEventsMax = 1_000
/** After this time without an attempt, another coordinator has probably delivered the event. */
const keptMs = 5 * 60_000

/** For one target. */
export class FailedEvents {
  /** By the id of the claim, with the latest failure last. */
  readonly #failures = new Map<string, Failure>()
  /** The first and the latest of a series of failures, on the clock of performance.now(). */
  #series: { readonly firstMs: number; readonly lastMs: number } | undefined

  /** For how long deliveries have kept failing, even if only those of some events. */
  get failingForMs(): number {
    const nowMs = performance.now()
    return this.#series !== undefined && nowMs - this.#series.lastMs < keptMs
      ? nowMs - this.#series.firstMs
      : 0
  }

  get lastError(): string | undefined {
    return this.#recent().at(-1)?.error
  }

  note(claim: Claim<QueuedEvent>, error: string): void {
    const atMs = performance.now()
    this.#series = { firstMs: atMs - this.failingForMs, lastMs: atMs }
    this.#failures.delete(claim.id)
    this.#failures.set(claim.id, { claim, error, atMs })
    const [oldest = ''] = this.#failures.keys()
    if (this.#failures.size > failedEventsMax) this.#failures.delete(oldest)
  }

  forget({ id }: Claim<QueuedEvent>): void {
    this.#failures.delete(id)
  }

  list(): { readonly claim: Claim<QueuedEvent>; readonly shown: FailedEvent }[] {
    return this.#recent().map(({ claim, error }) => {
      const message = JSON.parse(claim.task.body) as ChangeMessage | NoticeMessage
      const subject =
        'Event' in message
          ? { event: message.Event, time: message.Time }
          : { event: message.EventName, key: message.Key, time: message.Records[0].eventTime }
      return {
        claim,
        shown: { id: webhookIdOf(claim.task.body), ...subject, attempts: claim.attempts + 1, error },
      }
    })
  }

  #recent(): Failure[] {
    return [...this.#failures.values()].filter(({ atMs }) => performance.now() - atMs < keptMs)
  }
}
