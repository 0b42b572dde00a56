// How runs become lines of the table.
import { required } from '../../lists.mjs'
import { median, medianOf } from '../measure/interleave.mjs'
/** @import { Heading, Line, Runs } from '../../types.js' */

export const cpu = /** @type {const} */ ({ unit: 'µs CPU', field: 'cpuUs' })
export const speed = /** @type {const} */ ({ unit: 'per s', field: 'perSecond' })

/**
 * Compares two interleaved series of runs. The ratio is the median of the ratios of each round.
 * @template {string} Field @param {Heading & { field: Field }} heading
 * @param {{ ours: Runs<NoInfer<Field>>, theirs: Runs<NoInfer<Field>> }} runs @param {string} against @param {string[]} notes
 */
export function compare({ key, work, unit, field, goal }, { ours, theirs }, against, notes = []) {
  const voids = [...ours, ...theirs].flatMap((run) => run.voids ?? [])
  if (voids.length > 0) notes = [...notes, `${voids.length} void runs repeated`]
  const medians = { ours: medianOf(ours, field), theirs: medianOf(theirs, field) }
  const value = median(ours.map((run, round) => run[field] / required(theirs[round])[field]))
  return { key, work, unit, ...medians, value, against, goal, notes, runs: { ours, theirs } }
}

/** A line about one figure of ours. @param {Heading} heading @param {number} value @param {string[]} notes @returns {Line} */
export function single({ key, work, unit, goal }, value, notes = []) {
  return { key, work, unit, ours: value, value, goal, notes }
}
