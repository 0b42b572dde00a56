// A store keeps the schedule of its compaction only if it opens as a clean stop has left it.
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { cpSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { StoreOptions } from '../../src/index.js'
import { Compactor } from '../../src/maintenance/compact/compactor.js'
import { openStore } from '../helpers/open-store.js'
import { frozenDate } from '../helpers/test-time.js'

const hourMs = 3_600_000
const usual = {
  compactGarbageRatio: 0.9,
  compactIntervalMs: 10,
  keepDeletedMs: 100 * hourMs,
  volumeBytesMax: 20_000,
}

const fileIn = (path: string) => join(path, 'incoming/clean-stop.json')

/** Runs a store until its first compaction has ended. */
async function runOnce(path: string, options: Partial<StoreOptions> = {}) {
  const run = vi.spyOn(Compactor.prototype, 'run').mockClear()
  onTestFinished(() => run.mockRestore())
  await using store = await openStore({ path, ...usual, ...options })
  expect(existsSync(fileIn(path)), 'a kill would leave the file').toBe(false)
  await expect.poll(() => run.mock.calls.length, { interval: 5 }).toBeGreaterThan(1)
  return {
    isFullScan: run.mock.calls[0]?.[0].mayBeWorthIt === undefined,
    isResumed: store.resumedSum !== undefined,
    space: (await store.stats()).deletedSpace,
  }
}

async function stopped() {
  const path = join(temporaryDirectory(), 'store')
  const store = await openStore({ path, volumeBytesMax: usual.volumeBytesMax })
  for (const name of 'abcde') await store.put(name, Buffer.alloc(5_000))
  await store.delete('a')
  await store.close()
  return { path, first: await runOnce(path) }
}

test('restarts neither repeat nor postpone the daily full scan, and keep the size of the trash', async () => {
  const { path, first } = await stopped()
  expect(first.space?.retainedBytes).toBeGreaterThan(5_000)
  const pass = frozenDate()
  for (const isFullScan of [false, false, true, false]) {
    pass(9 * hourMs)
    expect(await runOnce(path)).toEqual({ isFullScan, isResumed: true, space: first.space })
  }
})

const events: Record<string, (path: string) => unknown> = {
  'another program has opened the store': async (path) => (await openStore({ path })).close(),
  'the clock was set back': () => frozenDate()(-hourMs),
  'a volume was lost': (path) => rmSync(join(path, 'volumes/00000002.volume')),
  'an index log was damaged': (path) => writeFileSync(join(path, 'volumes/00000001.index'), 'damaged'),
  'the directory was copied': (path) => {
    renameSync(path, `${path}.old`)
    cpSync(`${path}.old`, path, { recursive: true, preserveTimestamps: true })
  },
}

test.each(Object.keys(events))('nothing is resumed after %s', async (event) => {
  const { path } = await stopped()
  await events[event]?.(path)
  expect(await runOnce(path)).toMatchObject({ isFullScan: true, isResumed: false })
})

test.each([{ keepDeletedMs: 50 * hourMs }, { reserveBytes: 2 ** 50 }])(
  'a start with %o begins with a full scan',
  async (options) => {
    expect(await runOnce((await stopped()).path, options)).toMatchObject({ isFullScan: true })
  },
)

test('a store opens whatever the file contains', async () => {
  const { path } = await stopped()
  const random = printedRandom('clean stop')
  for (let round = 0; round < 10; round++) {
    const bytes = readFileSync(fileIn(path))
    random.bytes(1 + round).copy(bytes, random.bytes(2).readUInt16LE() % bytes.length)
    writeFileSync(fileIn(path), bytes)
    await using store = await openStore({ path, ...usual })
    expect([await store.head('a'), (await store.head('b'))?.sizeBytes]).toEqual([undefined, 5_000])
  }
})
