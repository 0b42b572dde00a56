import { expect, onTestFinished, test, vi } from 'vitest'
import { ReusedBuffers, tryBorrow } from '../src/index.js'

test('released memory is reused for the next buffer of a similar size', () => {
  const buffers = new ReusedBuffers()
  const first = buffers.take(20_000)
  const second = buffers.take(20_000).fill(2)
  expect(second.buffer).not.toBe(first.buffer)
  buffers.giveBack(first.subarray(0, 10))
  const third = buffers.take(17_000).fill(3)
  expect(third.buffer).toBe(first.buffer)
  expect(third).toHaveLength(17_000)
  expect(second.equals(Buffer.alloc(20_000, 2))).toBe(true)
})

test('memory is reused only if nobody has borrowed it', () => {
  expect(tryBorrow(new ReusedBuffers().take(20_000))).toBeUndefined()
  const buffers = new ReusedBuffers({ isReadOnly: true })
  const [returned, kept] = [buffers.take(20_000), buffers.take(20_000)]
  tryBorrow(returned)?.()
  tryBorrow(kept)?.()
  tryBorrow(kept.subarray(10))
  buffers.giveBack(returned)
  buffers.giveBack(kept)
  expect(buffers.take(20_000).buffer).toBe(returned.buffer)
  expect(buffers.take(20_000).buffer).not.toBe(kept.buffer)
})

test('a pool keeps its memory while it is used, and lets go of it afterwards', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const buffers = new ReusedBuffers()
  const first = buffers.take(20_000)
  for (let second = 0; second < 20; second++) {
    buffers.giveBack(first)
    vi.advanceTimersByTime(1_000)
    expect(buffers.take(20_000).buffer).toBe(first.buffer)
  }
  buffers.giveBack(first)
  vi.advanceTimersByTime(7_000)
  expect(buffers.take(20_000).buffer).not.toBe(first.buffer)
  expect(vi.getTimerCount()).toBe(0)
})

test('small buffers share no memory', () => {
  const buffers = new ReusedBuffers()
  expect(buffers.take(10).buffer).not.toBe(buffers.take(10).buffer)
})

test('the amount of pooled memory is bounded', () => {
  const buffers = new ReusedBuffers({ freeBytesMax: 3 * 8192, freeMax: 2 })
  const given = [8192, 8192, 8192, 4096, 16_384].map((bytes) => buffers.take(bytes))
  for (const each of given) buffers.giveBack(each)
  const again = [8192, 8192, 8192, 4096, 16_384].map((bytes) => buffers.take(bytes).buffer)
  const kept = given.map(({ buffer }) => again.includes(buffer))
  expect(kept).toEqual([true, true, false, true, false])
})
