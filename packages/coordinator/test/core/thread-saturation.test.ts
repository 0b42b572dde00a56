import { expect, test } from 'vitest'
import { judgeLoad } from '../../../server/src/admin/doctor/examine-load.js'
import { ThreadSaturation } from '../../src/core/thread-saturation.js'

/** A minute at these rates, in cores. */
function minuteAt({ active = 1, cpu = 1.1, idle = 6, cores = 8 }) {
  const saturation = new ThreadSaturation()
  for (let atMs = 0; atMs <= 60_000; atMs += 10_000)
    saturation.note({ atMs, activeMs: atMs * active, cpuMs: atMs * cpu, idleMs: atMs * idle }, () => cores)
  return saturation
}

test('only a busy thread beside a core that it may use counts, and for an hour', () => {
  const saturation = minuteAt({})
  expect(saturation.seconds).toBe(60)
  expect(minuteAt({ idle: 0.5, cores: 2 }).seconds).toBe(60)
  for (const rates of [{ active: 0.7 }, { cpu: 0.1 }, { idle: 0.5 }, { cpu: 0.95, cores: 1 }])
    expect(minuteAt(rates).seconds).toBe(0)
  saturation.note({ atMs: 3_700_000, activeMs: 60_000, cpuMs: 66_000, idleMs: 9e6 })
  expect(saturation.seconds).toBe(0)
})

test('doctor suggests workers to a server that has none', () => {
  expect(judgeLoad({ workers: 1, saturatedSeconds: 60, cores: 8 })).toMatchObject([
    { remedy: 'Start the server with --workers auto' },
  ])
  expect(judgeLoad({ workers: 1, saturatedSeconds: 60, cores: 2 })[0]?.remedy).toContain('--workers 2')
  expect(judgeLoad({ workers: 1, saturatedSeconds: 10, cores: 8 })).toEqual([])
  expect(judgeLoad({ workers: 4, saturatedSeconds: 60, cores: 8 })).toEqual([])
})
