import { hash } from 'node:crypto'
import { expect, test } from 'vitest'
import { sharedOptionKeys } from '../src/shared-options.js'

test('the stored keys of the shared options are those of 1.4.0', () => {
  // A search and replace of a label would also change a list of the keys here, but not their hash.
  expect(hash('sha256', Object.values(sharedOptionKeys).slice(0, 8).join())).toBe(
    '01aed5ac4354ebf55b1cf48c37d111b97f7d040daa882d42b2f7ab5f52368a72',
  )
})
