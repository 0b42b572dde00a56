import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { SettledChange } from '../../src/tls/file-watch.js'

let settled = 0
let change: SettledChange

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
  settled = 0
  change = new SettledChange(() => settled++, { quietMs: 500, mostMs: 5_000 })
})
afterEach(() => {
  vi.useRealTimers()
})

test('a change is reported once, after a quiet period', () => {
  for (let step = 0; step < 5; step++) {
    change.note()
    vi.advanceTimersByTime(499)
  }
  expect(settled).toBe(0)
  vi.advanceTimersByTime(1)
  expect(settled).toBe(1)
  vi.advanceTimersByTime(10_000)
  expect(settled).toBe(1)
  change.note()
  vi.advanceTimersByTime(500)
  expect(settled).toBe(2)
})

test('changes that never settle are still reported, repeatedly', () => {
  for (let passedMs = 0; passedMs < 10_100; passedMs += 100) {
    change.note()
    vi.advanceTimersByTime(100)
  }
  expect(settled).toBe(2)
})

test('no change is reported after stopping', () => {
  change.note()
  change.close()
  vi.advanceTimersByTime(10_000)
  expect(settled).toBe(0)
})
