import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { trimHeaderValue } from '../../src/headers/header-values.js'

test('trimHeaderValue removes outer spaces and tabs, and no other white space', async () => {
  const value = fc.string({ unit: fc.constantFrom(' ', '\t', 'a', '\n', '\u00a0'), maxLength: 8 })
  await fc.assert(
    fc.property(value, (text) => {
      expect(trimHeaderValue(text)).toBe(text.replace(/^[ \t]+|[ \t]+$/g, ''))
    }),
    { seed: 1, numRuns: 1000 },
  )
})
