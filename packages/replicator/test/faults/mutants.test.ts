// A mutant replaces source text, so it must be updated with that text. mutants-found.release.test.ts runs the suites against the mutants.
import { requireFitting } from '@backpack/test-cluster/mutants'
import { test } from 'vitest'
import { mutants } from './mutants.js'

test('every mutant applies to the source', () => {
  for (const mutant of mutants) requireFitting(mutant)
})
