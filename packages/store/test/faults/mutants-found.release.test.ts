// The fault suites are worth as much as the bugs that they find: here they run against known ones.
import { missedMutants } from '@backpack/test-cluster/mutants'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { mutants } from './mutants.js'

test('the short fault suites find the mutants', async () => {
  const config = join(import.meta.dirname, 'mutant.config.ts')
  expect(await missedMutants(mutants, config)).toEqual([])
})
