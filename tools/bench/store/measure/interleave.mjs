// Measures the contenders in turn: A B A B … So load from elsewhere and a warming machine affect all alike. Ratios are taken
// within a round.
import { required } from '../../lists.mjs'

/** The middle value, or the mean of the two middle ones. @param {number[]} values */
export function median(values) {
  const sorted = values.toSorted((a, b) => a - b)
  const middle = (sorted.length - 1) / 2
  return (required(sorted[Math.floor(middle)]) + required(sorted[Math.ceil(middle)])) / 2
}

/** NaN if it was not measured. @template {string} F @param {readonly Record<F, number | undefined>[]} runs @param {F} field */
export function medianOf(runs, field) {
  return median(runs.map((run) => run[field] ?? Number.NaN))
}

/**
 * Measures every contender once per round, and returns the runs of each under its key. `warmUp` adds a round that does not count.
 * @template {object} Contenders @template Run @param {Contenders} contenders @param {{ runs: number, warmUp?: boolean }} plan
 * @param {(contender: NonNullable<Contenders[keyof Contenders]>, round: number) => Promise<Run>} measure
 */
export async function interleave(contenders, { runs, warmUp = false }, measure) {
  /** @type {Record<string, Run[]>} */
  const results = {}
  for (let round = 0; round < runs + Number(warmUp); round++) {
    for (const [key, contender] of Object.entries(contenders)) {
      const run = await measure(contender, round)
      if (round > 0 || !warmUp) (results[key] ??= []).push(run)
    }
  }
  return /** @type {{ [Key in keyof Contenders]: Run[] }} */ (results)
}
