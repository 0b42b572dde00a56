import { Jobs } from '@backpack/system'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import * as fc from 'fast-check'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { DailyTraffic } from '../../../src/core/traffic/daily-traffic.js'
import { dayOf, decodeDay, encodeDay, noFigures, rowOf } from '../../../src/core/traffic/day-figures.js'
import { TrafficMeter } from '../../../src/core/traffic/traffic-meter.js'
import { TrafficSummary } from '../../../src/core/traffic/traffic-summary.js'

const seed = Number(process.env['BACKPACK_TEST_SEED'] ?? 1)
const today = '2026-06-30'
const golden =
  '{"format":1,"total":{"requests":2,"bytesOut":10,"objects":1,"storedBytes":5},"buckets":[["photos",{"requests":1,"bytesOut":5,"objects":1,"storedBytes":5}]]}\n'

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse(today) }))
afterEach(() => void vi.useRealTimers())

function started(folder = temporaryDirectory()) {
  const buckets = new Map([['photos', { name: 'photos' }]])
  const watch = { snapshot: { buckets } } as never
  const meter = new TrafficMeter(watch)
  const jobs = new Jobs({ info: () => undefined, warn: () => undefined })
  const start = vi.spyOn(jobs, 'start')
  const readSizes = () =>
    Promise.resolve(new Map([...buckets.keys()].map((name) => [name, { objects: 1, bytes: 5 }])))
  const daily = new DailyTraffic({ meter, watch, jobs, readSizes })
  daily.storeIn(folder)
  onTestFinished(() => daily.close())
  const job = start.mock.results[0]!.value as ReturnType<Jobs['start']>
  const read = (bucket = 'photos') =>
    meter.count({ bucket }, { method: 'GET', status: 200, waitMs: 1, bytesIn: 0, bytesOut: 5 })
  const summary = (lastDay = today) => daily.summarize({ today: lastDay, from: '2026-01-01', to: today })
  const requests = async () => (await summary()).buckets.get('photos')?.requests
  return { folder, file: join(folder, `${today}.json`), buckets, meter, job, read, summary, requests }
}

test('after a kill, the saved figures count once, and an unknown bucket only in the total', async () => {
  const killed = started()
  killed.read()
  killed.read('invented')
  await killed.job.runNow()
  expect(readFileSync(killed.file, 'utf8')).toBe(golden)
  const { read, job, summary, requests } = started(killed.folder)
  read()
  // These 90 days begin today, so both calls read its file at once.
  await Promise.all([summary('2026-09-27'), summary('2026-09-27'), job.runNow()])
  expect(await requests()).toBe(2)
})

test('old days expire, but not through a jump of the clock', async () => {
  const { folder, read, job, requests } = started()
  for (let ago = 1; ago < 150; ago++)
    writeFileSync(join(folder, `${dayOf(Date.now() - ago * 86_400_000)}.json`), golden)
  for (const day of [today, '2099-01-01', '1970-01-02', today]) {
    vi.setSystemTime(day)
    read()
    await job.runNow()
  }
  expect(await requests()).toBe(91)
  expect(readdirSync(folder)).toHaveLength(101)
})

test('a damaged file costs one day, which is named even after it was written again', async () => {
  const { folder, file, read, job } = started()
  for (const path of [file, join(folder, '2026-06-29.json')]) writeFileSync(path, golden.slice(0, 40))
  writeFileSync(join(folder, '2026-06-28.json'), golden)
  read()
  await job.runNow()
  const { days, damagedDays } = await started(folder).summary()
  expect([...days.keys()]).toEqual(['2026-06-28', today])
  expect([...damagedDays]).toEqual(['2026-06-29', today])
})

test.each(['broken', ...(existsSync('/dev/full') ? ['full'] : [])])(
  'a day that a %s disk refuses is saved later',
  async (state) => {
    const { folder, file, read, job } = started()
    writeFileSync(file, golden)
    if (state === 'full') symlinkSync('/dev/full', `${file}.tmp`)
    else mkdirSync(`${file}.tmp`)
    read()
    await job.runNow()
    vi.setSystemTime('2026-07-01')
    await job.runNow()
    expect([job.status.failing, readFileSync(file, 'utf8')]).toEqual([state === 'broken', golden])
    rmSync(`${file}.tmp`, { recursive: true })
    await job.runNow()
    expect(await started(folder).requests()).toBe(2)
  },
)

test('removed buckets leave the memory, and a day has a limited number of buckets', async () => {
  const { folder, buckets, meter, read, job } = started()
  for (let at = 0; at < 10_050; at++) {
    const name = `bucket-${at}`
    buckets.set(name, { name })
    read(name)
    buckets.delete(name)
  }
  await job.runNow()
  await job.runNow()
  const summary = await started(folder).summary()
  expect([meter.buckets.size, summary.buckets.size, summary.days.get(today)?.requests]).toEqual([
    0, 10_000, 10_050,
  ])
})

test('a bucket ends the day of its removal empty', async () => {
  const { folder, buckets, job } = started()
  await job.runNow()
  buckets.clear()
  await job.runNow()
  const { sizes } = await started(folder).summary()
  expect(sizes.get('photos')?.last).toEqual({ day: today, storedBytes: 0, objects: 0 })
})

test('machines add up their requests, but not their sizes', () => {
  const summaryOf = (...dates: number[]) => {
    const summary = new TrafficSummary({ today, bucket: 'photos', from: '2026-06-20', to: '2026-06-25' })
    for (const date of dates) {
      const figures = noFigures()
      Object.assign(rowOf(figures, 'photos'), { requests: 1, storedBytes: date })
      summary.addDay(`2026-06-${date}`, figures)
    }
    return summary
  }
  const sum = summaryOf(20, 22, 26)
  sum.addMachine(summaryOf(18, 19, 22, 25).toJSON())
  expect(sum.days.get('2026-06-22')).toMatchObject({ requests: 2, storedBytes: 22 })
  expect(sum.buckets.get('photos')?.requests).toBe(4)
  expect(sum.sizes.get('photos')).toMatchObject({ first: { storedBytes: 19 }, last: { storedBytes: 25 } })
})

test('any day survives its file, and no truncated file is accepted', async () => {
  const row = fc.record({ requests: fc.nat(), bytesOut: fc.maxSafeNat(), storedBytes: fc.nat(1) })
  const property = fc.property(fc.array(fc.tuple(fc.string(), row)), fc.nat(), (rows, cut) => {
    const figures = noFigures()
    for (const [name, values] of rows) Object.assign(rowOf(figures, name), values)
    const text = encodeDay(figures)
    expect(decodeDay(text)).toEqual(figures)
    expect(decodeDay(text.slice(0, cut % (text.length - 1)))).toBeUndefined()
  })
  await fc.assert(property, { seed })
})
