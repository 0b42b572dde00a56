import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { expect, test } from 'vitest'
import { FirstNames } from '../../src/changes/first-names.js'

test('whatever the order of arrival, the first names that fit are kept', () => {
  const random = printedRandom('first names')
  for (let round = 0; round < 200; round++) {
    const all = [...new Set(Array.from({ length: random.between(1, 60) }, () => `${random.between(0, 99)}`))]
    const fitting = random.between(0, 40)
    const names = new FirstNames<string>(fitting * 10)
    for (const name of all) if (names.admits(name)) names.add(name, `of ${name}`, 10)
    const expected = all.toSorted().slice(0, Math.max(1, fitting))
    expect(names.isTruncated).toBe(expected.length < all.length)
    const kept = Array.from({ length: names.size }, () => names.pop().value).reverse()
    expect(kept).toEqual(expected.map((name) => `of ${name}`))
  }
})

test('a name that grows displaces the last ones, which cannot come back', () => {
  const names = new FirstNames<number>(30)
  for (const name of ['c', 'a', 'b']) names.add(name, 1, 10)
  names.grow('a', 15)
  expect([names.size, names.get('a'), names.admits('ab'), names.admits('b')]).toEqual([1, 1, true, false])
})
