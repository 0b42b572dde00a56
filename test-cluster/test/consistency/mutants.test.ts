// A mutant replaces source text, so it must be updated with that text. mutants-found.release.test.ts runs the checker against the mutants.
import { test } from 'vitest'
import { requireFitting } from '../../src/helpers/mutants.js'
import { mutants } from './mutants.js'

test('every mutant applies to the source', () => {
  for (const mutant of mutants) requireFitting(mutant)
})
