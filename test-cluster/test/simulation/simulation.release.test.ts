import { expect, inject, test } from 'vitest'
import { printedRandom } from '../../src/helpers/seeded-random.js'
import { findSeed, keptSeeds, type KeptSeed } from './kept-seeds.js'
import { loadSimulation } from './load-simulation.js'
import { mutantOf } from './mutants.js'
import { describeFailure, isUndecided, seedsFrom, shrink } from './search.js'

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
  const undecided: number[] = []
  for (const seed of seedsFrom(firstSeed)) {
    const outcome = await play(seed)
    if (isUndecided(outcome)) undecided.push(seed)
    else if (outcome.problems.length > 0) {
      const failure = describeFailure(await shrink(play, seed, outcome))
      expect.unreachable(`${failure}\nTo repeat it: npm run simulate -- --seed ${seed}`)
    }
    expect(undecided.length, `seeds without a verdict: ${undecided.join()}`).toBeLessThanOrEqual(count / 100)
    if (seed + 1 - firstSeed === count + undecided.length) break
  }
})

test.each(keptSeeds.filter(({ kind }) => kind === 'mutant'))(
  'a seed finds the mutant that $title',
  async (kept) => {
    expect(await findSeed(kept)).toBeDefined()
  },
)

test('a failure is shrunk to faults that repeat it', async () => {
  const kept = keptSeeds.find(
    ({ title }) => title === 'takes its own pause for the silence of a node',
  ) as KeptSeed
  const play = await loadSimulation(mutantOf(kept.title))
  const failedSeed = (await findSeed(kept)) ?? 0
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
