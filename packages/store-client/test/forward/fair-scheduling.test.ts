import { setImmediate as nextRound } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { yieldsAfter } from '../../src/forward/fair-scheduling.js'

const pieceBytes = 65_536

test('of many downloads with a chunk ready at once, only a few proceed per event loop iteration', async () => {
  const pieces = new Map<number, number>()
  const pass = (download: number) => {
    const passed = (pieces.get(download) ?? 0) + 1
    pieces.set(download, passed)
    if (passed < 3 && !yieldsAfter(pieceBytes, () => pass(download))) setImmediate(() => pass(download))
  }
  for (let download = 0; download < 50; download++) pass(download)
  const total = () => [...pieces.values()].reduce((sum, each) => sum + each, 0)
  for (let before = total(); before < 150; before = total()) {
    await nextRound()
    expect(total() - before).toBeLessThanOrEqual(10)
  }
  expect([...pieces.values()].every((each) => each === 3)).toBe(true)
})

test('small responses never wait', () => {
  for (let response = 0; response < 1_000; response++) expect(yieldsAfter(2_000, () => undefined)).toBe(false)
})
