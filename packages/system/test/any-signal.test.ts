import { setImmediate } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, test } from 'vitest'
import { anySignal } from '../src/any-signal.js'

test('a deadline survives a garbage collection', async () => {
  setFlagsFromString('--expose-gc')
  const collectGarbage = runInNewContext('gc') as () => void
  const signal = anySignal([new AbortController().signal, AbortSignal.timeout(200)])
  // The target of a weak reference lives at least until the end of the task that created it.
  await setImmediate()
  collectGarbage()
  await expect.poll(() => signal.aborted).toBe(true)
  expect(signal.reason).toMatchObject({ name: 'TimeoutError' })
})
