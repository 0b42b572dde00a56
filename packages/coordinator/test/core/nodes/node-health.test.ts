import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { NodeHealth } from '../../../src/core/nodes/node-health.js'

const startMs = Date.UTC(2030, 0, 1)

describe('NodeHealth', () => {
  beforeEach(() => {
    vi.useFakeTimers({ now: startMs, toFake: ['Date'] })
  })
  afterEach(() => {
    vi.useRealTimers()
  })

  test('an unknown node is not down', () => {
    expect(new NodeHealth().downSinceMs('1')).toBeUndefined()
  })

  test('a node is down from its first failure, and no other node is', () => {
    const health = new NodeHealth()
    health.noteFailure('1')
    vi.advanceTimersByTime(10_000)
    health.noteFailure('1')
    expect(health.downSinceMs('1')).toBe(startMs)
    expect(health.downSinceMs('2')).toBeUndefined()
  })

  test('a success marks it as up, and the next failure starts a new outage', () => {
    const health = new NodeHealth()
    health.noteFailure('1')
    health.noteSuccess('1')
    expect(health.downSinceMs('1')).toBeUndefined()
    vi.advanceTimersByTime(10_000)
    health.noteFailure('1')
    expect(health.downSinceMs('1')).toBe(startMs + 10_000)
  })

  test('it tracks whether a node was needed', () => {
    const health = new NodeHealth()
    health.noteFailure('1')
    expect(health.takeChosen()).toBe(false)
    expect([health.isUp('1'), health.isUp('2')]).toEqual([false, true])
    expect([health.takeChosen(), health.takeChosen()]).toEqual([true, false])
  })
})
