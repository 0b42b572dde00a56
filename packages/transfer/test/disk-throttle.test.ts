import { expect, test } from 'vitest'
import { DiskThrottle } from '../src/sources/read-steady-file.js'

test('most calls are synchronous while the disk is fast, and few while it is slow', () => {
  let nowMs = 0
  const throttle = new DiskThrottle(() => nowMs)
  const blockingOf650 = (eachMs: number) =>
    Array.from({ length: 650 }, () => throttle.ifQuick(() => (nowMs += eachMs))).filter(Boolean).length
  expect([0.01, 10, 0.01].map(blockingOf650)).toEqual([640, 10, 640])
})
