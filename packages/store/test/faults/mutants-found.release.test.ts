// The fault suites are worth as much as the bugs that they find: here they run against known ones.
import { findMutant } from '@backpack/test-cluster/mutants'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { mutants } from './mutants.js'

test.each(mutants)('a suite finds a program that $title', async (mutant) => {
  const config = join(import.meta.dirname, 'mutant.config.ts')
  expect(await findMutant(mutant, config)).toBeDefined()
})
