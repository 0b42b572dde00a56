// @module-tag linux
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Limits } from '../../src/limits.js'
import { Worker } from '../../src/pool/worker.js'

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
