// What is wrong with the delivery of events. Pure.
import { countOf, formatCount } from '@backpack/system'
import type { EventBacklog } from '../events/event-link.js'
import { type RaisedAlarm, raise } from './alarm.js'

/** The share of its bound at which a backlog raises an alarm. */
const backlogShareMax = 0.1
const delayMsMax = 10 * 60_000

export function alarmsOfEvents(backlogs: readonly EventBacklog[]): RaisedAlarm[] {
  const mostWaiting = Math.max(1, ...backlogs.map(({ waiting }) => waiting ?? 0))
  return backlogs.flatMap(
    ({ bucket, waiting, waitingMax, oldestAgeMs, droppedSinceMs, error, isFailing = false }) => {
      const reason = error === undefined ? '' : `. ${error}`
      if (waiting === null)
        return raise(
          'EVENTS_DELAYED',
          `The queue of events does not respond, so changes to bucket ${bucket} fail`,
          { bucket },
        )
      if (droppedSinceMs !== undefined)
        return raise('EVENTS_DROPPED', `New events of bucket ${bucket} are dropped${reason}`, {
          bucket,
          sinceMs: droppedSinceMs,
        })
      // The queue does not say whose the oldest event is.
      const isLate =
        oldestAgeMs > delayMsMax && (waiting === mostWaiting || (waiting > 0 && error !== undefined))
      if (!isLate && !isFailing && waiting < waitingMax * backlogShareMax) return []
      const message = `Bucket ${bucket} has ${countOf(waiting, 'undelivered event')}, and can hold ${formatCount(waitingMax)}${reason}`
      return raise('EVENTS_DELAYED', message, { bucket })
    },
  )
}
