// The history checker is only as good as the bugs it finds.
// @module-tag redis
// @module-tag zookeeper
import { expect, test } from 'vitest'
import { buildMutant } from './harness/build-mutant.js'
import { runHistory } from './harness/run-history.js'
import { mutants } from './mutants.js'

/** Timing also decides, so one run may miss what the next one finds. */
const seeds = [1, 2, 3]

test.each(mutants)('the checker finds a cluster that $title', async (mutant) => {
  const workspace = await buildMutant(mutant)
  let found: string | undefined
  for (const seed of seeds) {
    const { violations } = await runHistory({
      seed,
      ...mutant,
      workspace,
    })
    found = violations.find((text) => mutant.symptom.test(text))
    if (found !== undefined) break
  }
  expect(found, 'a violation with the symptom of the mutant').toBeDefined()
})

test('without a mutant, the fault that no random history has causes no violation', async () => {
  const faults = Array.from({ length: 6 }, () => 'overtake a conditional write' as const)
  expect((await runHistory({ seed: 1, faults, operationsPerFault: 50 })).violations).toEqual([])
})
