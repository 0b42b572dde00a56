// Repair of one shard, with real stores. Copy behaviour is tested elsewhere: these are plain copies.
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import type { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { open } from 'node:fs/promises'
import { createServer, type RequestListener } from 'node:http'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import type { ServerNode } from '@backpack/cluster-model'
import type { NodeClient } from '@backpack/store-client'
import { ClusterError } from '@backpack/protocol'
import { type SyncOptions, syncReplicas } from '../../src/repair/sync-replicas.js'
import { contentsOf, hourMs, hoursAgo, openClient, plainCopies, startNodes } from './store-nodes.js'

const oddNames = [
  'a b',
  'q?w=1&h=2',
  '50%',
  '%2F',
  '../up',
  '//x',
  '1:2:3',
  '\u{1f408}.png',
  'n'.repeat(1024),
]

async function putOn(
  nodes: readonly StoreNode[],
  name: string,
  text: string,
  version: bigint,
): Promise<void> {
  for (const node of nodes)
    await node.store.put(name, Buffer.from(text), { version, contentType: 'image/png' })
}

function setUp(nodes: readonly ServerNode[]) {
  const client = openClient()
  const copies = plainCopies(nodes, client)
  const repair = (options: Partial<SyncOptions> = {}) =>
    syncReplicas({
      shard: { id: '1', nodes },
      nodes: client,
      beforeMs: Date.now() + 1,
      copyTask: copies.copyTask,
      signal: new AbortController().signal,
      ...options,
    })
  return { ...copies, repair }
}

async function expectEqual(nodes: readonly StoreNode[]): Promise<void> {
  const [first, ...others] = await Promise.all(nodes.map((node) => contentsOf(node.store)))
  for (const other of others) expect(other).toEqual(first)
}

/** A node that responds through `listener`. */
function emptyDigest(target: string): string {
  const none = { count: 0, sum: '0'.repeat(16) }
  return target.includes('total=1') ? `${JSON.stringify({ buckets: 1, live: none, tombstones: none })}\n` : ''
}

async function falseNode(id: string, listener: RequestListener): Promise<ServerNode> {
  const port = await listenOnFreePort(createServer(listener))
  return { id, host: '127.0.0.1', port, url: `http://127.0.0.1:${port}` }
}

test('equal nodes: nothing is listed, nothing is copied', async () => {
  const nodes = await startNodes(3)
  for (let number = 0; number < 50; number++) await putOn(nodes, `n${number}`, 'x', hoursAgo(number))
  const { tasks, repair } = setUp(nodes)
  const report = await repair()
  expect(report).toMatchObject({
    shard: '1',
    differing: 0,
    copied: 0,
    failed: 0,
    unreachable: [],
    complete: true,
  })
  expect(report.compared).toBeGreaterThan(40)
  expect(tasks).toEqual([])
})

test('a wiped node gets everything back, byte for byte and with the same ETags', async () => {
  const nodes = await startNodes(3)
  const [, second] = nodes as [StoreNode, StoreNode, StoreNode]
  for (const [at, name] of oddNames.entries()) await putOn(nodes, name, `photo ${name}`, hoursAgo(at))
  await putOn(nodes, 'large', 'l'.repeat(3_000_000), hoursAgo(1))
  const version = hoursAgo(0.5)
  for (const node of nodes) await node.store.delete('50%', { version })
  await second.restartEmpty()
  const { repair } = setUp(nodes)
  expect(await repair()).toMatchObject({ copied: 9, deleted: 1, failed: 0, complete: true })
  await expectEqual(nodes)
  expect((await contentsOf(second.store)).size).toBe(10)
  expect(await repair()).toMatchObject({ differing: 0, copied: 0 })
})

test('each node gets what it lost from the others', async () => {
  const nodes = await startNodes(3)
  for (let number = 0; number < 30; number++) {
    await putOn(
      nodes.filter((_, at) => at !== number % 3),
      `n${number}`,
      `photo ${number}`,
      hoursAgo(number / 10),
    )
  }
  const { repair, names } = setUp(nodes)
  expect(await repair()).toMatchObject({ copied: 30, failed: 0, complete: true })
  expect(new Set(names()).size).toBe(30)
  await expectEqual(nodes)
})

test('overwrites and deletes are propagated, whichever node has them', async () => {
  const nodes = await startNodes(2)
  const [one, two] = nodes as [StoreNode, StoreNode]
  await putOn(nodes, 'a', 'old', hoursAgo(9))
  await putOn([one], 'a', 'new', hoursAgo(1))
  await putOn(nodes, 'b', 'old', hoursAgo(9))
  await putOn([two], 'b', 'new', hoursAgo(2))
  await putOn(nodes, 'c', 'old', hoursAgo(9))
  await two.store.delete('c', { version: hoursAgo(3) })
  await putOn([one], 'd', 'came back', hoursAgo(1))
  await two.store.delete('d', { version: hoursAgo(3) })
  const { repair } = setUp(nodes)
  expect(await repair()).toMatchObject({ copied: 3, deleted: 1, failed: 0, complete: true })
  await expectEqual(nodes)
  for (const { store } of nodes) {
    expect((await store.get('a'))?.data.toString()).toBe('new')
    expect((await store.get('b'))?.data.toString()).toBe('new')
    expect(await store.get('c')).toBeUndefined()
    expect((await store.get('d'))?.data.toString()).toBe('came back')
  }
})

test('writes newer than the given time are left to the queue', async () => {
  const nodes = await startNodes(2)
  await putOn(nodes.slice(0, 1), 'young', 'x', hoursAgo(1))
  await putOn(nodes.slice(0, 1), 'old', 'x', hoursAgo(3))
  const { repair, names } = setUp(nodes)
  await repair({ beforeMs: Date.now() - 2 * 3_600_000 })
  expect(names()).toEqual(['old'])
})

test('photos from a clock that ran ahead are copied, also to a node that has nothing', async () => {
  const nodes = await startNodes(2)
  const [one] = nodes as [StoreNode]
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 1_000 * 3_600_000 })
  onTestFinished(() => void vi.useRealTimers())
  for (const name of ['a', 'b', 'c']) await one.store.put(name, Buffer.from(name))
  await one.store.delete('c')
  vi.useRealTimers()
  const { repair } = setUp(nodes)
  const settledMs = Date.now() - 3_600_000
  expect(await repair({ beforeMs: settledMs })).toMatchObject({ copied: 2, deleted: 1, complete: true })
  await expectEqual(nodes)
  expect(await repair({ beforeMs: settledMs })).toMatchObject({ differing: 0, copied: 0, deleted: 0 })
})

