import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Listing, pagesMax } from '../../src/photos/listing.js'

const pageSize = 3
const nameOf = (number: number) => String(number).padStart(3, '0')

function listingOf(keys: Set<string>): Listing {
  return new Listing(async (token = '') => {
    const rest = [...keys].sort().filter((key) => key > token)
    const entries = rest.slice(0, pageSize).map((key) => ({ key }))
    return { entries, next: rest.length > pageSize ? entries.at(-1)?.key : undefined }
  })
}

test('whatever is uploaded and deleted, the entries are bounded, in order, and skip no object that stayed', async () => {
  const step = fc.oneof(fc.constantFrom('later', 'later', 'later', 'earlier', 'reload'), fc.nat(99))
  const property = fc.property(fc.array(step, { minLength: 60, maxLength: 120 }), async (steps) => {
    const stable = Array.from({ length: 25 }, (_, at) => nameOf(at * 4))
    const keys = new Set(stable)
    const listing = listingOf(keys)
    for (const each of steps) {
      if (each === 'later') await listing.loadLater()
      else if (each === 'earlier') await listing.loadEarlier()
      else if (each === 'reload') await listing.reload()
      else if (each % 4 !== 0 && !keys.delete(nameOf(each))) keys.add(nameOf(each))
      const shown = listing.entries.map(({ key }) => key)
      expect(shown).toEqual([...new Set(shown)].sort())
      expect(shown.length).toBeLessThanOrEqual(pagesMax * pageSize)
      expect(stable.filter((key) => key > shown[0]! && key < shown.at(-1)! && !shown.includes(key))).toEqual(
        [],
      )
    }
  })
  await fc.assert(property, { seed: Number(process.env['BACKPACK_TEST_SEED']), numRuns: 60 })
})

test('a change during a request is loaded afterwards', async () => {
  const keys = new Set(['a'])
  const listing = listingOf(keys)
  const loading = listing.loadLater()
  keys.add('b')
  await Promise.all([listing.reload(), loading])
  expect(listing.entries).toEqual([{ key: 'a' }, { key: 'b' }])
})
