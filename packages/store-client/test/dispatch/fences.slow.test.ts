// Stores reject requests whose fence is out of date, by every way that a request can take.
import { checksumOfBytes, noVersion, Secret } from '@backpack/protocol'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { until } from '@backpack/test-cluster/until'
import { Readable } from 'node:stream'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { StoreFences } from '../../src/dispatch/store-fences.js'
import { StoreRequests } from '../../src/dispatch/store-requests.js'
import type { HttpNodeClient } from '../../src/http-node-client.js'
import type { PutNodeOptions, StoreNode as Node } from '../../src/node-client.js'
import { openClient } from '../open-client.js'

const secretText = 'the secret of this cluster'
const [first, second, third] = ['0196f0a1b2c30001', '0196f0a1b2c40001', '0196f0a1b2c50001']
const name = '-/b/photos/cat'
const path = `/${name}`
const meow = Buffer.from('meow')
const checksum = await checksumOfBytes(meow)
const inTime = () => ({ deadlineMs: performance.now() + 60_000 })

function put(client: HttpNodeClient, node: Node, options: Partial<PutNodeOptions>, target = path) {
  const body = options.isArriving === true ? () => Readable.from([meow]) : meow
  const plain = { sizeBytes: meow.length, contentType: 'image/jpeg', version: first, checksum }
  return client.put(node, target, body, { ...plain, ...options })
}

