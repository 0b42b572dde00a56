import { setImmediate } from 'node:timers/promises'
import { afterEach, beforeAll, beforeEach, expect, test, vi } from 'vitest'
import { Progress } from '../src/progress.js'

let written = ''
const terminal = process.stderr.isTTY

// A module that is already loaded is available immediately.
beforeAll(() => import('../src/progress-bar.js'))

beforeEach(() => {
  written = ''
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date'] })
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    written += String(text)
    return true
  })
  process.stderr.isTTY = false
})

afterEach(() => {
  process.stderr.isTTY = terminal
  vi.restoreAllMocks()
  vi.useRealTimers()
})

/** Does 1% of the work every 100 ms, for the given number of steps. */
async function work(progress: Progress, steps: number): Promise<void> {
  for (let step = 0; step < steps; step++) {
    vi.advanceTimersByTime(100)
    // The bar is a module of its own, which is loaded in real time.
    await setImmediate()
    progress.advance(1024)
  }
}

test('work that is done within two seconds shows nothing', async () => {
  const progress = new Progress({ label: 'rebuilding', unit: 'bytes', total: 102_400, enabled: true })
  await work(progress, 19)
  progress.stop()
  vi.advanceTimersByTime(10_000)
  expect(written).toBe('')
})

test('without a terminal, longer work prints a line with an estimate every five seconds', async () => {
  const progress = new Progress({ label: 'rebuilding', unit: 'bytes', total: 102_400, enabled: true })
  await work(progress, 71)
  const lines = written.trim().split('\n')
  expect(lines).toHaveLength(2)
  expect(lines[1]).toMatch(/^rebuilding \[=+-+\] \d\d %, \d\d KB of 100 KB, \ds left$/)
  progress.stop()
  vi.advanceTimersByTime(60_000)
  expect(written.trim().split('\n').at(-1)).toMatch(/71 %, 71 KB of 100 KB/)
})

test('on a terminal the bar is redrawn in place, and the cursor is restored', async () => {
  process.stderr.isTTY = true
  const progress = new Progress({ label: 'uploading', total: 100_000, enabled: true })
  await work(progress, 30)
  expect(written.split('uploading').length).toBeGreaterThan(3)
  expect(written).not.toContain('\n')
  expect(written).toContain('\u001b[?25l')
  progress.stop()
  progress.stop()
  expect(written.split('\u001b[?25h')).toHaveLength(2)
})

test('without a total the count is shown without an estimate', async () => {
  const progress = new Progress({ label: 'opening', enabled: true })
  await work(progress, 25)
  progress.stop()
  expect(written.split('\n')[0]).toMatch(/^opening [\d,]+$/)
})

test('with --json and --quiet nothing is shown', async () => {
  const progress = new Progress({ label: 'uploading', total: 10, enabled: false })
  await work(progress, 200)
  progress.stop()
  expect(written).toBe('')
})
