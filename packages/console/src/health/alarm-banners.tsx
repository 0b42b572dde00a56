// Shows the critical alarms above every other view, because nobody opens the health view before they know of a problem.
// The first page also shows the warnings, and the pages of a bucket show its mass deletion.
import type { VNode } from 'preact'
import { Link } from '../components/layout.js'
import { countOf, withLocalTimes } from '../format.js'
import { useLoad } from '../hooks.js'
import { getJson } from '../server/requests.js'
import type { Alarm, Health } from '../server/responses.js'
import type { Route } from '../route.js'
import { RewindButton } from '../rewind/rewind-button.js'

const everyMs = 15_000
const timeoutMs = 5_000
const warningsMax = 5

export function AlarmBanners({ view, bucket }: Route): VNode {
  const { value } = useLoad((signal) => getJson<Health>('health', { signal, timeoutMs }), everyMs)
  const [first, ...others] = value?.alarms.filter(({ severity }) => severity === 'critical') ?? []
  const isFirstPage = (view ?? bucket) === undefined
  const warnings = (value?.alarms ?? []).filter((alarm) =>
    isFirstPage ? alarm.severity === 'warning' : alarm.rewindToMs !== undefined && alarm.bucket === bucket,
  )
  // A mass deletion cannot wait, because the trash expires. A warning for a bucket is the next that users notice.
  const urgencyOf = (alarm: Alarm) =>
    Number(alarm.rewindToMs !== undefined) + Number(alarm.bucket !== undefined)
  warnings.sort((one, other) => urgencyOf(other) - urgencyOf(one))
  const hidden = warnings.length - warningsMax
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
      {warnings.slice(0, warningsMax).map((alarm, at) => (
        <p key={at} class="message warning" role="status">
          <span class="grow">{withLocalTimes(alarm.message)}</span>
          {isFirstPage ? (
            <Link to={{ view: 'health' }} label="Show remedy" />
          ) : (
            <RewindButton alarm={alarm} />
          )}
        </p>
      ))}
      {hidden > 0 && (
        <p class="message warning">
          <Link to={{ view: 'health' }} label={`Show ${countOf(hidden, 'more warning')}`} />
        </p>
      )}
    </>
  )
}
