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
  console.log(found)
  expect(found).toBeDefined()
})
