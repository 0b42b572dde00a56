// Where the events of a bucket go, how many are waiting, and why.
import type { VNode } from 'preact'
import { countOf, formatTime } from '../format.js'
import { useLoad } from '../hooks.js'
import { getJson } from '../server/requests.js'
import type { EventsView, Health } from '../server/responses.js'

const everyMs = 3_000

export function EventsCard({ events }: { events: EventsView }): VNode {
  const { bucket, receiver, waiting, droppedSinceMs, error, listCommand } = events
  const title = `Events of ${bucket}`
  return (
    <section class="card" aria-label={title}>
      <h2>{title}</h2>
      <p>
        Sent to <code>{receiver}</code>
      </p>
      <p>
        {waiting === null
          ? 'The number of waiting events is unknown.'
          : `${countOf(waiting, 'event')} waiting`}
      </p>
      {droppedSinceMs !== undefined && (
        <p class="message critical">New events have been dropped since {formatTime(droppedSinceMs)}.</p>
      )}
      {error !== undefined && [
        <p class="message warning">Last error: {error}</p>,
        <p>
          For the events that have failed, run <code>{listCommand}</code>.
        </p>,
      ]}
    </section>
  )
}

/** Shows nothing unless the bucket has a target. */
export function BucketEvents({ bucket }: { bucket: string }): VNode | null {
  const { value, error } = useLoad((signal) => getJson<Health>('health', { signal }), everyMs)
  const events = value?.events.find((each) => each.bucket === bucket)
  if (events === undefined) return null
  return <EventsCard events={error === undefined ? events : { ...events, waiting: null }} />
}
