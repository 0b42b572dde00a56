import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { expect, test } from 'vitest'
import { createKeys, findDifferences, newServer } from './play-limits.js'

test('every kind of key may do what the manual says, and nothing else', async () => {
  const server = await newServer().start()
  expect(await findDifferences([server], await createKeys(server), printedRandom('the requests'))).toEqual([])
})
