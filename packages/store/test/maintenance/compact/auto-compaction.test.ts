// When automatic compaction runs, and when it must not.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { silentLog, Jobs } from '@backpack/system'
import { expect, onTestFinished, test, vi } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import type { Volume } from '../../../src/engine/volume/volume.js'
import {
  AutoCompaction,
  type AutoCompactionContext,
} from '../../../src/maintenance/compact/auto-compaction.js'
import type { CompactedVolume, Compactor } from '../../../src/maintenance/compact/compactor.js'
import { hold, release } from '../../../src/maintenance/compact/hold.js'
import { nodeDiskFiles } from '../../../src/engine/disk/disk-files.js'
import { resolveOptions } from '../../../src/engine/options.js'
import { filesWith } from '../../helpers/old-bytes.js'
import { openStore } from '../../helpers/open-store.js'
import { frozenDate } from '../../helpers/test-time.js'

const hourMs = 3_600_000
const stepMs = 600_000

/** Starts the job on fake timers. The returned function lets time pass, with one run of the job every ten minutes. */
function startCompaction(
  compactor: Partial<AutoCompactionContext['compactor']>,
  availableBytes: number,
  isIndexBeingBuilt = () => false,
) {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const { compactIntervalMs: everyMs, volumeBytesMax } = resolveOptions({ path: 'anywhere' })
  const compaction = new AutoCompaction({
    ...{ everyMs, volumeBytesMax, garbageRatioMin: 0.25, jobs: new Jobs(silentLog) },
    compactor: { isRunning: false, ...compactor } as AutoCompactionContext['compactor'],
    measureSpace: () => Promise.resolve(availableBytes),
    usedBytes: () => 0,
    isHeld: async () => false,
    isTrashHeld: () => false,
    isIndexBeingBuilt,
    retention: { keepDeletedMs: undefined, yields: false, setting: undefined, isAwaited: false },
  })
  onTestFinished(() => compaction.close())
  const pass = async (ms: number) => {
    for (let left = ms; left > 0; left -= stepMs) {
      vi.advanceTimersByTime(stepMs)
      await vi.advanceTimersByTimeAsync(0)
    }
  }
  return { compaction, pass }
}

test('a constantly overwritten name does not exhaust the volume ids', async () => {
  const runs = { whole: 0, other: 0 }
  const run = ({ mayBeWorthIt }: { mayBeWorthIt?: unknown }) => {
    runs[mayBeWorthIt === undefined ? 'whole' : 'other']++
    return Promise.resolve({ volumes: [], regainedBytes: 0 })
  }
  const { pass } = startCompaction({ run }, 2 ** 50)
  await pass(10 * 24 * hourMs)
  // A year has 8,760 hours, and a store has a million ids.
  expect(runs.whole + runs.other).toBeLessThan(250)
  expect(runs.whole).toBeGreaterThan(8)
  // The clock was set back.
  vi.setSystemTime(0)
  await pass(2 * 24 * hourMs)
  expect(runs.whole).toBeGreaterThan(10)
})

test.each([
  { disk: 'has room', availableBytes: 2 ** 50, waits: true },
  { disk: 'is full', availableBytes: 0, waits: false },
])(
  'while the change index is built and the disk $disk, compaction waits: $waits',
  async ({ availableBytes, waits }) => {
    const run = vi.fn(() => Promise.resolve({ volumes: [], regainedBytes: 0 }))
    let isBeingBuilt = true
    const { pass } = startCompaction({ run }, availableBytes, () => isBeingBuilt)
    await pass(2 * hourMs)
    expect(run.mock.calls.length === 0).toBe(waits)
    isBeingBuilt = false
    await pass(stepMs)
    expect(run).toHaveBeenCalled()
  },
)

test('a disk with room reports no shortage, because that would keep small volumes from being merged', async () => {
  const run = vi.fn<Compactor['run']>(() => Promise.resolve({ volumes: [], regainedBytes: 0 }))
  await startCompaction({ run }, 2 ** 50).pass(stepMs)
  expect(run.mock.calls.map(([{ shortage }]) => shortage)).toEqual([undefined])
})

test('a volume that lacked space only during a compaction is tried again at the next check', async () => {
  const volume = { id: 1, usedBytes: 8_000, garbageBytes: 1_000 } as Volume
  const outcomes = ['no-room', 'removed']
  const run: Compactor['run'] = ({ mayBeWorthIt }) => {
    const outcome = mayBeWorthIt?.(volume) === false ? undefined : outcomes.shift()
    const compacted = { volumeId: 1, outcome, dueBytes: 1_000, lackingBytes: 5_000 } as CompactedVolume
    return Promise.resolve({ volumes: outcome === undefined ? [] : [compacted], regainedBytes: 0 })
  }
  const { compaction, pass } = startCompaction({ run, lackingBytes: () => Promise.resolve(0) }, 0)
  await pass(stepMs)
  expect(compaction.lackingBytes).toBe(5_000)
  await pass(stepMs)
  expect([outcomes, compaction.lackingBytes]).toEqual([[], undefined])
})

test('a store under a hold does not fill its disk with compacted copies', async () => {
  const path = temporaryDirectory()
  const filled = await openStore({ path })
  for (const name of ['a', 'b', 'c']) await filled.put(name, Buffer.alloc(5_000, name))
  await filled.delete('a')
  await filled.close()
  const volumes = () => readdirSync(join(path, 'volumes'))
  const before = volumes()
  await hold(path, { files: nodeDiskFiles, untilMs: Date.now() + hourMs })
  await openStore({ path, compactGarbageRatio: 0.25, compactIntervalMs: 20, reserveBytes: 2 ** 50 })
  // Ten intervals, in which a store that ignores the hold would compact.
  await delay(200)
  expect(volumes()).toEqual(before)
  await release(path, nodeDiskFiles)
  await until(() => !volumes().includes('00000001.volume'), 'the volume is gone')
})

test('photos are removed soon after their time in the trash is over', async () => {
  const path = temporaryDirectory()
  frozenDate()
  const options = { path, keepDeletedMs: 400, compactGarbageRatio: 0.25, compactIntervalMs: 20 }
  const store = await openStore(options)
  for (const name of ['a', 'b', 'c', 'd']) await store.put(name, Buffer.alloc(5_000, `${name} `))
  for (const name of ['b', 'c', 'd']) await store.delete(name)
  expect(filesWith(path, ['d d d'])).not.toEqual([])
  vi.useRealTimers()
  await until(() => filesWith(path, ['b b b', 'c c c', 'd d d']).length === 0, 'their space is back')
  expect((await store.get('a'))?.data.equals(Buffer.alloc(5_000, 'a '))).toBe(true)
})