test('a needle that a read found damaged is repaired', async () => {
  const nodes = await startNodes(2)
  const [one] = nodes as [StoreNode]
  await putOn(nodes, 'a', 'x'.repeat(100), hoursAgo(1))
  const { location } = (await one.store.head('a'))!
  const file = await open(`${one.path}/volumes/00000001.volume`, 'r+')
  await file.write(Buffer.from('y'), 0, 1, location.offsetBytes + location.lengthBytes - 50)
  await file.close()
  await expect(one.store.get('a')).rejects.toMatchObject({ code: 'BLOB_DAMAGED' })
  const { repair } = setUp(nodes)
  expect(await repair()).toMatchObject({ copied: 1, complete: true })
  await expectEqual(nodes)
})

test('damage that the scrub finds is repaired before anybody reads it, and deletions are remembered again', async () => {
  const nodes = await startNodes(2, { scrubDays: 0.000_001 })
  const [one] = nodes as [StoreNode]
  for (const name of ['photo', 'deleted', 'sound']) await putOn(nodes, name, 'x'.repeat(100), hoursAgo(2))
  const version = hoursAgo(1)
  for (const { store } of nodes) await store.delete('deleted', { version })
  const file = await open(`${one.path}/volumes/00000001.volume`, 'r+')
  for (const name of ['photo', 'deleted']) {
    const { info } = (await one.store.openBlob(name))!
    await file.write(Buffer.from('y'), 0, 1, info.location.offsetBytes + 45)
  }
  await file.close()
  const damaged = async () => (await one.store.stats()).damagedBlobs
  await until(async () => (await damaged()).count === 2, 'the scrub finds both')
  const { repair, names } = setUp(nodes)
  expect(await repair()).toMatchObject({ copied: 1, deleted: 1, failed: 0, complete: true })
  expect(names()).toEqual(['deleted', 'photo'])
  await expectEqual(nodes)
  expect(await damaged()).toEqual({ count: 0, names: [] })
  expect(await repair()).toMatchObject({ differing: 0, copied: 0, deleted: 0 })
})

