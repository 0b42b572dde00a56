// @module-tag chromium
// Set BACKPACK_SCREENSHOTS to a directory to keep pictures of the pages.
import { FileTree, resizeShard } from '@backpack/cluster-model'
import type { TrafficReport } from '@backpack/console'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startBackpack } from '../../../server/src/index.js'
import { checkPage, openConsole, type Page } from './console-page.js'

const dayMs = 86_400_000
const [kilobyte, megabyte, gigabyte] = [2 ** 10, 2 ** 20, 2 ** 30]
const growthBytesPerDay = { avatars: 20 * kilobyte, photos: 40 * kilobyte, uploads: 100 * kilobyte }
const [light, dark] = ['14,113,100', '92,207,188']

/** A data directory that has grown for 80 days. The tenth day of each month has no figures. */
async function directoryWithHistory(): Promise<string> {
  const directory = temporaryDirectory()
  await using server = await startBackpack({ directory })
  for (const [bucket, bytes] of Object.entries(growthBytesPerDay)) {
    await fetch(`${server.url}/${bucket}`, { method: 'PUT' })
    await fetch(`${server.url}/${bucket}/all`, { method: 'PUT', body: Buffer.alloc(100 * bytes) })
  }
  await server.close()
  await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
  await resizeShard(tree, { id: '1', capacityBytes: 24 * megabyte })
  mkdirSync(join(directory, 'traffic'), { recursive: true })
  const samples = []
  const nowMs = Date.now()
  for (let age = 80; age > 0; age--) {
    const date = new Date(nowMs - age * dayMs)
    const load = 4 + (date.getUTCDate() % 7)
    const row = (share: number, bytesIn: number) => ({
      requests: share * load * 9_000,
      clientErrors: share * load * 11,
      serverErrors: age === 5 ? share * 70 : 0,
      bytesIn,
      bytesOut: share * load * gigabyte,
      variantHits: share * load * 7_000,
      variantMisses: share * 4_000,
      storedBytes: bytesIn * (100 - age),
      objects: 1,
    })
    const buckets = [
      ...Object.entries(growthBytesPerDay).map(([name, bytes]) => [
        name,
        row(name === 'photos' ? 2 : 1, bytes),
      ]),
      ...Array.from({ length: age === 12 || age === 13 ? 200 : 0 }, (_, at) => [
        `trial-${at}`,
        { requests: 1 },
      ]),
    ]
    const total = row(4, 160 * kilobyte)
    const file = join(directory, 'traffic', `${date.toISOString().slice(0, 10)}.json`)
    if (date.getUTCDate() !== 10) writeFileSync(file, JSON.stringify({ format: 1, total, buckets }))
    samples.push({ atMs: date.getTime(), usedBytes: total.storedBytes })
  }
  writeFileSync(join(directory, 'growth.json'), JSON.stringify({ format: 1, samples }))
  return directory
}

/** Waits until the chart fills its frame, and has pixels of that colour. */
async function waitForPaint(page: Page, title: string, rgb: string): Promise<void> {
  const isPainted = `(() => {
    const canvas = document.querySelector('[aria-label=${title}] canvas')
    if (!canvas || canvas.width !== canvas.closest('.plot').clientWidth) return false
    const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext('2d')
    copy.drawImage(canvas, 0, 0)
    const { data } = copy.getImageData(0, 0, canvas.width, canvas.height)
    return new Uint32Array(data.buffer).includes(new Uint32Array(Uint8Array.of(${rgb}, 255).buffer)[0])
  })()`
  await expect.poll(() => page.evaluate(isPainted)).toBe(true)
}

async function keepPicture(page: Page, name: string): Promise<void> {
  const directory = process.env['BACKPACK_SCREENSHOTS']
  if (directory) await page.screenshot({ path: join(directory, `charts-${name}.png`), fullPage: true })
}

