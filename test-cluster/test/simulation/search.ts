// Plays seeds until one fails, and reduces a failure to the faults that matter.
import type { PlaySeed } from './load-simulation.js'
import type { Outcome } from './play/play-seed.js'

export interface SearchResult {
  readonly seeds: number
  readonly faults: number
  readonly operations: number
  readonly failedSeed: number | undefined
}

const traceLinesMax = 40
/** The lines of a trace that are not about single messages. */
const notableLine = /: (?:begins|ends|stores|logs|crashes|starts)|records/

/** `hasMore` gets the number of seeds that were played. */
export async function search(
  play: PlaySeed,
  firstSeed: number,
  hasMore: (seeds: number) => boolean,
): Promise<SearchResult> {
  const totals = { seeds: 0, faults: 0, operations: 0 }
  while (hasMore(totals.seeds)) {
    const seed = firstSeed + totals.seeds++
    const { problems, faults, operations } = await play(seed)
    totals.faults += faults.length
    totals.operations += operations
    if (problems.length > 0) return { ...totals, failedSeed: seed }
  }
  return { ...totals, failedSeed: undefined }
}

/** Leaves out ever smaller groups of faults for as long as the seed fails in the same way. */
export async function shrink(play: PlaySeed, seed: number, failure: Outcome): Promise<Outcome> {
  const kindOf = ({ problems }: Outcome) => problems[0]?.split(':')[0]
  let smallest = failure
  for (
    let size = Math.ceil(failure.faults.length / 2);
    size >= 1;
    size = size === 1 ? 0 : Math.ceil(size / 2)
  ) {
    for (let end = smallest.faults.length; end > 0; end -= size) {
      const kept = smallest.faults.filter((_, at) => at < end - size || at >= end)
      const outcome = await play(
        seed,
        kept.map(({ number }) => number),
      )
      if (kindOf(outcome) === kindOf(failure)) smallest = outcome
    }
  }
  return smallest
}

/** The first problem, and what has happened just before it. */
export function describeFailure({ problems: [problem = ''], site, faults, trace }: Outcome): string {
  const [, key = '', atMs = 'Infinity'] = /^[^:]+: ((?:key|new)\d+)?.*? at ([\d.]+) ms/.exec(problem) ?? []
  const lines = trace.filter(
    (line) =>
      Number.parseFloat(line) < Number(atMs) + 0.1 &&
      notableLine.test(line) &&
      (line.includes(key) || !/(?:key|new)\d/.test(line)),
  )
  return [
    problem,
    `The site: ${site}`,
    'The faults that matter:',
    ...faults.map(({ text }) => `  ${text}`),
    'The trace, in ms:',
    ...lines.slice(-traceLinesMax).map((line) => `  ${line.slice(0, 200)}`),
  ].join('\n')
}
