// Long work, such as a refill or a scrub: how far it is, and when it will end.
import type { VNode } from 'preact'
import { formatDuration, formatTime } from '../format.js'
import type { Health } from '../server/responses.js'

/** A longer estimate means that the work has nearly stopped. */
const remainingMsMax = 3_650 * 86_400_000

export function WorkCard({ health: { work, atMs } }: { health: Health }): VNode {
  const describeEnd = (endsAtMs = Number.POSITIVE_INFINITY) =>
    endsAtMs - atMs > remainingMsMax
      ? 'the end is unknown'
      : `about ${formatDuration(endsAtMs - atMs)} left, until ${formatTime(endsAtMs)}`
  return (
    <div class="cards safety">
      <section class="card" aria-label="In progress">
        <h2 class="soft">In progress</h2>
        <ul>
          {work.map(({ title, progress, endsAtMs }) => (
            <li key={title}>
              <p>{title}</p>
              <progress aria-hidden="true" value={progress} />
              <small>{`${Math.floor(100 * progress)} %, ${describeEnd(endsAtMs)}`}</small>
            </li>
          ))}
        </ul>
      </section>
    </div>
  )
}
