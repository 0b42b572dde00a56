// @module-tag linux
import { codeOf } from '@backpack/protocol'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Limits } from '../../src/limits.js'
import { Worker } from '../../src/pool/worker.js'
import type { Variant } from '../../src/variant.js'

const wide = { width: 2_000 } as Variant

test.for([
  [200, 'isTooSlow'],
  [20_000, 'isOverloaded'],
] as const)(
  'a job that has computed for 300 ms when its limit of %i ms ends has the detail %s',
  async ([workMs, detail]) => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    onTestFinished(() => void vi.useRealTimers())
    const worker = new Worker(
      () => join(import.meta.dirname, 'busy-child.mjs'),
      () => vi.advanceTimersByTime(workMs),
    )
    const failure = worker.run({ original: Buffer.of(1), output: 'header', limits: { workMs } as Limits })
    await expect(failure).rejects.toMatchObject({ code: 'IMAGE_FAILED', details: { [detail]: true } })
  },
)

test.for([
  ['a variant that decodes for another one', { version: '1', upcoming: [wide] }, 'image/jpeg'],
  ['a variant that is alone', { version: '1' }, 'IMAGE_FAILED'],
  ['an upload', { upcoming: [wide] }, 'IMAGE_FAILED'],
] as const)(
  'only the time limit of a shared decode allows a second attempt: %s',
  async ([, photo, wanted]) => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    const worker = new Worker(
      () => join(import.meta.dirname, 'unshared-child.mjs'),
      () => undefined,
    )
    onTestFinished(() => {
      worker.stop()
      vi.useRealTimers()
    })
    const limits = { workMs: 20_000, idleMs: 20_000 } as Limits
    const running = worker.run({
      original: Buffer.of(1),
      output: 'header',
      limits,
      photo: { id: 'a', ...photo },
    })
    vi.advanceTimersByTime(limits.workMs)
    expect(await running.then(({ type }) => type, codeOf)).toBe(wanted)
  },
)

test('a job whose ffmpeg lacks memory in a used process is repeated in a new one', async () => {
  const worker = new Worker(
    () => join(import.meta.dirname, 'growing-child.mjs'),
    () => undefined,
  )
  onTestFinished(() => worker.stop())
  const limits = { workMs: 60_000, idleMs: 60_000, memoryBytesMax: 100 } as Limits
  const run = (bytes: number) => worker.run({ original: Buffer.alloc(bytes), output: 'header', limits })
  expect([await run(1), await run(1)]).toEqual([{ type: 'video/mp4' }, { type: 'video/mp4' }])
  await expect(run(2)).rejects.toThrow('more than 100 bytes of memory')
})
