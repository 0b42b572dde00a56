import { crc32, type LeaseGrant, leaseGroupCount } from '@backpack/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { LeaseGrants, type LeaseGrantsContext } from '../../../src/replication/lease-grants.js'
import { runDaemon, silentLog } from '../../helpers/daemon.js'

async function grant(url: string, after?: number): Promise<LeaseGrant> {
  const query = after === undefined ? '' : `?after=${after}`
  return (await (await fetch(`${url}-/lease${query}`, { method: 'POST' })).json()) as LeaseGrant
}

/** The end of the scan for the sums invalidates earlier cursors. */
function grantWithSums(url: string): Promise<LeaseGrant> {
  return vi.waitFor(async () => {
    const granted = await grant(url)
    expect(granted.sums).toHaveLength(leaseGroupCount)
    return granted
  }, 10_000)
}

test('a lease lists the writes and deletes in buckets since the previous one', async () => {
  const { url, store } = await runDaemon()
  const first = await grantWithSums(url)
  expect(first.changed).toBeUndefined()
  await store.put('-/b/photos/a', Buffer.from('small'))
  await store.put('plain', Buffer.from('small'))
  await store.put('-/b/photos/b', Buffer.alloc(2 ** 21))
  await store.delete('-/b/photos/a')
  const second = await grant(url, first.cursor)
  expect(second.changed).toEqual(['a', 'b', 'a'].map((key) => crc32(Buffer.from(`-/b/photos/${key}`))))
  expect((await grant(url, second.cursor)).changed).toEqual([])
  await expect.poll(async () => (await fetch(`${url}-/lease`)).json()).toEqual({ remainingMs: 0 })
})

test('a lease lists nothing for the cursor of another run, or after too many changes', async () => {
  const [{ url, store }, other] = [await runDaemon(), await runDaemon()]
  const { cursor } = await grantWithSums(url)
  expect((await grant(other.url, cursor)).changed).toBeUndefined()
  await Promise.all(Array.from({ length: 8_193 }, (_, at) => store.put(`-/b/photos/${at}`, Buffer.from('x'))))
  expect((await grant(url, cursor)).changed).toBeUndefined()
  expect((await grant(url, cursor + 1)).changed).toHaveLength(8_192)
})

const versionAt = (ms: number) => BigInt(ms) << 16n

test('stores have the same sums if and only if they have the same versions', async () => {
  const [one, other] = [await runDaemon(), await runDaemon()]
  const nowMs = Date.now()
  const write = async ({ store }: typeof one, key: string, step: number, isDelete = false) => {
    const [name, options] = [`-/b/photos/${key}`, { version: versionAt(nowMs + step) }]
    await (isDelete ? store.delete(name, options) : store.put(name, Buffer.from(key), options))
  }
  const differences = async () => {
    const [{ sums = [] }, { sums: others = [] }] = [
      await grantWithSums(one.url),
      await grantWithSums(other.url),
    ]
    return sums.filter((sum, group) => sum !== others[group]).length
  }
  const keys = Array.from({ length: 300 }, (_, at) => String(at))
  await Promise.all(keys.map((key) => write(one, key, 0)))
  // These writes race with the scan of one store. The other one gets only their results, before its scan.
  const writing = keys.map((key, at) => write(one, key, 1).then(() => write(one, key, 2, at % 3 === 0)))
  one.store.leases.grant(undefined)
  await Promise.all([...writing, ...keys.map((key, at) => write(other, key, 2, at % 3 === 0))])
  await one.store.put('plain', Buffer.from('in no bucket'))
  await one.store.delete('-/b/photos/long-ago', { version: versionAt(nowMs - 3 * 86_400_000) })
  expect(await differences()).toBe(0)
  for (const [key, isDelete] of [
    ['1', false],
    ['2', true],
    ['3', false],
    ['new', false],
    ['unknown', true],
  ] as const) {
    const { cursor } = await grant(one.url)
    await write(one, key, 3, isDelete)
    expect(await differences()).toBe(1)
    await write(other, key, 3, isDelete)
    expect(await differences()).toBe(0)
    const { changed: [checksum = 0] = [], sums } = await grant(one.url, cursor)
    expect(sums).toEqual([(await grant(other.url)).sums?.[checksum % leaseGroupCount]])
  }
})

test('the sums follow the date without a scan, and equal those that a scan finds', async () => {
  const [{ url, store }, other] = [await runDaemon(), await runDaemon()]
  const [startMs, dayMs] = [Date.now(), 86_400_000]
  const write = (from: number) =>
    Promise.all(
      [store, other.store].map(async (each) => {
        const [name, version] = [`-/b/photos/${from}/`, versionAt(startMs)]
        await each.delete(`${name}deleted`, { version })
        for (const days of [1, 2, 5, 100])
          await each.put(name + days, Buffer.from('x'), { version, expiresAtMs: startMs + days * dayMs })
        await each.put(`${name}2`, Buffer.from('for good'), { version: version + 1n })
      }),
    )
  await write(1)
  await grantWithSums(url)
  await write(2)
  const before = store.leases.grant(undefined)
  for (const { clock } of [store, other.store])
    vi.spyOn(clock, 'passedMs', 'get').mockReturnValue(startMs + 4 * dayMs)
  const { changed, sums } = store.leases.grant(before.cursor)
  expect(changed).toBeUndefined()
  expect(sums?.filter((sum) => sum !== 0)).toHaveLength(6)
  expect(sums).toEqual((await grantWithSums(other.url)).sums)
  expect(store.leases.totalSum()).toBe(other.store.leases.totalSum())
})

test('a long scan is followed by a longer rest', async () => {
  let nowMs = 0
  const spy = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => spy.mockRestore())
  let scans = 0
  const all = () => {
    scans++
    nowMs += 100_000
    throw new Error('The scan was abandoned')
  }
  const context = { keyMap: {}, volumes: { all, damaged: {} }, clock: { passedMs: 0 }, log: silentLog }
  const leases = new LeaseGrants(context as unknown as LeaseGrantsContext)
  const scansAfter = async (waitMs: number) => {
    nowMs += waitMs
    leases.grant(undefined)
    await new Promise(setImmediate)
    return scans
  }
  expect([await scansAfter(0), await scansAfter(1_900_000), await scansAfter(100_000)]).toEqual([1, 1, 2])
})
