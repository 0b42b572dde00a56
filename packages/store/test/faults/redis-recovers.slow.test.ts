// Redis is emptied, restarted older, killed, frozen: how the store responds during that and afterwards.
// @module-tag redis
import { expect, onTestFinished, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom, type SeededRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { type Store, StoreError, type StoreOptions } from '../../src/index.js'
import { ExpectedBlobs, observe } from '../helpers/expected-blobs.js'
import { openStore } from '../helpers/open-store.js'
import { patientRedis, startRedis } from '../helpers/redis-server.js'
import { skippableTime } from '../helpers/test-time.js'
import {
  expectListing,
  type Listing,
  put,
  remove,
  whenReachable,
} from '../engine/key-map/expected-listing.js'
import { SyncGate } from '../engine/key-map/sync-gate.js'

async function begin(more: Partial<StoreOptions> = {}) {
  const redis = await startRedis()
  const path = temporaryDirectory()
  const open = () =>
    openStore({
      path,
      keyMap: { kind: 'redis', redis: { port: redis.port, ...patientRedis } },
      ...more,
    })
  return { redis, path, open, store: await open(), listing: new Map() as Listing }
}

async function forEach(from: number, to: number, work: (at: number) => Promise<void>): Promise<void> {
  await Promise.all(Array.from({ length: to - from }, (_, at) => work(from + at)))
}

/** 120 blobs, some overwritten, some deleted. */
async function fill(store: Store, listing: Listing): Promise<void> {
  await forEach(0, 120, (at) => put(store, listing, `n${at}`, `text ${at}`))
  await forEach(0, 40, (at) => put(store, listing, `n${at}`, `newer ${at}`))
  await forEach(20, 60, (at) => remove(store, listing, `n${at}`))
}

/** What happened since the snapshot that Redis is restored from. */
async function change(store: Store, listing: Listing): Promise<void> {
  await forEach(50, 80, (at) => put(store, listing, `n${at}`, `changed ${at}`))
  await forEach(80, 110, (at) => remove(store, listing, `n${at}`))
  await forEach(300, 330, (at) => put(store, listing, `n${at}`, `new ${at}`))
}

/** Only a correct result or KEY_MAP_AWAY, however early the request. */
async function expectNoLie(store: Store, listing: Listing): Promise<void> {
  await Promise.all(
    [...listing].map(async ([name, text]) => {
      const result = await store.openBlob(name).catch((error: unknown) => error)
      if (result instanceof StoreError) {
        expect(result.code).toBe('KEY_MAP_AWAY')
        return
      }
      expect(result, name).toMatchObject({ deleted: text === undefined })
    }),
  )
}

test('a Redis emptied under an open store is noticed by the first lookup and refilled', async () => {
  const { redis, store, listing } = await begin()
  await fill(store, listing)
  await redis.client.flushall()
  await expect(store.openBlob('n100')).rejects.toMatchObject({ code: 'KEY_MAP_AWAY' })
  expect(store.ready()).toBe(false)
  await expectNoLie(store, listing)
  await expectListing(store, listing)
  expect(store.ready()).toBe(true)
  await redis.client.flushall()
  await expect(store.put('n100', Buffer.from('x'))).rejects.toMatchObject({ code: 'KEY_MAP_AWAY' })
  await whenReachable(() => put(store, listing, 'n100', 'put after it was emptied'))
  await expectListing(store, listing)
})

test('a Redis restarted from an old snapshot under an open store hides nothing and resurrects nothing', async () => {
  const { redis, store, listing } = await begin()
  await fill(store, listing)
  const snapshot = redis.snapshot()
  await change(store, listing)
  const restarted = redis.restartFrom(snapshot)
  for (let attempt = 0; attempt < 5; attempt++) await expectNoLie(store, listing)
  await restarted
  await expectNoLie(store, listing)
  await expectListing(store, listing)
})

test('a Redis restarted from an old snapshot while the store was closed is replayed before it opens', async () => {
  const { redis, store, listing, open } = await begin({ volumeBytesMax: 4096 })
  await fill(store, listing)
  const snapshot = redis.snapshot()
  await change(store, listing)
  await store.close()
  await redis.restartFrom(snapshot)
  const opened = await open()
  await expectListing(opened, listing)
  expect(await opened.openBlob('never')).toBeUndefined()
})

test('an old snapshot that looks current on the connection, restored without a restart, is detected', async () => {
  const { redis, store, listing } = await begin()
  await put(store, listing, 'a', 'one')
  const marker = (await redis.client.keys('*backpack:*')).find((key) => !key.endsWith(':token')) ?? ''
  const [oldValue, oldMarker] = [await redis.client.getBuffer('a'), await redis.client.dumpBuffer(marker)]
  await put(store, listing, 'a', 'two')
  const token = `${marker}:token`
  const tokenNow = await redis.client.get(token)
  await redis.client.set('a', oldValue as Buffer)
  await redis.client.restore(marker, 0, oldMarker, 'REPLACE')
  await redis.client.set(token, 'another process')
  await expectNoLie(store, listing)
  await expectListing(store, listing)
  expect(await redis.client.get(token)).not.toBe(tokenNow)
})

test('a put whose publication Redis never got is rejected, and found once Redis is back', async () => {
  const gate = new SyncGate()
  const { redis, store, listing } = await begin({ files: gate.files })
  await fill(store, listing)
  gate.beforeSync = async () => {
    gate.beforeSync = undefined
    await redis.kill()
  }
  await expect(store.put('n5', Buffer.from('on disk'))).rejects.toMatchObject({ code: 'KEY_MAP_AWAY' })
  await expect(store.openBlob('n5')).rejects.toMatchObject({ code: 'KEY_MAP_AWAY' })
  await redis.restartFrom(undefined)
  listing.set('n5', 'on disk')
  await expectListing(store, listing)
})

test('a Redis emptied between the lookup and the publication of a put is not treated as complete', async () => {
  const gate = new SyncGate()
  const { redis, store, listing } = await begin({ files: gate.files })
  await fill(store, listing)
  gate.beforeSync = async () => {
    gate.beforeSync = undefined
    await redis.client.flushall()
  }
  await expect(store.put('n5', Buffer.from('on disk'))).rejects.toMatchObject({ code: 'KEY_MAP_AWAY' })
  listing.set('n5', 'on disk')
  await expectNoLie(store, listing)
  await expectListing(store, listing)
})

test('a needle that is committed while Redis is being filled is not left out', async () => {
  const gate = new SyncGate()
  const { redis, store, listing } = await begin({ files: gate.files })
  await Promise.all(Array.from({ length: 4_000 }, (_, at) => put(store, listing, `n${at}`, `text ${at}`)))
  const monitor = await redis.client.monitor()
  onTestFinished(() => monitor.disconnect())
  const frozen = new Promise<void>((resolve) => {
    monitor.on('monitor', (_time: string, [command, , value]: string[]) => {
      if (command?.toLowerCase() !== 'set' || value?.startsWith('1:') !== true) return
      monitor.removeAllListeners('monitor')
      redis.freeze()
      resolve()
    })
  })
  gate.beforeSync = async () => {
    gate.beforeSync = undefined
    await redis.client.flushall()
    await expect(store.openBlob('n1')).rejects.toMatchObject({ code: 'KEY_MAP_AWAY' })
    await frozen
  }
  await expect(store.put('n7', Buffer.from('meanwhile'))).rejects.toMatchObject({ code: 'KEY_MAP_AWAY' })
  redis.thaw()
  expect((await whenReachable(() => store.get('n7')))?.data.toString()).toBe('meanwhile')
  expect((await whenReachable(() => store.get('n3999')))?.data.toString()).toBe('text 3999')
})

test('a publication that a frozen Redis applies too late does no harm', async () => {
  const skip = skippableTime('timers')
  const gate = new SyncGate()
  const { redis, store, listing, open } = await begin({ files: gate.files })
  await fill(store, listing)
  let isFrozen = false
  gate.beforeSync = () => {
    gate.beforeSync = undefined
    redis.freeze()
    isFrozen = true
    return Promise.resolve()
  }
  let hasExpired = false
  const late = store.put('late', Buffer.from('late'))
  void late.catch(() => undefined).finally(() => (hasExpired = true))
  await until(async () => {
    if (isFrozen && !hasExpired) await skip(patientRedis.commandTimeoutMs)
    return hasExpired
  }, 'the publication has timed out')
  await expect(late).rejects.toMatchObject({ code: 'KEY_MAP_AWAY' })
  expect(store.ready()).toBe(false)
  await expect(store.openBlob('n1')).rejects.toMatchObject({ code: 'KEY_MAP_AWAY' })
  redis.thaw()
  listing.set('late', 'late')
  await expectListing(store, listing)
  await put(store, listing, 'late', 'later')
  await store.close()
  await expectListing(await open(), listing)
})

test('puts and deletes while Redis is killed and comes back empty, old or unchanged lose nothing acknowledged', async () => {
  const rounds = faultCount('Redis killed while blobs are put and deleted', { short: 3, full: 100 })
  const random = printedRandom('Redis killed')
  const { redis, store, path } = await begin({ volumeBytesMax: 64 * 1024, durability: 'os' })
  const expected = new ExpectedBlobs()
  let snapshot: string | undefined
  for (let round = 0; round < rounds; round++) {
    const load = new Load(store, expected, random)
    await until(() => load.acknowledged > 60, 'blobs are acknowledged')
    const present = round % 3 === 0 ? redis.snapshot() : undefined
    await redis.restartFrom([present, snapshot, undefined][round % 3])
    const before = load.acknowledged
    await until(() => load.acknowledged > before + 60, 'blobs are acknowledged after the restart')
    await load.stop()
    snapshot = present ?? snapshot
    await expectAll(store, expected)
  }
  await store.close()
  await expectAll(await openStore({ path }), expected)
})

async function expectAll(store: Store, expected: ExpectedBlobs): Promise<void> {
  const names = expected.names()
  const observed = await whenReachable(() => observe(store, names))
  const problems = names.flatMap((name) => {
    const seen = observed.get(name)
    return seen === undefined ? [] : (expected.problemWith(name, seen) ?? [])
  })
  expect(problems).toEqual([])
}

/** Eight clients that put and delete names of a small set; errors while Redis is unreachable are expected. */
class Load {
  acknowledged = 0
  #stopped = false
  readonly #clients: Promise<void>[]

  constructor(store: Store, expected: ExpectedBlobs, random: SeededRandom) {
    this.#clients = Array.from({ length: 8 }, async () => {
      while (!this.#stopped) await this.#operate(store, expected, random)
    })
  }

  async #operate(store: Store, expected: ExpectedBlobs, random: SeededRandom): Promise<void> {
    const name = `n${random.between(0, 150)}`
    const data = random.chance(0.2) ? undefined : random.bytes(random.between(1, 300))
    const attempt = expected.begin(name, data)
    try {
      const { version } = data === undefined ? await store.delete(name) : await store.put(name, data)
      if (version === undefined) expected.drop(name, attempt)
      else expected.acknowledge(name, attempt, version)
      this.acknowledged++
    } catch (error) {
      if (!(error instanceof StoreError) || error.code !== 'KEY_MAP_AWAY') throw error
      await new Promise((resolve) => setTimeout(resolve, 2))
    }
  }

  async stop(): Promise<void> {
    this.#stopped = true
    await Promise.all(this.#clients)
  }
}
