import { expect, test } from 'vitest'
import { roomFor } from '../../src/connections/connection-room.js'
import { fitLimits } from '../../src/connections/open-connections.js'

const wanted = { max: 16_384, spareRatio: 0.25 }

test.each([
  [256, 120],
  [1_024, 480],
  [8_192, 5_760],
  [20_000, 16_384],
  [Number.POSITIVE_INFINITY, 16_384],
])('%d descriptors allow %d connections', (limit, max) => {
  expect(fitLimits(wanted, roomFor({ limit, others: 40 })).max).toBe(max)
})

test('descriptors that are open for other purposes lower the limit', () => {
  expect(roomFor({ limit: 1_024, others: 800 })).toBe(160)
  expect(fitLimits(wanted, roomFor({ limit: 1_024, others: 1_020 }))).toEqual({ max: 4, spareRatio: 0 })
})

test('a listener keeps the spare connections when another one has used up the rest', () => {
  expect(fitLimits(wanted, 512, 480)).toEqual({ max: 4, spareRatio: 7 })
})