test('large differences are copied in pages', async () => {
  const nodes = await startNodes(2)
  const version = hoursAgo(5)
  for (let number = 0; number < 30; number++) {
    await putOn(nodes.slice(0, 1), `one hour ${number}`, 'x', version)
    await putOn(nodes.slice(0, 1), `many hours ${number}`, 'x', hoursAgo(10 + number))
  }
  await putOn(nodes, 'on both', 'x', version)
  const { repair } = setUp(nodes)
  expect(await repair({ limits: { sliceNamesMax: 5 } })).toMatchObject({ copied: 60, complete: true })
  await expectEqual(nodes)
})

describe('a busy hour of which a node has nothing', () => {
  const names = Array.from({ length: 50 }, (_, number) => `n${number}`)
  const limits = { sliceNamesMax: 20, pageBytesMax: 1_000 }
  const version = hoursAgo(5)
  const crowded = async () => {
    const nodes = await startNodes(3)
    for (const name of names) await putOn(nodes.slice(1), name, 'x', version)
    return { nodes, ...setUp(nodes) }
  }

  test('is copied in the order of the volumes, and a dry run copies nothing', async () => {
    const { nodes, repair, tasks } = await crowded()
    expect(await repair({ limits, dryRun: true })).toMatchObject({ copied: 0, complete: true })
    expect(await repair({ limits })).toMatchObject({ copied: 50, complete: true })
    expect(tasks.map(({ path }) => path)).toEqual(names.map((name) => `/${name}`))
    await expectEqual(nodes)
  })

  test('is compared name by name if the others differ, too', async () => {
    const { nodes, repair } = await crowded()
    await putOn(nodes.slice(1, 2), 'one', 'x', version)
    await putOn(nodes.slice(2), 'other', 'x', version)
    expect(await repair({ limits })).toMatchObject({ copied: 54, complete: true })
    await expectEqual(nodes)
  })

  test('is finished if its listing is interrupted', async () => {
    const { nodes, repair } = await crowded()
    const client = openClient()
    let listings = 0
    const getStream: typeof client.getStream = async (node, path, signal) => {
      const body = await client.getStream(node, path, signal)
      if (!path.startsWith('/-/digest/') || node.id !== '2' || listings++ > 0) return body
      return Readable.from([(await buffer(body)).subarray(0, 3_001)])
    }
    expect(await repair({ limits, nodes: Object.assign(openClient(), { getStream }) })).toMatchObject({
      copied: 50,
      complete: true,
    })
    await expectEqual(nodes)
  })
})

test('a node that is computing a digest for another client is retried', async () => {
  const nodes = await startNodes(2)
  await putOn(nodes.slice(0, 1), 'a', 'x', hoursAgo(1))
  const { repair } = setUp(nodes)
  let refused = 0
  const client = openClient()
  const getStream: NodeClient['getStream'] = (node, target, signal) => {
    if (refused++ > 0) return client.getStream(node, target, signal)
    return Promise.reject(new ClusterError('NODE_AWAY', 'busy', { nodeId: node.id, status: 503 }))
  }
  expect(await repair({ nodes: Object.assign(openClient(), { getStream }) })).toMatchObject({
    copied: 1,
    complete: true,
  })
})

test('an unreachable node is reported; the others are repaired', async () => {
  const nodes = await startNodes(3)
  const [first, second, third] = nodes as [StoreNode, StoreNode, StoreNode]
  await putOn([third], 'a', 'x', hoursAgo(1))
  await first.stop()
  const { repair } = setUp(nodes)
  const report = await repair()
  expect(report).toMatchObject({ copied: 1, failed: 0, complete: false })
  expect(report.unreachable).toMatchObject([{ nodeId: '1' }])
  expect((await contentsOf(second.store)).size).toBe(1)
  await second.stop()
  expect(await repair()).toMatchObject({
    compared: 0,
    complete: false,
    unreachable: [{ nodeId: '1' }, { nodeId: '2' }],
  })
})

