// The generation of thumbnails for stored photos, while it runs and for a while after its end.
import type { VNode } from 'preact'
import { Button, WithCommands } from '../components/layout.js'
import { notify } from '../components/notices.js'
import { dayMs, formatDuration, formatName, formatNumber, formatTime, messageOf } from '../format.js'
import { useLoad } from '../hooks.js'
import { getJson, postJson } from '../server/requests.js'
import type { GenerationState } from '../server/responses.js'

const everyMs = 2_000
const shownMs = 7 * dayMs

export function GenerationCard({ isPaused }: { isPaused: boolean }): VNode | null {
  const { value, reload } = useLoad(
    (signal) => getJson<GenerationState>('generation', { signal }),
    isPaused ? undefined : everyMs,
  )
  if (value?.generation === undefined) return null
  const { atMs, generation } = value
  const { title, summary, reason, progress, endsAtMs, endedAtMs, counts, failures, notImageNames } =
    generation
  if (endedAtMs !== undefined && atMs - endedAtMs > shownMs) return null
  const cancel = () =>
    postJson('generation-cancel', {}).then(reload, (error: unknown) =>
      notify(messageOf(error), { isError: true }),
    )
  const rest = endsAtMs === undefined ? '' : `, about ${formatDuration(Math.max(0, endsAtMs - atMs))} left`
  return (
    <div class="cards safety">
      <section class="card move" aria-label="Thumbnails">
        <h2 class="soft">Thumbnails</h2>
        <div class="answer">{formatName(title)}</div>
        <progress aria-label="Progress" value={progress} />
        <p>{`${Math.floor(100 * progress)} %${endedAtMs === undefined ? rest : `, ended on ${formatTime(endedAtMs)}`}`}</p>
        <p class="soft">{summary}</p>
        {reason !== undefined && (
          <p class="message warning">
            <WithCommands text={reason} />
          </p>
        )}
        <Named
          label="Failed"
          count={counts.failed}
          lines={failures.map(({ name, reason }) => `${name}: ${reason}`)}
        />
        <Named label="Not images" count={counts.notImages} lines={notImageNames} />
        {endedAtMs === undefined && (
          <div class="row actions">
            <Button label="Cancel" onClick={() => void cancel()} />
          </div>
        )}
      </section>
    </div>
  )
}

function Named({
  label,
  count,
  lines,
}: {
  label: string
  count: number
  lines: readonly string[]
}): VNode | null {
  if (count === 0) return null
  return (
    <details>
      <summary>{`${label}: ${formatNumber(count)}${count > lines.length ? ', such as' : ''}`}</summary>
      {lines.map((line) => (
        <small>{formatName(line)}</small>
      ))}
    </details>
  )
}
