// The steady clock tells a suspension from a jump of the system clock.
import os from 'node:os'
import { expect, onTestFinished, test, vi } from 'vitest'
import { SteadyClock } from '../src/steady-clock.js'

const hourMs = 3_600_000

function fakeMachine() {
  const machine = { awakeMs: 0, suspendedMs: 0, jumpedMs: 0 }
  vi.spyOn(performance, 'now').mockImplementation(() => machine.awakeMs)
  vi.spyOn(os, 'uptime').mockImplementation(() => (machine.awakeMs + machine.suspendedMs) / 1_000)
  vi.spyOn(Date, 'now').mockImplementation(() => machine.awakeMs + machine.suspendedMs + machine.jumpedMs)
  onTestFinished(() => void vi.restoreAllMocks())
  return machine
}

test.each([false, true])('a suspension is no jump, and hides none (the time was set: %s)', (isSet) => {
  const machine = fakeMachine()
  const clock = new SteadyClock()
  machine.suspendedMs += hourMs
  if (isSet) clock.set(Date.now())
  machine.suspendedMs += 8 * hourMs
  expect(clock.aheadMs).toBe(0)
  machine.suspendedMs += 8 * hourMs
  machine.jumpedMs += hourMs
  expect(clock.aheadMs).toBe(hourMs)
})

test('a day after the first jump, later jumps are accepted with it', () => {
  const machine = fakeMachine()
  const clock = new SteadyClock()
  for (const jumps of [1, 2]) {
    machine.jumpedMs += hourMs
    expect(clock.aheadMs).toBe(jumps * hourMs)
    machine.awakeMs += 12 * hourMs
  }
  expect(clock.aheadMs).toBe(0)
})
