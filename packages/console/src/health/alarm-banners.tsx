// Shows the critical alarms above every other view, because nobody opens the health view before they know of a problem.
// The pages of a bucket also show its mass deletion.
import type { VNode } from 'preact'
import { Link } from '../components/layout.js'
import { withLocalTimes } from '../format.js'
import { useLoad } from '../hooks.js'
import { getJson } from '../server/requests.js'
import type { Health } from '../server/responses.js'
import { RewindButton } from '../rewind/rewind-button.js'

const everyMs = 15_000
const timeoutMs = 5_000

export function AlarmBanners({ bucket }: { bucket: string | undefined }): VNode {
  const { value } = useLoad((signal) => getJson<Health>('health', { signal, timeoutMs }), everyMs)
  const [first, ...others] = value?.alarms.filter(({ severity }) => severity === 'critical') ?? []
  const deletion = value?.alarms.find((alarm) => alarm.rewindToMs !== undefined && alarm.bucket === bucket)
  return (
    <>
      {first && (
        <p class="message critical" role="status">
          <span class="grow">
            {withLocalTimes(first.message) + (others.length === 0 ? '' : ` (and ${others.length} more)`)}
          </span>
          <Link to={{ view: 'health' }} label="Show remedy" />
        </p>
      )}
      {deletion && (
        <p class="message warning" role="status">
          <span>{withLocalTimes(deletion.message)}</span>
          <RewindButton alarm={deletion} />
        </p>
      )}
    </>
  )
}