test('a shard of one node is complete without a scan', async () => {
  const nodes = await startNodes(1)
  const { repair } = setUp(nodes)
  const client = openClient()
  const getStream = vi.spyOn(client, 'getStream')
  expect(await repair({ nodes: client })).toMatchObject({ compared: 0, complete: true })
  expect(getStream).not.toHaveBeenCalled()
})

test.each([
  { what: 'is no JSON', line: '<html>\n' },
  {
    what: 'names no bucket',
    line: '{"bucket":"1-16","live":{"count":1,"sum":"0000000000000001"},"tombstones":{"count":0,"sum":"0000000000000000"}}\n',
  },
  { what: 'has no end', line: '{"bucket"' },
  { what: 'never ends', line: 'x'.repeat(100_000) },
])('a digest that $what excludes its node', async ({ line }) => {
  const nodes = await startNodes(2)
  await putOn(nodes.slice(0, 1), 'a', 'x', hoursAgo(1))
  const broken = await falseNode('9', (_request, response) => response.end(line))
  const { repair, tasks } = setUp([broken, ...nodes])
  const report = await repair()
  expect(report).toMatchObject({ copied: 1, complete: false, unreachable: [{ nodeId: '9' }] })
  expect(tasks.map(({ from, to }) => [from, to])).toEqual([[['1'], '2']])
})

test.each([
  { what: 'breaks off', end: (line: string) => [line.slice(0, 30)] },
  { what: 'breaks off behind a line', end: (line: string) => [line] },
  { what: 'has nonsense in it', end: (line: string) => [line, '{"name":"b"}\n'] },
])('a listing that $what excludes its node, and its entries are ignored', async ({ what, end }) => {
  const nodes = await startNodes(2)
  await putOn(nodes, 'a', 'x', hoursAgo(1))
  const broken = await falseNode('9', (request, response) => {
    if (request.url?.startsWith('/-/digest?') === true) return void response.end(emptyDigest(request.url))
    const line = JSON.stringify({
      name: 'evil',
      version: 'f'.repeat(16),
      checksum: '00000000',
      tombstone: true,
    })
    for (const piece of end(`${line}\n`)) response.write(piece)
    if (what.startsWith('breaks')) setImmediate(() => response.destroy())
    else response.end()
  })
  const { repair, tasks } = setUp([...nodes, broken])
  expect(await repair()).toMatchObject({ differing: 1, complete: false, unreachable: [{ nodeId: '9' }] })
  expect(tasks).toEqual([])
})

test('each node computes one digest if no version is from the future', async () => {
  const nodes = await startNodes(2)
  await putOn(nodes.slice(0, 1), 'a', 'x', hoursAgo(1))
  const client = openClient()
  const requested: string[] = []
  const getStream: typeof client.getStream = (node, path, signal) => {
    requested.push(path)
    return client.getStream(node, path, signal)
  }
  const { repair } = setUp(nodes)
  expect(await repair({ nodes: Object.assign(openClient(), { getStream }) })).toMatchObject({
    copied: 1,
    complete: true,
  })
  // The store caches the digest behind a total for the next request.
  const digests = requested.filter((path) => path.startsWith('/-/digest?'))
  expect(digests.filter((path) => !path.endsWith('&total=1'))).toHaveLength(2)
})

test('names that take much memory are copied in smaller pages', async () => {
  const nodes = await startNodes(2)
  const names = Array.from({ length: 60 }, (_, at) => `${'long'.repeat(100)}${at}`)
  for (const [at, name] of names.entries()) await putOn(nodes.slice(0, 1), name, 'x', hoursAgo(1 + (at % 3)))
  const { repair } = setUp(nodes)
  const limits = { sliceNamesMax: 80, pageBytesMax: 5_000 }
  expect(await repair({ limits })).toMatchObject({ copied: 60, complete: true })
  expect(await repair({ limits })).toMatchObject({ differing: 0, complete: true })
})

test('a listing of far more names than its digest counted is not held in memory', async () => {
  const nodes = await startNodes(1)
  const version = hoursAgo(1)
  await putOn(nodes, 'a', 'x', version)
  const endless = await falseNode('9', (request, response) => {
    if (request.url?.startsWith('/-/digest?') === true) return void response.end(emptyDigest(request.url))
    const entry = (number: number) => ({
      name: 'a',
      version: version.toString(16).padStart(16, '0'),
      checksum: String(number).padStart(8, '0'),
      tombstone: false,
    })
    response.end(Array.from({ length: 50 }, (_, number) => `${JSON.stringify(entry(number))}\n`).join(''))
  })
  const { repair } = setUp([...nodes, endless])
  const report = await repair({ limits: { sliceNamesMax: 10 } })
  expect(report.unreachable[0]?.reason).toContain('more than 40 names')
})

