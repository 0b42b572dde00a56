import { expect, test } from 'vitest'
import { FairShares } from '../../src/fairness/fair-shares.js'

/** How many times a client acquires a share before it is rejected. */
function takeAll(shares: FairShares, client: string): number {
  let count = 0
  while (shares.take(client)) count++
  return count
}

test('a single client may take everything, and each later client still gets a share', () => {
  const shares = new FairShares({ max: 512, spareRatio: 0.25 })
  expect(takeAll(shares, 'first')).toBe(512)
  const later = ['second', 'third', 'fourth', 'fifth'].map((client) => takeAll(shares, client))
  expect(Math.min(...later)).toBeGreaterThan(5)
  expect(shares.total).toBeLessThanOrEqual(640)
})

test('what one client releases goes to those that have less', () => {
  const shares = new FairShares({ max: 8, spareRatio: 0.5 })
  expect([takeAll(shares, 'first'), takeAll(shares, 'second')]).toEqual([8, 2])
  shares.give('first')
  expect([shares.take('first'), shares.take('third')]).toEqual([false, true])
  for (const client of ['second', 'second', 'third']) shares.give(client)
  expect(takeAll(shares, 'first')).toBe(1)
})

test('even the smallest limit leaves a share for a second client', () => {
  const shares = new FairShares({ max: 1, spareRatio: 0.25 })
  expect([takeAll(shares, 'first'), takeAll(shares, 'second')]).toEqual([1, 1])
})

test('amounts are counted as they are', () => {
  const shares = new FairShares({ max: 100, spareRatio: 0.5 })
  expect([shares.take('first', 90), shares.take('first', 20), shares.take('second', 20)]).toEqual([
    true,
    false,
    true,
  ])
  shares.give('first', 90)
  expect(shares.total).toBe(20)
})

test('waiting clients take turns, and each keeps its order', async () => {
  const shares = new FairShares({ max: 1, spareRatio: 0 })
  const order: string[] = []
  await Promise.all(
    ['a1', 'a2', 'a3', 'a4', 'b1', 'b2'].map(async (name) => {
      const client = name.slice(0, 1)
      expect(await shares.takeInTurn(client, { waitMs: 60_000 })).toBe(true)
      order.push(name)
      shares.give(client)
    }),
  )
  expect(order).toEqual(['a1', 'a2', 'b1', 'a3', 'b2', 'a4'])
  expect(shares.total).toBe(0)
})

test('a wait that times out takes nothing, and lets the next one go ahead', async () => {
  const shares = new FairShares({ max: 4, spareRatio: 0 })
  shares.take('a', 2)
  const large = shares.takeInTurn('b', { amount: 3, waitMs: 0 })
  const small = shares.takeInTurn('b', { amount: 1, waitMs: 60_000 })
  expect([await large, await small, shares.total]).toEqual([false, true, 3])
})
