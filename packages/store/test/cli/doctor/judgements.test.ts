// How the doctor rates each measurement. The measurements themselves come from real machines in doctor.slow.test.ts.
// @module-tag linux
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import {
  judgeClock,
  judgeMemory,
  judgeOpenFiles,
  type StoreSize,
} from '../../../src/cli/doctor/machine-checks.js'
import { judgeInodes, judgeSpace, judgeSync } from '../../../src/cli/doctor/disk-checks.js'
import { resolveOptions } from '../../../src/engine/options.js'

const gibibyte = 1024 ** 3
const { volumeBytesMax } = resolveOptions({ path: 'unused' })

function disks(length: number, size: Partial<StoreSize>): StoreSize[] {
  const empty = { photos: 0, volumes: 0, usedBytes: 0, freeBytes: 0, volumeBytesMax }
  return Array.from({ length }, (_, fileSystem) => ({ ...empty, fileSystem, ...size }))
}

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
  const store = disks(1, { volumes: 1_000, freeBytes: 1_900 * volumeBytesMax })
  expect(judgeOpenFiles(store, 1_024).state).toBe('fail')
  const warning = judgeOpenFiles(store, 4_096)
  expect(warning).toMatchObject({
    state: 'warn',
    remedy: expect.stringContaining('LimitNOFILE=16384') as string,
  })
  expect(judgeOpenFiles(store, 16_384).state).toBe('ok')
  expect(judgeOpenFiles(store, Number.POSITIVE_INFINITY).state).toBe('ok')
})

test('memory must suffice for the current photos, and should for a full disk', () => {
  const store = {
    limitBytes: 2 * gibibyte,
    freeBytes: 2 * gibibyte,
    loadBytes: gibibyte / 2,
  }
  const judge = (
    photos: number,
    photosOfFullDisk: number,
    more: { freeBytes?: number; isInRedis?: boolean } = {},
  ) =>
    judgeMemory(disks(1, { photos, usedBytes: 100 * photos, freeBytes: 100 * (photosOfFullDisk - photos) }), {
      ...store,
      isInRedis: false,
      ...more,
    }).state
  expect(judge(1e6, 2e6)).toBe('ok')
  expect(judge(1e6, 1e9)).toBe('warn')
  expect(judge(1e9, 2e9)).toBe('fail')
  expect(judge(1e9, 2e9, { isInRedis: true })).toBe('ok')
  expect(judge(1e6, 2e6, { freeBytes: 1000 })).toBe('warn')
})

test('the disks of a process are added up, and the free space of a file system counts once', () => {
  expect(judgeOpenFiles(disks(4, { volumes: 1_014 }), 8_192).state).toBe('fail')
  expect(judgeOpenFiles(disks(6, { freeBytes: 20e12 }), 65_536).state).toBe('warn')
  expect(judgeOpenFiles(disks(6, { freeBytes: 20e12, fileSystem: 1 }), 65_536).state).toBe('ok')
  const site = disks(24, { photos: 2e8 / 24, usedBytes: 1e12 })
  const judge = (limitBytes: number) => judgeMemory(site, { limitBytes, freeBytes: limitBytes, loadBytes: 0 })
  expect([judge(3 * gibibyte).state, judge(8 * gibibyte).state]).toEqual(['fail', 'ok'])
})

test('the supplied units and Compose file allow enough open files for 24 disks of 20 TB', () => {
  const docs = join(import.meta.dirname, '../../../../../docs')
  const units = readdirSync(join(docs, 'systemd')).filter((name) => name.endsWith('.service'))
  // Compaction leaves volumes smaller than their maximum.
  const site = disks(24, { freeBytes: 20e12, volumeBytesMax: 0.7 * volumeBytesMax })
  for (const file of [...units.map((name) => `systemd/${name}`), 'docker/compose.yaml']) {
    const limit = /^(?:LimitNOFILE=| +nofile: )(\d+)$/m.exec(readFileSync(join(docs, file), 'utf8'))?.[1]
    expect(judgeOpenFiles(site, Number(limit)), file).toMatchObject({ state: 'ok' })
  }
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
