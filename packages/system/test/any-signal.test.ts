import { setImmediate } from 'node:timers/promises'
import { types } from 'node:util'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, test } from 'vitest'
import { anySignal } from '../src/any-signal.js'

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc') as () => void

test('a source forgets the signals that were collected, and still aborts the others', async () => {
  const source = new AbortController()
  const kept = anySignal([source.signal])
  const entries = () =>
    Object.getOwnPropertySymbols(source.signal)
      .map((key): unknown => Reflect.get(source.signal, key))
      .filter(types.isSet)
      .reduce((sum, { size }) => sum + size, 0)
  for (let count = 0; count < 1_000; count++) anySignal([kept])
  await expect
    .poll(() => {
      collectGarbage()
      anySignal([kept])
      return entries()
    })
    .toBeLessThan(100)
  source.abort()
  expect(kept.aborted).toBe(true)
})

test('a deadline survives a garbage collection', async () => {
  const signal = anySignal([new AbortController().signal, AbortSignal.timeout(200)])
  // The target of a weak reference lives at least until the end of the task that created it.
  await setImmediate()
  collectGarbage()
  await expect.poll(() => signal.aborted).toBe(true)
  expect(signal.reason).toMatchObject({ name: 'TimeoutError' })
})
