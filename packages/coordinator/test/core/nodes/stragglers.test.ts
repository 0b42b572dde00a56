import { expect, onTestFinished, test, vi } from 'vitest'
import { Stragglers } from '../../../src/core/nodes/node-health.js'

test('a straggler is tried by one upload per period, and by all once it has responded in time', () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const nodes = new Stragglers(1_000)
  const tryTwice = (id: string) => [nodes.mayTry(id), nodes.mayTry(id)]
  nodes.noteSlow('late')
  expect(tryTwice('other')).toEqual([true, true])
  for (let period = 0; period < 2; period++) {
    vi.advanceTimersByTime(999)
    expect(tryTwice('late')).toEqual([false, false])
    vi.advanceTimersByTime(1)
    expect(tryTwice('late')).toEqual([true, false])
  }
  nodes.noteInTime('late')
  expect(tryTwice('late')).toEqual([true, true])
})
