// Chooses the seeds of a search, and reduces a failure to the faults that matter.
import type { PlaySeed } from './load-simulation.js'
import { planOf } from './play/plan.js'
import type { Outcome } from './play/play-seed.js'

const traceLinesMax = 40
/** The lines of a trace that are not about single messages. */
const notableLine = /: (?:begins|ends|stores|logs|crashes|starts)|records/

/** Without an end. With a timeline, it skips the seeds that have another one. */
export function* seedsFrom(firstSeed: number, timeline?: string): Generator<number, undefined> {
  for (let seed = firstSeed; ; seed++)
    if (timeline === undefined || timeline === (planOf(seed).timeline ?? 'none')) yield seed
}

/** Checking a history can take exponential time, so the checker gives up on a rare seed. That says nothing about the product. */
export function isUndecided({ problems }: Outcome): boolean {
  return /The history has more than \d+ possible states/.test(problems[0] ?? '')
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
