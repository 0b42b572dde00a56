// The alarms for the mass deletions that the leading coordinator has recorded. Pure.
import { formatCount, formatLocalTime } from '@backpack/command-line'
import { type Alarm, raise } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'
import { commandFor } from './server-remedies.js'

export function alarmsOfMassDeletions({ massDeletions = [], model }: ClusterFacts): Alarm[] {
  return massDeletions.flatMap(({ bucket, found }) => {
    if (found === undefined) return []
    const { toMs, lost, objects } = found
    const time = formatLocalTime(toMs)
    const message = `${formatCount(lost)} of the ${formatCount(objects)} objects of bucket ${bucket} were deleted or overwritten after ${time}`
    const rewind = commandFor(model, `rewind ${bucket} --to ${time}`)
    const dismiss = commandFor(model, `alarm dismiss ${bucket}`)
    return {
      ...raise('MASS_DELETION', message, { bucket, rewindToMs: toMs, sinceMs: toMs }),
      remedy: `To undo it, run ${rewind}, which first shows its plan. If it was intended, run ${dismiss}.`,
    }
  })
}
