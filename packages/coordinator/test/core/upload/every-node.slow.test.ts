// Every node of the shard gets an upload at once. The queue gets only what a node did not accept.
import { modelHeader } from '@backpack/protocol'
import { faultCount } from '@backpack/test-cluster/fault-count'
import {
  dueTasks,
  patientLimits,
  type SmallCluster,
  smallCluster,
  untilSeen,
} from '@backpack/test-cluster/small-cluster'
import { etagOf, falseNode } from '../../helpers/false-node.js'
import { jsonOf, send } from '@backpack/test-cluster/http-request'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { until } from '@backpack/test-cluster/until'
import type { RequestListener } from 'node:http'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Coordinator } from '../../../src/coordinator.js'

const overwrite = { 'X-Backpack-Shard': '1' }

async function put({ port }: SmallCluster, name: string, headers = {}): Promise<unknown[]> {
  const reply = await send(port, 'PUT', `/${name}`, { body: 'x', headers })
  return [reply.status, reply.headers['x-backpack-copies']]
}

async function textsOf({ nodes }: SmallCluster, name: string): Promise<(string | undefined)[]> {
  return Promise.all([...nodes.values()].map(async (node) => (await node.read(name))?.toString()))
}

async function targetsOf({ queue }: SmallCluster): Promise<string[]> {
  return (await dueTasks(queue)).map(({ task }) => `${task.path} from ${task.from.join()} to ${task.to}`)
}

/** A node that responds to everything at once, but to uploads only after recover(). It rejects the first `rejected` uploads as outdated. */
async function stuckNode({ rejected = 0 } = {}) {
  let recover = () => undefined as void
  const recovered = new Promise<void>((resolve) => (recover = resolve))
  const node = { uploads: 0, url: '', recover }
  node.url = await falseNode((request, response) => {
    if (request.method === 'PUT') node.uploads++
    const isRejected = request.method === 'PUT' && node.uploads <= rejected
    request.resume().on('end', () => {
      if (isRejected) return void response.writeHead(412, { [modelHeader]: '1' }).end()
      void recovered.then(() => response.writeHead(201, { ETag: etagOf(request, 'x') }).end())
    })
  })
  return node
}

test.each([
  ['small', 1_000],
  ['large', 1_100_000],
])('a %s photo is on every node at the response, and the queue gets nothing', async (_, sizeBytes) => {
  const cluster = await smallCluster({ nodesPerShard: [3] })
  const body = patternBytes(sizeBytes)
  const reply = await send(cluster.port, 'PUT', '/a', { body })
  expect([reply.status, reply.headers['x-backpack-copies']]).toEqual([200, '3'])
  for (const node of cluster.nodes.values()) {
    expect((await node.store.head('a'))?.etag).toBe(reply.headers.etag)
    expect((await node.read('a'))?.equals(body)).toBe(true)
  }
  expect(await targetsOf(cluster)).toEqual([])
})

test('a node that is known to be down gets a task without an attempt', async () => {
  let uploads = 0
  const away = await falseNode((request, response) => {
    if (request.method === 'PUT') uploads++
    request.resume()
    response.writeHead(503).end()
  })
  // Its probes fail, too: this server gets no health checks.
  const cluster = await smallCluster({
    otherNodes: { 12: away },
    limits: { probeFailedEveryMs: 3_600_000, sizesEveryMs: 3_600_000 },
  })
  // A response with its statistics would count as a sign of life.
  const explained = async () => String((await send(cluster.port, 'GET', '/-/explain')).body)
  await until(async () => !(await explained()).includes('"usedBytes":null'), 'the statistics have come')
  expect(await put(cluster, 'first')).toEqual([200, '1'])
  await untilSeen(cluster, '12', 'down')
  expect(await put(cluster, 'second')).toEqual([200, '1'])
  expect(uploads).toBe(1)
  expect(await targetsOf(cluster)).toEqual(['/first from 11 to 12', '/second from 11 to 12'])
})

/** Node 12 became a straggler on the upload `/first`, but responds to probes. */
async function clusterWithStraggler(lateNodeTriedEveryMs: number) {
  const slow = await stuckNode()
  const cluster = await smallCluster({
    otherNodes: { 12: slow.url },
    limits: { furtherCopiesMs: 100, lateNodeTriedEveryMs, probeFailedEveryMs: 10 },
  })
  expect(await put(cluster, 'first')).toEqual([200, '1'])
  await untilSeen(cluster, '12', 'up')
  return { slow, cluster }
}

test('a node that is much slower than another one gets tasks instead of uploads', async () => {
  const { slow, cluster } = await clusterWithStraggler(3_600_000)
  for (const name of ['a', 'b', 'c']) expect(await put(cluster, name)).toEqual([200, '1'])
  expect(slow.uploads).toBeLessThanOrEqual(1)
  expect(await targetsOf(cluster)).toHaveLength(4)
})

test('a straggler that has recovered gets every upload again', async () => {
  const { slow, cluster } = await clusterWithStraggler(200)
  slow.recover()
  const isOnBoth = async (name: string) => (await put(cluster, name))[1] === '2'
  await expect.poll(async () => (await isOnBoth('later')) && isOnBoth('last')).toBe(true)
})

