// A store that no coordinator tells the time deletes by its monotonic clock after a jump.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { MachineClock } from '@backpack/test-cluster/machine-clock'
import { until } from '@backpack/test-cluster/until'
import { expect, onTestFinished, test, vi } from 'vitest'
import { openWritable } from '../../../src/cli/open-store.js'
import { versionOfTime } from '../../../src/engine/volume/blob-version.js'
import { filesWith } from '../../helpers/old-bytes.js'
import { openStore } from '../../helpers/open-store.js'

const dayMs = 86_400_000
const all = { garbageRatioMin: 0.000_1 }
const bodyOf = (text: string) => Buffer.alloc(5_000, `${text} `)

test('after a jump ahead, expiry and the trash wait for a day, while other garbage is reclaimed', async () => {
  const machine = new MachineClock()
  await machine.run(async () => {
    const path = temporaryDirectory()
    const store = await openStore({ path, standalone: true, keepDeletedMs: dayMs })
    await store.put('expiring', bodyOf('expiring'), { expiresAtMs: Date.now() + 2 * dayMs })
    for (const name of ['trashed', 'deleted']) {
      await store.put('expired', bodyOf('expired'), { expiresAtMs: 1_000 })
      await store.put(name, bodyOf(name))
      await store.delete(name)
      if (name === 'trashed') await store.compact(all)
    }
    const kept = () =>
      ['expired', 'expiring', 'trashed', 'deleted'].filter(
        (name) => filesWith(path, [`${name} ${name}`]).length > 0,
      )
    machine.aheadMs = 5 * dayMs
    await store.compact(all)
    expect(kept()).toEqual(['expiring', 'trashed', 'deleted'])

    const now = performance.now.bind(performance)
    const monotonic = vi.spyOn(performance, 'now').mockImplementation(() => now() + dayMs)
    onTestFinished(() => monotonic.mockRestore())
    machine.aheadMs += dayMs
    await store.compact(all)
    expect(kept()).toEqual([])
  })
})

test('after a jump ahead, erasure spares what has not expired or may still be restored', async () => {
  const machine = new MachineClock()
  await machine.run(async () => {
    const path = temporaryDirectory()
    const store = await openStore({ path, keepDeletedMs: dayMs, eraseAfterMs: dayMs + 200 })
    await store.put('expiring', bodyOf('expiring'), { expiresAtMs: Date.now() + dayMs })
    await store.put('deleted', bodyOf('deleted'))
    await store.delete('deleted')
    const version = versionOfTime(Date.now() - 2 * dayMs)
    machine.aheadMs = 5 * dayMs
    await store.put('due', bodyOf('due'), { version })
    await store.delete('due', { version: version + 1n })
    await until(() => filesWith(path, ['due due']).length === 0, 'what is due is erased')
    machine.aheadMs = 0
    await store.undelete('deleted')
    for (const name of ['expiring', 'deleted']) expect((await store.get(name))?.data).toEqual(bodyOf(name))
  })
})

test('a compaction while the clock is behind does not shorten the retention', async () => {
  const store = await openStore({ keepDeletedMs: dayMs })
  await store.put('expired', bodyOf('expired'), { expiresAtMs: 1_000 })
  await store.put('deleted', bodyOf('deleted'))
  await store.delete('deleted')
  await new MachineClock(-5 * dayMs).run(() => store.compact(all))
  await store.compact(all)
  await store.undelete('deleted')
  expect((await store.get('deleted'))?.data).toEqual(bodyOf('deleted'))
})

test('a saved time counts for a day of running over all restarts, and not for offline commands', async () => {
  const path = temporaryDirectory()
  let ranMs = 0
  const now = performance.now.bind(performance)
  const monotonic = vi.spyOn(performance, 'now').mockImplementation(() => now() + ranMs)
  onTestFinished(() => monotonic.mockRestore())
  const first = await openStore({ path })
  await first.clock.confirm(Date.now() - 10 * dayMs)
  await first.close()
  // The clock is read first, or a millisecond between the two readings would give -0.
  const daysBehind = ({ clock: { passedMs } }: typeof first) => Math.round((Date.now() - passedMs) / dayMs)

  const offline = await openWritable(path, { quiet: true })
  expect(daysBehind(offline)).toBe(0)
  await offline.close()

  const second = await openStore({ path })
  expect(daysBehind(second)).toBe(10)
  ranMs += 0.75 * dayMs
  await second.close()
  const third = await openStore({ path })
  expect(daysBehind(third)).toBe(9)
  ranMs += 0.25 * dayMs
  expect(daysBehind(third)).toBe(0)
})
