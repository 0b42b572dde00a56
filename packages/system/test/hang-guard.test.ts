import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { HangGuard } from '../src/hang-guard.js'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

function guardedDisk() {
  const begun: string[] = []
  const guard = new HangGuard({ callsMax: 1, hangError: () => new Error('it hangs') })
  const work = (name: string, durationMs: number) => () => {
    begun.push(name)
    return new Promise((resolve) => setTimeout(resolve, durationMs, name))
  }
  return { guard, begun, work }
}

test('a long queue on a disk that makes progress is no hang', async () => {
  const { guard, work } = guardedDisk()
  const results = Promise.all(['a', 'b', 'c'].map((name) => guard.run(work(name, 9_000))))
  await vi.advanceTimersByTimeAsync(27_000)
  expect(await results).toEqual(['a', 'b', 'c'])
  expect(vi.getTimerCount()).toBe(0)
})

test('callers give up on a disk that hangs, and only the work that must run follows later', async () => {
  const { guard, begun, work } = guardedDisk()
  const results = Promise.allSettled([
    guard.run(work('hangs', 60_000)),
    guard.run(work('waits', 1)),
    guard.runEvenIfLate(work('closes', 1)),
  ])
  await vi.advanceTimersByTimeAsync(11_000)
  expect(await results).toMatchObject(Array(3).fill({ reason: { message: 'it hangs' } }))
  await expect(guard.run(work('refused', 1))).rejects.toThrow('it hangs')
  await expect(guard.runEvenIfLate(work('closes too', 1))).rejects.toThrow('it hangs')
  expect(begun).toEqual(['hangs'])
  await vi.advanceTimersByTimeAsync(50_000)
  expect(begun).toEqual(['hangs', 'closes', 'closes too'])
  expect(await guard.run(() => Promise.resolve('works'))).toBe('works')
})
