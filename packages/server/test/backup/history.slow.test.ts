// What a backup, a restore and a takeover make of the bounds of history.
import { Store } from '@backpack/store'
import { runHosted } from '@backpack/test-cluster/command-host'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Machine } from './machine.js'

async function withBounds<Result>(path: string, work: (bounds: Store['historyBounds']) => Result) {
  await using store = await Store.open({ path })
  return await work(store.historyBounds)
}

test('a backup takes the disk with the longest history, and a restore or takeover keeps what that has alone', async () => {
  const machine = new Machine()
  const [first, second] = machine.disks
  await machine.put({ a: 'a cat' }, { disks: machine.disks })
  const aloneMs = Date.now()
  await withBounds(second, (bounds) => bounds.noteMissed(['1'], 1_000, aloneMs))
  await withBounds(first, (bounds) => bounds.noteDropped(aloneMs + 86_400_000))

  const beforeMs = Date.now()
  expect((await machine.backUp()).stores).toEqual([second])
  const betweenMs = Date.now()
  const restored = await withBounds(join(await machine.restore(), 'store-1'), (bounds) => bounds.report())
  expect(restored).toMatchObject({ keptSinceMs: aloneMs, missed: {}, restored: [{}] })
  const { fromMs, untilMs } = restored.restored[0]!
  expect([beforeMs <= fromMs, fromMs <= betweenMs, betweenMs <= untilMs]).toEqual([true, true, true])

  expect((await runHosted('backpack', ['takeover', second])).code).toBe(0)
  expect(await withBounds(second, (bounds) => bounds.report())).toEqual({
    keptSinceMs: aloneMs,
    missed: {},
    restored: [],
  })
})
