import { expect, inject, test } from 'vitest'
import { printedRandom, SeededRandom } from '../../src/helpers/seeded-random.js'
import { loadSimulation } from './load-simulation.js'
import { findingSeeds, mutantOf } from './mutants.js'
import { describeFailure, search, shrink } from './search.js'

/** The rarest mutant fails about one seed in 4,000. */
const seedsPerMutantMax = 3_000
const subsetsPerMutantMax = 300

test('100 seeds each give the same trace twice', async () => {
  const [one, other] = [await loadSimulation(), await loadSimulation()]
  const seeds = Array.from({ length: 100 }, (_, at) => at + 1)
  const hashes = new Map<number, string>()
  for (const seed of seeds) hashes.set(seed, (await one(seed)).traceHash)
  for (const seed of seeds.toReversed())
    expect((await other(seed)).traceHash, `seed ${seed}`).toBe(hashes.get(seed))
  expect(new Set(hashes.values()).size).toBe(seeds.length)
})

test('further seeds pass', async () => {
  const play = await loadSimulation()
  const firstSeed = printedRandom('simulation').between(1, 10 ** 9 / 2)
  const count = inject('isGate') ? 100 : 1_500
  // Checking a history can take exponential time, so the checker gives up on a rare seed. Such a seed has no verdict.
  const undecided: number[] = []
  const judge: typeof play = async (seed) => {
    const outcome = await play(seed)
    if (!/The history has more than \d+ possible states/.test(outcome.problems[0] ?? '')) return outcome
    undecided.push(seed)
    return { ...outcome, problems: [] }
  }
  const { failedSeed } = await search(
    judge,
    firstSeed,
    (played) => played < count + Math.min(undecided.length, count / 100),
  )
  expect(undecided.length, `seeds without a verdict: ${undecided.join()}`).toBeLessThanOrEqual(count / 100)
  if (failedSeed === undefined) return
  const failure = describeFailure(await shrink(play, failedSeed, await play(failedSeed)))
  expect.unreachable(`${failure}\nTo repeat it: npm run simulate -- --seed ${failedSeed}`)
})

test.each(Object.entries(findingSeeds))('a seed finds the mutant that %s', async (title, firstSeed) => {
  const [mutated, intact] = [await loadSimulation(mutantOf(title)), await loadSimulation()]
  // A change of the product's timing can make the seed miss. Its site with some of its faults then finds the mutant sooner than other seeds do.
  const random = new SeededRandom(firstSeed)
  const all = (await intact(firstSeed)).faults.map(({ number }) => number)
  for (let played = 0; played < subsetsPerMutantMax; played++) {
    const share = 0.5 + random.next() / 2
    const faults = played === 0 ? undefined : all.filter(() => random.chance(share))
    if ((await mutated(firstSeed, faults)).problems.length === 0) continue
    expect((await intact(firstSeed, faults)).problems).toEqual([])
    return
  }
  const { failedSeed = Number.NaN } = await search(mutated, firstSeed, (played) => played < seedsPerMutantMax)
  expect(failedSeed).not.toBeNaN()
  expect((await intact(failedSeed)).problems).toEqual([])
})

test('a failure is shrunk to faults that repeat it', async () => {
  const title = 'takes its own pause for the silence of a node'
  const play = await loadSimulation(mutantOf(title))
  const { failedSeed = 0 } = await search(
    play,
    findingSeeds[title] ?? 1,
    (played) => played < seedsPerMutantMax,
  )
  const failure = await play(failedSeed)
  const shrunk = await shrink(play, failedSeed, failure)
  expect(shrunk.faults.length).toBeLessThan(failure.faults.length / 2)
  const repeated = await play(
    failedSeed,
    shrunk.faults.map(({ number }) => number),
  )
  expect(describeFailure(repeated)).toMatch(/^False outage: .*The faults that matter:.*pause coordinator/s)
  expect(repeated.traceHash).toBe(shrunk.traceHash)
})
