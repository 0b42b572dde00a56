// The fault suites are worth as much as the bugs that they find: here they run against known ones.
import { fullFaults } from '@backpack/test-cluster/fault-count'
import { missedMutants } from '@backpack/test-cluster/mutants'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { mutants } from './mutants.js'

test('the short fault suites find the mutants', async () => {
  // The short form runs one mutant against a small deterministic suite, which needs no second seed.
  const quick = mutants
    .slice(0, 1)
    .map((mutant) => ({ ...mutant, suite: 'store/test/engine/recovery/interrupted' }))
  const config = join(import.meta.dirname, 'mutant.config.ts')
  expect(await missedMutants(fullFaults ? mutants : quick, config)).toEqual([])
})
