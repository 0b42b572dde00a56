// Shows the critical alarms above every other view, because nobody opens the health view before they know of a problem.
import type { VNode } from 'preact'
import { Link } from '../components/layout.js'
import { useLoad } from '../hooks.js'
import { getJson } from '../server/requests.js'
import type { Health } from '../server/responses.js'

const everyMs = 15_000
const timeoutMs = 5_000

export function CriticalAlarms(): VNode | null {
  const { value } = useLoad((signal) => getJson<Health>('health', { signal, timeoutMs }), everyMs)
  const [first, ...others] = value?.alarms.filter(({ severity }) => severity === 'critical') ?? []
  if (first === undefined) return null
  return (
    <p class="message critical" role="status">
      <span class="grow">{first.message + (others.length === 0 ? '' : ` (and ${others.length} more)`)}</span>
      <Link to={{ view: 'health' }} label="Show remedy" />
    </p>
  )
}
