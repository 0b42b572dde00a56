// How the doctor rates each measurement. The measurements themselves come from real machines in doctor.slow.test.ts.
// @module-tag linux
import { expect, test } from 'vitest'
import { judgeClock, judgeMemory, judgeOpenFiles } from '../../../src/cli/doctor/machine-checks.js'
import { judgeInodes, judgeSpace, judgeSync } from '../../../src/cli/doctor/disk-checks.js'

const gibibyte = 1024 ** 3

test.each([
  [0.01, 'warn', /faster than a disk/],
  [4, 'ok', /4\.00 ms/],
  [400, 'warn', /every upload waits/],
])('a sync of %d ms is %s', (tookMs, state, says) => {
  expect(judgeSync(tookMs)).toMatchObject({ state, says: expect.stringMatching(says) as string })
})

test.each([
  [900, 50, 'ok'],
  [100, 50, 'warn'],
  [50, 50, 'fail'],
  [1000, 2000, 'fail'],
])('%d of 1000 GB free with a reserve of %d is %s', (free, reserve, state) => {
  const disk = { freeBytes: free * gibibyte, totalBytes: 1000 * gibibyte, reserveBytes: reserve * gibibyte }
  expect(judgeSpace(disk).state).toBe(state)
})

test.each([
  [0, 0, 'ok'],
  [1_000_000, 900_000, 'ok'],
  [1_000_000, 2_000, 'warn'],
  [1_000_000, 3, 'fail'],
])('of %d inodes, %d free ones are %s for 1000 volumes', (total, free, state) => {
  expect(judgeInodes({ total, free, moreVolumes: 1_000 }).state).toBe(state)
})

test('the open file limit is compared with the current volumes, and with those of a full disk', () => {
  const store = { volumes: 1_000, volumesOfFullDisk: 3_000 }
  expect(judgeOpenFiles({ ...store, limit: 1_024 }).state).toBe('fail')
  const warning = judgeOpenFiles({ ...store, limit: 4_096 })
  expect(warning).toMatchObject({
    state: 'warn',
    remedy: expect.stringContaining('LimitNOFILE=16384') as string,
  })
  expect(judgeOpenFiles({ ...store, limit: 16_384 }).state).toBe('ok')
  expect(judgeOpenFiles({ ...store, limit: Number.POSITIVE_INFINITY }).state).toBe('ok')
})

test('memory must suffice for the current photos, and should for a full disk', () => {
  const store = {
    limitBytes: 2 * gibibyte,
    freeBytes: 2 * gibibyte,
    otherBytes: gibibyte / 2,
    photoBytes: 100,
  }
  const judge = (
    photos: number,
    photosOfFullDisk: number,
    more: { freeBytes?: number; isInRedis?: boolean } = {},
  ) => judgeMemory({ ...store, photos, photosOfFullDisk, isInRedis: false, ...more }).state
  expect(judge(1e6, 2e6)).toBe('ok')
  expect(judge(1e6, 1e9)).toBe('warn')
  expect(judge(1e9, 2e9)).toBe('fail')
  expect(judge(1e9, 2e9, { isInRedis: true })).toBe('ok')
  expect(judge(1e6, 2e6, { freeBytes: 1000 })).toBe('warn')
})

test('a clock behind the newest photo is a warning, but not by only a minute', () => {
  const nowMs = Date.UTC(2026, 0, 2)
  expect(judgeClock({ nowMs, newestAtMs: undefined }).state).toBe('ok')
  expect(judgeClock({ nowMs, newestAtMs: nowMs + 30_000 }).state).toBe('ok')
  expect(judgeClock({ nowMs, newestAtMs: nowMs + 3_600_000 })).toMatchObject({
    state: 'warn',
    says: 'It is 2026-01-02T00:00:00Z, and the newest photo was stored at 2026-01-02T01:00:00Z: the clock is behind, or was ahead',
  })
})
