// The suites of a cluster are worth as much as the bugs that they find: here they meet known ones.
import { faultCount } from '@backpack/test-cluster/fault-count'
import { missedMutants, requireFitting } from '@backpack/test-cluster/mutants'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { mutants } from './mutants.js'

test('every mutant fits the source', () => {
  for (const mutant of mutants) requireFitting(mutant)
})

test('the suites find the mutants', async () => {
  const count = faultCount('mutants', { short: 1, full: mutants.length })
  const config = join(import.meta.dirname, 'mutant.config.ts')
  expect(await missedMutants(mutants.slice(0, count), config)).toEqual([])
})
