// Both key maps with more names than one command takes, and with random operations.
// @module-tag redis
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { describe, expect, test } from 'vitest'
import { expectListing, put, remove } from './expected-listing.js'
import { redisKeyMap, storeOn, tableKeyMap } from './key-map-contract.js'

describe.each([
  { kind: 'table', make: tableKeyMap },
  { kind: 'redis', make: redisKeyMap },
])('key map: $kind', ({ kind, make }) => {
  test('a batch of more names than one command takes is published completely', async () => {
    const { store, listing, reopen } = await storeOn(await make())
    const names = Array.from({ length: 2_300 }, (_, at) => `batch/${at}`)
    await Promise.all(names.map((name) => put(store, listing, name, name)))
    expect((await store.stats()).batches).toBeLessThan(100)
    await Promise.all(names.slice(0, 1_200).map((name) => remove(store, listing, name)))
    await expectListing(store, listing)
    await expectListing(await reopen(store), listing)
  })

  test('random operations over small volumes, with occasional reopening, leave the expected state', async () => {
    const operations = faultCount(`operations on the ${kind} key map`, { short: 400, full: 20_000 })
    const random = printedRandom(`${kind} key map`)
    const { store, listing, reopen } = await storeOn(await make(), { volumeBytesMax: 16 * 1024 })
    let opened = store
    for (let at = 0; at < operations; at++) {
      const name = `n${random.between(0, 80)}`
      if (random.chance(0.01)) opened = await reopen(opened, { lost: random.chance(0.5) })
      else if (random.chance(0.25) && listing.has(name)) await remove(opened, listing, name)
      else await put(opened, listing, name, `${at} `.repeat(random.between(1, 60)))
      if (at % 100 === 0) await expectListing(opened, listing)
    }
    await expectListing(opened, listing)
    await expectListing(await reopen(opened, { lost: true }), listing)
  })
})