test('copies that fail are counted, and the others made', async () => {
  const nodes = await startNodes(2)
  for (let number = 0; number < 10; number++) await putOn(nodes.slice(0, 1), `n${number}`, 'x', hoursAgo(1))
  const { repair, copyTask } = setUp(nodes)
  const report = await repair({
    copyTask: async (task, signal) => {
      if (task.path === '/n3') return 'failed'
      if (task.path === '/n4') throw new Error('a bug')
      return copyTask(task, signal)
    },
  })
  expect(report).toMatchObject({ copied: 8, failed: 2, complete: true })
})

test('a node for which every copy fails is excluded after a few failures', async () => {
  const nodes = await startNodes(3)
  for (let number = 0; number < 12; number++) await putOn(nodes.slice(0, 1), `n${number}`, 'x', hoursAgo(1))
  const { repair, copyTask, tasks } = setUp(nodes)
  let tried = 0
  const report = await repair({
    limits: { failuresMax: 5, tasksAtOnce: 1 },
    copyTask: (task, signal) => {
      if (task.to !== '2') return copyTask(task, signal)
      tried++
      return Promise.resolve('failed')
    },
  })
  expect(tried).toBe(5)
  expect(report).toMatchObject({ copied: 12, failed: 12, complete: false, unreachable: [{ nodeId: '2' }] })
  expect(tasks.every(({ to }) => to === '3')).toBe(true)
})

test('concurrent copies do not exceed the limit', async () => {
  const nodes = await startNodes(2)
  for (let number = 0; number < 50; number++) await putOn(nodes.slice(0, 1), `n${number}`, 'x', hoursAgo(1))
  const { repair } = setUp(nodes)
  let now = 0
  let most = 0
  await repair({
    limits: { tasksAtOnce: 3 },
    copyTask: async () => {
      most = Math.max(most, ++now)
      await new Promise(setImmediate)
      now--
      return 'done'
    },
  })
  expect(most).toBe(3)
})

test('a repair that may not continue, or is aborted, stops and reports that it is incomplete', async () => {
  const nodes = await startNodes(2)
  for (let number = 0; number < 20; number++) await putOn(nodes.slice(0, 1), `n${number}`, 'x', hoursAgo(1))
  const { repair, copyTask, tasks } = setUp(nodes)
  expect(await repair({ mayGoOn: () => false })).toMatchObject({ copied: 0, complete: false })
  const abort = new AbortController()
  const report = await repair({
    signal: abort.signal,
    limits: { tasksAtOnce: 1 },
    copyTask: async (task, signal) => {
      if (tasks.length === 4) abort.abort(new Error('closing'))
      return copyTask(task, signal)
    },
  })
  expect(report).toMatchObject({ copied: 5, complete: false })
  expect(await repair({ signal: AbortSignal.abort(new Error('closed')) })).toMatchObject({ complete: false })
})

test('equal nodes are compared with one line each, however many photos they have', async () => {
  const nodes = await startNodes(3)
  const count = 200
  const newest = hoursAgo(1)
  for (let number = 0; number < count; number++) {
    const version = newest - (BigInt(number * hourMs) << 16n)
    for (const { store } of nodes) await store.put(`${number}`, Buffer.from('photo'), { version })
  }
  const client = openClient()
  let bytes = 0
  const counting: Pick<NodeClient, 'getStream'> = {
    getStream: async (...requested) => {
      const stream = await client.getStream(...requested)
      stream.on('data', (part: Buffer) => (bytes += part.length)).pause()
      return stream
    },
  }
  const report = await syncReplicas({
    ...{ shard: { id: '1', nodes }, nodes: Object.assign(openClient(), counting), beforeMs: Date.now() },
    copyTask: () => Promise.resolve('failed'),
    signal: new AbortController().signal,
  })
  expect(report).toMatchObject({ compared: count, differing: 0, complete: true })
  expect(bytes).toBeLessThan(2_000)
})
