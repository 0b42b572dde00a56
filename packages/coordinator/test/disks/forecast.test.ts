import { FileTree, type ClusterSnapshot } from '@backpack/cluster-model'
import { Jobs, silentLog } from '@backpack/system'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import * as fc from 'fast-check'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { alarmsOfGrowth, GrowthWatch, usedBytesIn } from '../../src/core/alarms/growth-watch.js'
import { dayMs, daysToWarnOf, forecastOf, type GrowthSample } from '../../src/disks/forecast.js'
import { describeSpace, readGrowth, withSample, writeGrowth } from '../../src/disks/growth.js'
import { someFacts } from '../core/alarms/some-facts.js'

interface Site {
  readonly usedAt: (day: number) => number
  readonly capacityBytes: number
  readonly clockAt?: (day: number) => number
}

/** Plays 100 days, and returns the days on which the warning begins or ends. */
function changesOf({ usedAt, capacityBytes, clockAt = (day) => day }: Site): number[] {
  let samples: readonly GrowthSample[] = []
  const changes: number[] = []
  for (let day = 0; day < 100; day += 0.5) {
    const now = { atMs: clockAt(day) * dayMs, usedBytes: usedAt(day), capacityBytes }
    samples = withSample(samples, now)
    const hasBegun = changes.length % 2 === 1
    const warns = daysToWarnOf(forecastOf(samples, now, hasBegun), now.atMs, hasBegun) !== undefined
    if (warns !== hasBegun) changes.push(day)
  }
  return changes
}

const ramp = (day: number, from: number, days: number) => Math.min(1, Math.max(0, (day - from) / days))
const steady = (day: number) => 1_000 * day

test('the forecast uses one sample a day, of the last two weeks', () => {
  let samples: readonly GrowthSample[] = []
  for (let day = 0; day <= 100; day += 0.5)
    samples = withSample(samples, { atMs: day * dayMs, usedBytes: day < 80 ? 0 : 100 * day })
  expect(samples).toHaveLength(91)
  const now = { atMs: 100 * dayMs, usedBytes: 10_000, capacityBytes: 11_000 }
  expect(forecastOf(samples, now)).toEqual({ observedDays: 14, bytesPerDay: 100, fullAtMs: 110 * dayMs })
  expect(forecastOf(samples.slice(0, 20), now)?.fullAtMs).toBeNull()
  expect(forecastOf(samples.slice(-2), now)).toMatchObject({ bytesPerDay: 100, isProvisional: true })
  expect(forecastOf(samples.slice(-1), now)).toBeUndefined()
})

test.each<[string, Site['usedAt']]>([
  ['steady uploads', steady],
  ['uploads on one day a week', (day) => 7_000 * Math.floor(day / 7)],
  ['uploads on working days', (day) => 7_000 * (Math.floor(day / 7) + ramp(day % 7, 0, 5))],
  ['uneven uploads and compactions', (day) => steady(day) + 1_000 * Math.sin(day * day)],
  ['uploads that begin late', (day) => steady(Math.max(0, day - 65))],
  ['uploads beside an import', (day) => steady(day) + 1e6 * ramp(day, 70, 2)],
])('%s cause one warning, about three weeks ahead', (_name, usedAt) => {
  const changes = changesOf({ usedAt, capacityBytes: usedAt(100) })
  expect(changes).toHaveLength(1)
  expect(Math.abs(changes[0]! - 79)).toBeLessThanOrEqual(4)
})

test('an import of up to four days causes no warning, whenever it begins', async () => {
  const hours = (min: number, max: number) => fc.integer({ min, max }).map((count) => count / 24)
  await fc.assert(
    fc.property(hours(0, 500), hours(1, 96), (from, days) => {
      const usedAt = (day: number) => 10 * day + 90_000 * ramp(day, from, days)
      expect(changesOf({ usedAt, capacityBytes: 100_000 })).toEqual([])
    }),
    { numRuns: 20 },
  )
})

