import { expect, test } from 'vitest'
import { rankByPixels } from '../../src/pool/pixel-holders.js'
import type { Priority } from '../../src/pool/priority.js'

const of = (photoId: string, more: Partial<Priority> = {}) => ({
  kind: 'read' as const,
  waiters: [],
  photoId,
  ...more,
})
/** It began its job at 1 s, and has decoded the photo `a` in 300 ms. */
const holder = { kept: new Map([['a', { keptAtMs: 1_300, decodeMs: 300 }]]), decodedAtMs: 1_300 }

test('an upload goes first, and then a variant whose pixels a free worker has', () => {
  const rankOf = rankByPixels([holder], [], 2_000)
  const [upload, kept, other] = [of('c', { kind: 'upload' }), of('a'), of('b')].map((each) => rankOf(each, 0))
  expect([upload! < kept!, kept! < other!]).toEqual([true, true])
})

test.for([
  ['decodes the photo', { kept: new Map(), decodedAtMs: 0 }, of('a'), 11_000],
  ['generates another variant of it', holder, of('a'), 3_300],
  ['generates a preset of it', holder, of('a', { kind: 'background' }), 1_600],
  ['works on another photo', holder, of('b'), 1_600],
  ['has kept nothing', { kept: new Map(), decodedAtMs: 1_001 }, of('a'), 0],
] as const)('a variant waits for a worker that %s, but not for long', ([, worker, priority, untilMs]) => {
  const waits = (nowMs: number) =>
    rankByPixels([], [{ worker, priority, begunAtMs: 1_000 }], nowMs)(of('a'), 1_000) === Infinity
  expect([waits(untilMs - 1), waits(untilMs)]).toEqual([untilMs > 0, false])
})

test('a preset waits for as long as its pixels are kept', () => {
  const rankOf = rankByPixels([], [{ worker: holder, priority: of('b'), begunAtMs: 1_000 }], 60_000)
  expect(rankOf(of('a', { kind: 'background' }), 0)).toBe(Infinity)
})