test('the usage page shows which bucket grows and what was sent last month, on a desktop and a phone', async () => {
  const directory = await directoryWithHistory()
  const { page, open, ask, press, complaints } = await openConsole({
    directory,
    store: { reserveBytes: 0 },
    timeZone: 'America/Los_Angeles',
  })
  await expect
    .poll(async () => {
      const { space, days } = JSON.parse(String((await ask('GET', '/-/ui/traffic')).body)) as TrafficReport
      return Math.min(space.samples.at(-1)?.usedBytes ?? 0, days.at(-1)?.storedBytes ?? 0)
    })
    .toBeGreaterThan(15 * megabyte)
  // Intl refuses this language, which Chromium reports on some Linux systems.
  await page.addInitScript("Object.defineProperty(navigator, 'language', { value: 'en-US@posix' })")
  await open('#view=usage')
  const summary = page.getByRole('list', { name: 'Summary' })
  await summary.getByRole('link', { name: 'uploads' }).waitFor()
  await page.getByText(/^Full in about \d+ days/).waitFor()
  for (const [name, width] of [
    ['desktop', 1_280],
    ['phone', 390],
  ] as const) {
    await page.setViewportSize({ width, height: 800 })
    for (const title of ['Sent', 'Stored', 'Space']) await waitForPaint(page, title, light)
    await keepPicture(page, name)
  }
  await checkPage(page)

  const buckets = page.getByRole('region', { name: 'Buckets' }).locator('a')
  await press('Sent')
  await press('Show all 203 buckets')
  await expect.poll(() => buckets.count()).toBe(203)
  await buckets.first().click()
  // Over a chart, the pointer would compete with the keys.
  await page.mouse.move(0, 0)
  await page.getByRole('heading', { name: 'Usage of photos' }).waitFor()

  const [lastMonth] = await page.getByLabel('Period').selectOption({ index: 4 })
  const first = new Date(`${lastMonth}-01`)
  const month = (style: 'long' | 'short') =>
    first.toLocaleDateString('en-US', { month: style, timeZone: 'UTC' })
  await page.getByRole('heading', { name: `${month('long')} ${first.getUTCFullYear()}` }).waitFor()
  const days = new Date(Date.UTC(first.getUTCFullYear(), first.getUTCMonth() + 1, 0)).getUTCDate()
  const sentGigabytes = { 28: 378, 29: 388, 30: 400, 31: 414 }[days]
  expect(await summary.getByRole('listitem').first().locator('> *').allTextContents()).toEqual([
    `Sent in ${month('long')}`,
    `${sentGigabytes} GB`,
    `${days - 1} of ${days} days counted`,
  ])
  const sent = page.getByRole('slider', { name: 'Sent' })
  for (const [at, value] of [
    '10 GB',
    '12 GB',
    '14 GB',
    '16 GB',
    '18 GB',
    '20 GB',
    '8 GB',
    '10 GB',
    '12 GB',
    'unknown',
  ].entries()) {
    await sent.press(at === 0 ? 'Home' : 'ArrowRight')
    await expect
      .poll(() => sent.getAttribute('aria-valuetext'))
      .toBe(`${month('short')} ${at + 1}, ${first.getUTCFullYear()}. Sent: ${value}`)
  }
  await page.emulateMedia({ colorScheme: 'dark' })
  await waitForPaint(page, 'Sent', dark)
  await page.getByRole('slider', { name: 'Errors' }).hover()
  await page.getByText(/Client: \d/).waitFor()
  await keepPicture(page, 'dark')
  expect(complaints).toEqual([])
})

test('on the first day, earlier days are unknown, and the page says what its figures lack', async () => {
  const { page, open, ask, complaints } = await openConsole()
  await ask('PUT', '/photos/cat', { body: 'meow' })
  await page.route('**/-/ui/traffic?*', async (route) => {
    const report = (await (await route.fetch()).json()) as TrafficReport
    const json: TrafficReport = {
      ...report,
      // The upload may have come before midnight.
      days: report.days.slice(-1).map((day) => ({ ...day, bytesIn: 4 })),
      buckets: report.buckets.map((bucket) => ({ ...bucket, growthBytes: 4 })),
      machines: { counted: ['a'], missing: ['b', 'c'] },
      damagedDays: ['2026-12-31'],
    }
    await route.fulfill({ json })
  })
  await page.clock.setFixedTime('2020-01-01')
  await open('#view=usage')
  await waitForPaint(page, 'Received', light)
  expect(await page.getByText('+4 B in').textContent()).toBe('+4 B in 1 day')
  await page.getByRole('link', { name: 'Usage' }).waitFor()
  await page.getByText('The traffic of 2 machines is missing: b is unreachable, c is unreachable.').waitFor()
  await page.getByText('The figures of Dec 31, 2026 are incomplete').waitFor()
  await page.getByText('Shaded days have no figures. Counted machines: a.').waitFor()
  await keepPicture(page, 'first-day')
  await page.getByRole('link', { name: 'Health' }).click()
  await page.getByRole('slider', { name: 'Reads' }).waitFor()
  await keepPicture(page, 'health')
  expect(complaints).toEqual([])
})

test('an open page follows the end of a month in UTC, and books each byte in its own month', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: new Date('2031-12-31T23:50:00Z'), shouldAdvanceTime: true })
  onTestFinished(() => void vi.useRealTimers())
  const { page, open, ask, complaints } = await openConsole({ timeZone: 'America/Los_Angeles' })
  await ask('PUT', '/photos/cat', { body: Buffer.alloc(megabyte) })
  async function download(times: number): Promise<void> {
    for (let count = 0; count < times; count++) await ask('GET', '/photos/cat')
    const sentToday = async () =>
      (JSON.parse(String((await ask('GET', '/-/ui/traffic')).body)) as TrafficReport).days.at(-1)?.bytesOut
    await expect.poll(sentToday).toBe(times * megabyte)
  }
  const summary = () => page.getByRole('list', { name: 'Summary' }).textContent()
  await download(3)
  await page.clock.install()
  await open('#view=usage&bucket=photos')
  await expect.poll(summary).toMatch(/^Sent in November.*Sent in December3 MB/)
  vi.setSystemTime('2032-01-01T00:00:10Z')
  await download(2)
  await page.clock.fastForward(60_000)
  await expect.poll(summary).toMatch(/^Sent in December3 MB.*Sent in January2 MB/)
  await page.getByLabel('Period').selectOption('December 2031')
  await page.getByRole('slider', { name: 'Sent' }).press('End')
  await expect
    .poll(() => page.getByRole('slider', { name: 'Sent' }).getAttribute('aria-valuetext'))
    .toBe('Dec 31, 2031. Sent: 3 MB')
  expect(complaints).toEqual([])
})