test('an upload that requests two copies waits for a slow node', async () => {
  const slow = await stuckNode()
  const cluster = await smallCluster({
    otherNodes: { 12: slow.url },
    limits: { furtherCopiesMs: 100, lateNodeTriedEveryMs: 0 },
  })
  const reply = put(cluster, 'a', { 'X-Backpack-Copies': '2' })
  await until(() => slow.uploads === 1, 'it is asked')
  expect(await put(cluster, 'b')).toEqual([200, '1'])
  slow.recover()
  expect(await reply).toEqual([200, '2'])
})

test('a node is not late if it has made the coordinator read the configuration again', async () => {
  const slow = await stuckNode({ rejected: 1 })
  const cluster = await smallCluster({
    otherNodes: { 12: slow.url },
    limits: { furtherCopiesMs: 100, lateNodeTriedEveryMs: 0 },
  })
  const reply = put(cluster, 'a')
  await until(() => slow.uploads === 2, 'it is asked again')
  // This takes as long as a late node is waited for.
  expect(await put(cluster, 'b')).toEqual([200, '1'])
  slow.recover()
  expect(await reply).toEqual([200, '2'])
})

test('a copy with another checksum does not count', async () => {
  const wrong = await falseNode((request, response) => {
    request.resume().on('end', () => response.writeHead(201, { ETag: etagOf(request, 'y') }).end())
  })
  const cluster = await smallCluster({ otherNodes: { 12: wrong } })
  expect(await put(cluster, 'a')).toEqual([200, '1'])
  expect(await targetsOf(cluster)).toEqual(['/a from 11 to 12'])
})

test('an upload replaces what one node has from a clock that ran ahead, on all nodes', async () => {
  const cluster = await smallCluster({ nodesPerShard: [3] })
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 3_600_000 })
  onTestFinished(() => void vi.useRealTimers())
  await cluster.coordinator.put('a', Buffer.from('old'), { copies: 1 })
  vi.useRealTimers()
  expect((await textsOf(cluster, 'a')).filter((text) => text === 'old')).toHaveLength(1)
  expect(await put(cluster, 'a', overwrite)).toEqual([200, '3'])
  expect(await textsOf(cluster, 'a')).toEqual(['x', 'x', 'x'])
})

test('two coordinators that overwrite a name concurrently leave the same photo on all nodes', async () => {
  const cluster = await smallCluster({ nodesPerShard: [3] })
  const { tree, queue, coordinator, spoolDirectory } = cluster
  const other = await Coordinator.open({ cluster: tree, queue, spoolDirectory, limits: patientLimits })
  onTestFinished(() => other.close())
  const rounds = faultCount('concurrent overwrites', { short: 10, full: 200 })
  for (let round = 0; round < rounds; round++) {
    const name = `raced-${round}`
    const receipts = await Promise.all(
      [coordinator, other, coordinator, other].map((each, at) =>
        each.put(name, Buffer.from(`${at}`), { shardId: '1' }),
      ),
    )
    const winner = receipts.reduce((one, next) => (next.version > one.version ? next : one))
    const infos = await Promise.all([...cluster.nodes.values()].map(({ store }) => store.head(name)))
    expect(infos.map((info) => info?.etag)).toEqual([winner.etag, winner.etag, winner.etag])
  }
  expect(await targetsOf(cluster)).toEqual([])
})

test('all versions that an upload sent to a shard are deleted when another shard accepts it', async () => {
  const newerMs = Date.now() + 60_000
  const newer = `${newerMs.toString(16).padStart(12, '0')}0000`
  const deleted: unknown[] = []
  let first: string | undefined
  let sent = 0
  // One node accepts the first version, the other one has something newer. Both respond to the next version with a
  // server error.
  const fails: RequestListener = (request, response) => {
    request.resume().on('end', () => response.writeHead(request.method === 'PUT' ? 500 : 404).end())
  }
  const taking = await falseNode((request, response) => {
    if (request.method === 'DELETE') deleted.push(request.headers['x-backpack-version'])
    if (request.method === 'HEAD' && first !== undefined)
      response.writeHead(200, { ETag: first, 'Content-Length': 1 }).end()
    else if (request.method === 'PUT' && first === undefined) {
      first = etagOf(request, 'x')
      request.resume().on('end', () => response.writeHead(201, { ETag: first }).end())
    } else fails(request, response)
  })
  const ahead = await falseNode((request, response) => {
    if (request.method !== 'PUT' || sent++ > 0) fails(request, response)
    else request.resume().on('end', () => response.writeHead(409, { 'X-Backpack-Version': newer }).end())
  })
  const cluster = await smallCluster({
    nodesPerShard: [2, 1],
    otherNodes: { 11: taking, 12: ahead },
    // The first shard is drawn.
    options: { random: () => 0 },
  })
  const reply = await send(cluster.port, 'PUT', '/a', { body: 'x' })
  expect([reply.status, jsonOf(reply)]).toEqual([200, { shard_id: '2' }])
  await until(() => deleted.length > 0, 'the first version is deleted')
  expect(first).toContain(deleted[0])
})
