// The alarms for the mass deletions that the leading coordinator has recorded. Pure.
import { formatCount, formatLocalTime } from '@backpack/system'
import { type RaisedAlarm, raise } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

export function alarmsOfMassDeletions({ massDeletions = [] }: ClusterFacts): RaisedAlarm[] {
  return massDeletions.flatMap(({ bucket, found }) => {
    if (found === undefined) return []
    const { toMs, lost, objects, isEstimate = false, keys = [] } = found
    const time = formatLocalTime(toMs)
    const message = `${isEstimate ? 'About ' : ''}${formatCount(lost)} of the ${formatCount(objects)} objects of bucket ${bucket} were deleted or overwritten after ${time}`
    const counts = keys.map(
      (each) => `${formatCount(each.objects)} ${each.key === null ? 'without a key' : `by key ${each.key}`}`,
    )
    const senders = keys.length === 0 ? '' : `. Deletes and overwrites since about then: ${counts.join(', ')}`
    return raise('MASS_DELETION', message + senders, { bucket, rewindToMs: toMs, sinceMs: toMs })
  })
}
