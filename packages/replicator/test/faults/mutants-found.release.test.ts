// The cluster suites are only as good as the bugs they find: here they run against known ones.
import { missedMutants } from '@backpack/test-cluster/mutants'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { mutants } from './mutants.js'

test('the suites find the mutants', async () => {
  const config = join(import.meta.dirname, 'mutant.config.ts')
  expect(await missedMutants(mutants, config)).toEqual([])
})