test('a deletion ends the warning only if it gains enough time', () => {
  const changesAfter = (deletedAt: Site['usedAt']) =>
    changesOf({ usedAt: (day) => steady(day) - deletedAt(day), capacityBytes: 90_000 })
  expect(changesAfter((day) => 10_000 * ramp(day, 85, 2))).toEqual([68.5])
  expect(changesAfter((day) => 50_000 * ramp(day, 85, 2))).toHaveLength(2)
  expect(changesAfter((day) => 7_000 * Math.max(0, Math.floor(day / 7) - 10))).toHaveLength(2)
})

test('the fullest disk of a shard limits its room, and its failure does not end the warning', () => {
  const samples = [0, 1, 2, 3, 4, 5, 6].map((day) => ({ atMs: day * dayMs, usedBytes: steady(day) }))
  const messagesOf = (isFullSoon: boolean, changes: Parameters<typeof someFacts>[0]) => {
    const facts = someFacts(changes)
    return alarmsOfGrowth({ samples, isFullSoon }, facts, (id) => facts.node(id).figures)
      .map(({ message }) => message)
      .join()
  }
  const tight = { availableBytes: 5_000 }
  expect(messagesOf(false, { nodes: { 1: tight, 3: tight } })).toContain('in about 10 days')
  expect(messagesOf(true, { nodes: { 1: 'down', 3: tight } })).toContain('last responded')
  expect(messagesOf(false, { nodes: { 1: 'down', 3: tight } })).toBe('')
  expect(messagesOf(true, { nodes: { 1: 'down' } })).toBe('')
})

test('a restore of what was lost causes no warning', () => {
  const usedAt = (day: number) => 90_000 * (day < 30 ? 1 : ramp(day, 30, 4))
  expect(changesOf({ usedAt, capacityBytes: 100_000 })).toEqual([])
})

test.each([-20_000, -10, -1, 1, 10, 400])(
  'a clock that is wrong by %d days neither causes nor ends a warning',
  (offset) => {
    for (const days of [1, 100]) {
      const clockAt = (day: number) => (day >= 85 && day < 85 + days ? day + offset : day)
      expect(changesOf({ usedAt: steady, capacityBytes: 130_000, clockAt })).toEqual([])
      if (days === 1) expect(changesOf({ usedAt: steady, capacityBytes: 100_000, clockAt })).toHaveLength(1)
    }
  },
)

test('a copy that is refilled does not change the sample', () => {
  const epochs = new Map([['2', { problem: 'emptied', sinceMs: 0 } as const]])
  const refilled = { 2: { usedBytes: 5 } }
  expect(usedBytesIn(someFacts({ epochs, nodes: refilled }))).toBe(100 * 2 ** 30)
  expect(usedBytesIn(someFacts({ epochs, nodes: { ...refilled, 1: 'down' } }))).toBeUndefined()
})

test('separate daemons keep the samples in the tree, and a warning lasts through a restart', async () => {
  await using tree = await FileTree.open({ path: join(temporaryDirectory(), 'cluster.json') })
  const facts = someFacts()
  const source = { tree, snapshot: facts.model as ClusterSnapshot }
  const restart = async (daysLeft: number) => {
    const samples = [7, 6, 5, 4, 3, 2, 1].map((age) => ({
      atMs: Date.now() - age * dayMs,
      usedBytes: 100 * 2 ** 30 * (1 - age / daysLeft),
    }))
    await writeGrowth(source, { ...(await readGrowth(source)), samples })
    const growth = new GrowthWatch({
      tree,
      watch: source,
      leadership: { isLeader: true },
      jobs: new Jobs(silentLog),
    })
    onTestFinished(() => growth.close())
    await expect.poll(() => growth.note(facts)).toMatchObject([{ code: 'FULL_SOON' }])
    await expect.poll(() => readGrowth(source)).toMatchObject({ isFullSoon: true })
    await growth.close()
  }
  await restart(20)
  expect((await describeSpace(source, Date.now() + 1)).samples).toHaveLength(9)
  await restart(30)
})