describe.each([
  { way: 'the fast path', daemon: {} },
  { way: 'node:http', daemon: { fastLane: false } },
  { way: 'signed requests', daemon: { clusterSecret: secretText } },
])('through $way', ({ daemon }) => {
  async function setUp() {
    const store = await StoreNode.start({ daemon })
    const held: (() => void)[] = []
    const link = { holds: false, held }
    const proxy = await TcpProxy.start(
      () => store.port,
      (client, server) => {
        client.on('data', (chunk) =>
          link.holds ? held.push(() => server.write(chunk)) : server.write(chunk),
        )
        server.pipe(client)
      },
    )
    const node = { id: '1', url: proxy.url, storeUuid: store.store.uuid }
    const clusterSecret = daemon.clusterSecret === undefined ? undefined : new Secret(secretText)
    async function clientWith(model: number | undefined | (() => number), onNewerModel = (_: number) => {}) {
      const client = openClient({
        clusterSecret,
        fences: new StoreFences({ model: typeof model === 'function' ? model : () => model, onNewerModel }),
      })
      await client.getJson(node, '/-/stats')
      return client
    }
    return { store, node, link, clientWith }
  }

  test('writes that are held past their deadline are rejected: alone, batched, streamed, deletes and restores', async () => {
    const { store, node, link, clientWith } = await setUp()
    const client = await clientWith(undefined)
    await put(client, node, { fence: inTime() })
    await put(client, node, { fence: inTime(), isArriving: true, version: second })
    expect(await store.read(name)).toEqual(meow)
    link.holds = true
    const fence = { deadlineMs: performance.now() + 300 }
    const names = ['a', 'b', 'c', 'd']
    const writes = Promise.allSettled([
      ...names.map((each) => put(client, node, { fence }, `/${each}`)),
      put(client, node, { fence, isArriving: true }, '/streamed'),
      client.delete(node, path, third, undefined, fence),
      client.undelete(node, path, { version: first, newVersion: third, fence }),
    ])
    await until(() => performance.now() > fence.deadlineMs + 2, 'the deadline has passed')
    link.holds = false
    for (const send of link.held) send()
    for (const result of await writes) expect(result).toMatchObject({ reason: { code: 'DEADLINE_EXCEEDED' } })
    for (const each of [...names, 'streamed']) expect(await store.read(each)).toBeUndefined()
    expect((await store.store.head(name))?.version).toBe(BigInt(`0x${second}`))
  })

  test.for(['a fence of its name', 'a restart'])(
    'a write from before %s is sent only after a recheck',
    async (event) => {
      const { store, node, clientWith } = await setUp()
      const client = await clientWith(undefined)
      const sinceMs = performance.now()
      if (event === 'a restart') await store.restart()
      await until(
        () => client.fenceName(node, event === 'a restart' ? 'other' : name).then(Boolean),
        'the store responds',
      )
      const rival = new Error('Another shard has a later write')
      const beaten = { ...inTime(), sinceMs, recheck: () => Promise.reject(rival) }
      const writes = [{}, {}, { isArriving: true }].map((way) => put(client, node, { fence: beaten, ...way }))
      const plain = put(client, node, { fence: inTime() }, '/in-the-same-batch')
      for (const result of await Promise.allSettled(writes))
        expect(result).toEqual({ status: 'rejected', reason: rival })
      expect([await store.read(name), (await plain).outcome]).toEqual([undefined, 'stored'])

      const recheck = vi.fn(() => Promise.resolve())
      expect(await put(client, node, { fence: { ...inTime(), sinceMs, recheck } })).toMatchObject({
        outcome: 'stored',
      })
      expect(recheck).toHaveBeenCalledOnce()
    },
  )

  test('a write from before a fence is rechecked although the clock of the store has jumped since', async () => {
    const { node, clientWith } = await setUp()
    const client = await clientWith(undefined)
    const sinceMs = performance.now()
    await client.fenceName(node, name)
    const { now } = Date
    const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + 3_600_000)
    onTestFinished(() => clock.mockRestore())
    await client.getJson(node, '/-/stats')
    const rival = new Error('Another shard has a later write')
    const fence = { ...inTime(), sinceMs, recheck: () => Promise.reject(rival) }
    await expect(put(client, node, { fence })).rejects.toBe(rival)
  })

  test('a write without a lookup of its own, such as a copy from an origin, begins with a recheck', async () => {
    const { store, node, clientWith } = await setUp()
    const rival = new Error('Another shard has a later write')
    const fence = { ...inTime(), recheck: () => Promise.reject(rival) }
    await expect(put(await clientWith(undefined), node, { fence })).rejects.toBe(rival)
    expect(await store.read(name)).toBeUndefined()
  })

  test('a write succeeds after the store has restarted, and after its clock has jumped', async () => {
    const { store, node, clientWith } = await setUp()
    const client = await clientWith(undefined)
    await store.restart()
    await until(() => client.head(node, path).then(() => true), 'the store responds')
    expect(await put(client, node, { fence: inTime() })).toMatchObject({ outcome: 'stored' })
    const { now } = Date
    const clock = vi.spyOn(Date, 'now')
    onTestFinished(() => clock.mockRestore())
    for (const stepMs of [3_600_000, -3_600_000]) {
      clock.mockImplementation(() => now() + stepMs)
      expect(await put(client, node, { fence: inTime() }, `/${stepMs}`)).toMatchObject({ outcome: 'stored' })
    }
  })

  test('requests about buckets with an older model are rejected, and others are not', async () => {
    const { node, clientWith } = await setUp()
    const reported = new Set<number>()
    const stale = await clientWith(7, (model) => reported.add(model))
    await put(stale, node, { fence: inTime() })
    const current = await clientWith(8)
    await current.lookUp(node, name)
    const results = await Promise.allSettled([
      ...[1, 2, 3].map(() => stale.lookUp(node, name)),
      ...[1, 2, 3].map((each) => put(stale, node, { fence: inTime() }, `${path}${each}`)),
      stale.head(node, path),
      stale.get(node, path),
      stale.getStream(node, '/-/names?prefix=a'),
      stale.delete(node, path, second, undefined, inTime()),
      put(current, node, { fence: { model: 7 } }),
    ])
    for (const result of results)
      expect(result).toMatchObject({ reason: { code: 'MODEL_OUTDATED', details: { model: 8 } } })
    expect([...reported]).toEqual([8])
    expect(await put(stale, node, { fence: inTime() }, '/plain')).toMatchObject({ outcome: 'stored' })
    expect(await current.head(node, path)).toMatchObject({ outcome: 'found' })
  })

  test('an implausible model is not learned', async () => {
    const { store, node, clientWith } = await setUp()
    for (const model of [10 ** 15 - 1, 10 ** 14, 7])
      await put(await clientWith(model), node, { fence: inTime() }, `${path}${model}`)
    expect(store.store.fences.report().model).toBe(7)
  })

  test('a read does not raise the model', async () => {
    const { store, node, clientWith } = await setUp()
    let model = 0
    const client = await clientWith(() => model)
    model = 9
    await client.head(node, path)
    expect(store.store.fences.report().model).toBe(0)
  })

  test('a conditional write is rejected by a newer version, but not by an older one or its own', async () => {
    const { node, clientWith } = await setUp()
    const client = await clientWith(1)
    const write = (version: string, expected: string) => put(client, node, { version, fence: { expected } })
    expect(await write(first, noVersion)).toMatchObject({ outcome: 'stored', created: true })
    expect(await write(first, noVersion)).toMatchObject({ outcome: 'stored', created: false })
    const older = { outcome: 'older', version: first }
    expect(await write(second, noVersion)).toEqual(older)
    expect(await client.delete(node, path, second, undefined, { expected: noVersion })).toEqual(older)
    expect(await write(third, second)).toMatchObject({ outcome: 'stored', created: true })
  })

  test('conditional writes that share a batch each keep their own condition', async () => {
    const { node, clientWith } = await setUp()
    const client = await clientWith(1)
    const paths = Array.from({ length: 10 }, (_, at) => `${path}${at}`)
    for (const each of paths) await put(client, node, { version: second }, each)
    const requests = vi.spyOn(StoreRequests.prototype, 'requestWhole')
    onTestFinished(() => requests.mockRestore())
    const writes = paths.map((each, at) =>
      put(client, node, { version: third, fence: { expected: at % 2 === 0 ? first : second } }, each),
    )
    expect((await Promise.all(writes)).map(({ outcome }) => outcome)).toEqual(
      paths.map((_, at) => (at % 2 === 0 ? 'older' : 'stored')),
    )
    expect(requests.mock.calls.map(([, { method }]) => method)).toEqual(['PUT', 'POST'])
  })
})
