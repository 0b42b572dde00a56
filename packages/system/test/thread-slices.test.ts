import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { ThreadSlices } from '../src/thread-slices.js'

test('scans take turns, and the event loop handles other work between any two slices', async () => {
  let order = ''
  const scan = async (name: string) => {
    const slices = new ThreadSlices()
    for (let slice = 0; slice < 2; slice++) await slices.next().then(() => (order += name))
  }
  const serve = async () => {
    for (let turn = 0; turn < 6; turn++) await setImmediate().then(() => (order += '.'))
  }
  await Promise.all([serve(), scan('a'), scan('b'), scan('c')])
  expect(order).toBe('.a.b.c.a.b.c')
})
