// The first line of the health view and of `backpack status`. Both import this file, so it uses nothing of Node or the browser.
import { countOf } from '../format.js'
import type { Alarm } from '../server/responses.js'

export interface Evidence {
  /** One entry for each alarm or other finding. A job that has only begun to fail counts as 'info'. */
  readonly severities: readonly Alarm['severity'][]
  /** False if anything could not be checked. */
  readonly isComplete: boolean
}

export interface Verdict {
  readonly kind: Alarm['severity'] | 'good'
  readonly text: string
}

export function verdictOf({ severities, isComplete }: Evidence): Verdict {
  const problems = severities.filter((severity) => severity !== 'info').length
  const critical = severities.filter((severity) => severity === 'critical').length
  if (problems > 0) {
    const count = critical === problems ? countOf(problems, 'critical problem') : countOf(problems, 'problem')
    const share = critical > 0 && critical < problems ? `, ${critical} of them critical` : ''
    return { kind: critical > 0 ? 'critical' : 'warning', text: `Not healthy: ${count}${share}.` }
  }
  if (!isComplete) return { kind: 'warning', text: 'Unknown: not everything could be checked.' }
  if (severities.length > 0)
    return { kind: 'info', text: `Working, with ${countOf(severities.length, 'notice')}.` }
  return { kind: 'good', text: 'Healthy: no problems found.' }
}
