// The cluster suites are only as good as the bugs they find: here they run against known ones.
import { faultCount } from '@backpack/test-cluster/fault-count'
import { missedMutants, requireFitting } from '@backpack/test-cluster/mutants'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { mutants } from './mutants.js'

test('every mutant applies to the source', () => {
  for (const mutant of mutants) requireFitting(mutant)
})

test('the suites find the mutants', async () => {
  const count = faultCount('mutants', { short: 1, full: mutants.length })
  const config = join(import.meta.dirname, 'mutant.config.ts')
  expect(await missedMutants(mutants.slice(0, count), config)).toEqual([])
})
