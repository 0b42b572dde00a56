// Large photos are streamed to their nodes while they arrive. No node may have one that arrived incomplete, or was
// refused after its last byte.
import { dueTasks, type SmallCluster, smallCluster } from '@backpack/test-cluster/small-cluster'
import { once } from 'node:events'
import { hash } from 'node:crypto'
import { readdirSync } from 'node:fs'
import { type ClientRequest, type IncomingMessage, request as httpRequest } from 'node:http'
import { beginDrain } from '@backpack/cluster-model'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { until } from '@backpack/test-cluster/until'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { StoreNode, type StoreNodeOptions } from '@backpack/test-cluster/store-node'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { expect, test } from 'vitest'
import { aclLine, authorizationOf, smallGateway } from '../../api/gateway/small-gateway.js'
import { falseNode } from '../../helpers/false-node.js'
import { smallS3 } from '../../api/s3/small-s3.js'

const body = patternBytes(3 * 1024 * 1024)
const half = body.length / 2

/** A store behind a proxy that counts what the coordinator sends. */
async function watchedStore(id: string, daemon: StoreNodeOptions['daemon'] = {}) {
  const store = await StoreNode.start({ id, daemon })
  const seen = { receivedBytes: 0 }
  const proxy = await TcpProxy.start(
    () => store.port,
    (client, target) => {
      client.on('data', (piece: Buffer) => (seen.receivedBytes += piece.length))
      client.pipe(target).pipe(client)
    },
  )
  const untilHalf = () => until(() => seen.receivedBytes > half - 300_000, 'the node gets the first half')
  return { store, seen, untilHalf, url: proxy.url, cut: () => proxy.cut() }
}

function beginUpload(port: number, path: string, headers: Record<string, string> = {}): ClientRequest {
  const upload = httpRequest({
    ...{ host: '127.0.0.1', port, method: 'PUT', path },
    headers: { 'Content-Length': String(body.length), ...headers },
  })
  upload.on('error', () => undefined)
  upload.write(body.subarray(0, half))
  return upload
}

async function endOf(upload: ClientRequest): Promise<IncomingMessage> {
  const responded = once(upload, 'response')
  upload.end(body.subarray(half))
  const [reply] = (await responded) as [IncomingMessage]
  reply.resume()
  return reply
}

async function untilMetric({ url }: SmallCluster, line: string): Promise<void> {
  const isShown = async () => {
    const reply = await fetch(`${url}/-/metrics`)
    return (await reply.text()).includes(`\nbackpack_coordinator_${line}\n`)
  }
  await until(isShown, line)
}

async function namesOn({ nodes }: SmallCluster, ...others: StoreNode[]): Promise<number[]> {
  const stats = await Promise.all([...nodes.values(), ...others].map(({ store }) => store.stats()))
  return stats.map(({ keyMap }) => keyMap.names)
}

test('nodes get the first half before the second one is sent, and have the photo at the response', async () => {
  const watched = await watchedStore('12')
  const cluster = await smallCluster({ otherNodes: { 12: watched.url } })
  const upload = beginUpload(cluster.port, '/a')
  await watched.untilHalf()
  expect(await namesOn(cluster, watched.store)).toEqual([0, 0])
  const reply = await endOf(upload)
  expect([reply.statusCode, reply.headers['x-backpack-copies']]).toEqual([200, '2'])
  for (const node of [cluster.node('11'), watched.store]) {
    expect((await node.read('a'))?.equals(body)).toBe(true)
    expect((await node.store.head('a'))?.etag).toBe(reply.headers.etag)
  }
  expect(await dueTasks(cluster.queue)).toEqual([])
  expect(readdirSync(cluster.spoolDirectory)).toEqual([])
})

test('nodes do the same with a cluster secret, and get nothing of a photo that is refused after its last byte', async () => {
  const clusterSecret = 'the secret of this cluster'
  const watched = await watchedStore('11', { clusterSecret })
  const cluster = await smallCluster({
    nodesPerShard: [1],
    otherNodes: { 11: watched.url },
    options: { clusterSecret },
  })
  await untilSettled(cluster)
  const upload = beginUpload(cluster.port, '/a')
  await watched.untilHalf()
  expect((await endOf(upload)).statusCode).toBe(200)
  expect(watched.seen.receivedBytes).toBeLessThan(1.5 * body.length)
  expect((await watched.store.read('a'))?.equals(body)).toBe(true)
  const damaged = beginUpload(cluster.port, '/damaged', { 'Content-MD5': 'AAAAAAAAAAAAAAAAAAAAAA==' })
  expect((await endOf(damaged)).statusCode).toBe(400)
  await cluster.drain()
  expect(await watched.store.read('damaged')).toBeUndefined()
})

test('no node stores anything of a damaged photo, or from a client that disconnects', async () => {
  const watched = await watchedStore('12')
  const cluster = await smallCluster({ otherNodes: { 12: watched.url } })
  const gone = beginUpload(cluster.port, '/gone')
  await watched.untilHalf()
  gone.destroy()
  const damaged = beginUpload(cluster.port, '/damaged', { 'Content-MD5': 'AAAAAAAAAAAAAAAAAAAAAA==' })
  expect((await endOf(damaged)).statusCode).toBe(400)
  await cluster.drain()
  expect(await namesOn(cluster, watched.store)).toEqual([0, 0])
})

test('a photo is not stored if its user loses write access during the upload', async () => {
  const watched = await watchedStore('11')
  const gateway = await smallGateway({
    nodesPerShard: [1],
    otherNodes: { 11: watched.url },
    acls: { 1: [aclLine('mary', 'write')] },
  })
  const path = '/upload/1/photo'
  const Authorization = authorizationOf({ user: 'mary', method: 'PUT', path })
  const upload = beginUpload(gateway.gatewayPort, path, { Authorization })
  await watched.untilHalf()
  await gateway.setAcl('1', [aclLine('eve', 'write')])
  expect((await endOf(upload)).statusCode).toBe(403)
  await gateway.drain()
  expect(await namesOn(gateway, watched.store)).toEqual([0])
})

test('a photo that arrives while a server leaves its shard is not stored there', async () => {
  const watched = await watchedStore('12')
  const cluster = await smallCluster({ otherNodes: { 12: watched.url } })
  const upload = beginUpload(cluster.port, '/a')
  await watched.untilHalf()
  await beginDrain(cluster.tree, { id: '12', copiesMin: 1 })
  const hasLeft = () => cluster.coordinator.snapshot.shards.get('1')?.nodes.length === 1
  await until(hasLeft, 'the coordinator knows it')
  const reply = await endOf(upload)
  expect([reply.statusCode, reply.headers['x-backpack-copies']]).toEqual([200, '1'])
  expect(await namesOn(cluster, watched.store)).toEqual([1, 0])
  expect((await cluster.node('11').read('a'))?.equals(body)).toBe(true)
})

test.each([1, 2])('a photo whose node fails half-way is still stored, with %i shard(s)', async (shards) => {
  const watched = await watchedStore('11')
  const cluster = await smallCluster({
    nodesPerShard: Array.from({ length: shards }, () => 1),
    otherNodes: { 11: watched.url },
    // The first shard is drawn.
    options: { random: () => 0 },
  })
  const upload = beginUpload(cluster.port, '/a')
  await watched.untilHalf()
  watched.cut()
  await untilMetric(cluster, 'node_write_failures_total{node="11"} 1')
  const reply = await endOf(upload)
  expect(reply.statusCode).toBe(200)
  const kept = await cluster.coordinator.head(String(reply.headers['x-backpack-shard']), 'a')
  expect([kept?.sizeBytes, kept?.etag]).toEqual([body.length, reply.headers.etag])
})

test('a node that waits for its copy is not told to delete what an interrupted upload left', async () => {
  const watched = await watchedStore('11')
  const told: string[] = []
  const broken = await falseNode((request, response) => {
    told.push(request.method ?? '')
    request.resume().on('end', () => response.writeHead(request.method === 'PUT' ? 500 : 404).end())
  })
  const cluster = await smallCluster({ otherNodes: { 11: watched.url, 12: broken } })
  const upload = beginUpload(cluster.port, '/a')
  await watched.untilHalf()
  watched.cut()
  await untilMetric(cluster, 'node_write_failures_total{node="11"} 1')
  expect((await endOf(upload)).headers['x-backpack-copies']).toBe('1')
  for (let reads = 0; reads < 20; reads++)
    expect((await cluster.coordinator.head('1', 'a'))?.sizeBytes).toBe(body.length)
  expect(told).not.toContain('DELETE')
})

test('beyond the limit a photo is received before it is sent', async () => {
  const watched = await watchedStore('11')
  const cluster = await smallCluster({
    nodesPerShard: [1],
    otherNodes: { 11: watched.url },
    limits: { sentEarlyMax: 1 },
  })
  const first = beginUpload(cluster.port, '/first')
  await watched.untilHalf()
  const before = watched.seen.receivedBytes
  const second = beginUpload(cluster.port, '/second')
  await untilMetric(cluster, 'spool_files 2')
  expect((await endOf(first)).statusCode).toBe(200)
  // The second half of the first photo, and nothing of the second one.
  expect(watched.seen.receivedBytes - before).toBeLessThan(half + 1_000_000)
  expect((await endOf(second)).statusCode).toBe(200)
  expect((await cluster.coordinator.head('1', 'second'))?.sizeBytes).toBe(body.length)
})

test('fast uploads stay in memory, as long as half of it is left for small ones', async () => {
  const cluster = await smallCluster({
    limits: { quickBodyMs: 600_000, bodyMemoryBytesMax: 4 * body.length },
  })
  const uploads = ['/a', '/b', '/c'].map((path) => beginUpload(cluster.port, path))
  await untilMetric(cluster, `body_memory_bytes ${2 * body.length}`)
  await untilMetric(cluster, 'spool_files 1')
  for (const upload of uploads) expect((await endOf(upload)).headers['x-backpack-copies']).toBe('2')
  await untilMetric(cluster, 'body_memory_bytes 0')
})

test('photos that reuse the same memory keep their own bytes', async () => {
  const cluster = await smallCluster({ limits: { quickBodyMs: 600_000, furtherCopiesMs: 600_000 } })
  const sendSome = async (first: number) => {
    for (let number = first; number < first + 4; number++) {
      const photo = Buffer.alloc(2_000_000 - number, number)
      const upload = httpRequest(`${cluster.url}/${number}`, { method: 'PUT' }).end(photo)
      const [reply] = (await once(upload, 'response')) as [IncomingMessage]
      reply.resume()
      for (const node of cluster.nodes.values())
        expect((await node.read(String(number)))?.equals(photo)).toBe(true)
    }
  }
  await Promise.all([10, 20, 30].map(sendSome))
})

test('an object with an MD5 ETag is streamed too', async () => {
  const watched = await watchedStore('12')
  const otherNodes = { 12: watched.url }
  const cluster = await smallS3({ nodesPerShard: [2], otherNodes, buckets: { photos: {} } })
  const checksum = { 'x-amz-checksum-sha1': hash('sha1', body, 'base64') }
  const upload = beginUpload(cluster.s3.port, '/photos/a', checksum)
  await watched.untilHalf()
  expect((await endOf(upload)).headers.etag).toBe(`"${hash('md5', body)}"`)
  expect(watched.seen.receivedBytes).toBeLessThan(1.2 * body.length)
  const name = `-/b/${cluster.coordinator.snapshot.buckets.get('photos')?.namespace}/a`
  for (const { store } of [cluster.node('11'), watched.store]) {
    const { info, data } = (await store.get(name))!
    expect(data.equals(body)).toBe(true)
    expect(info.headers?.['x-amz-meta-backpack-etag']).toBe(`${info.etag.slice(-9, -1)} ${hash('md5', body)}`)
  }
})

test('trailing metadata is streamed with a cluster secret, too', async () => {
  const clusterSecret = 'the secret of this cluster'
  const watched = await watchedStore('11', { clusterSecret })
  const { ask, s3, tree, coordinator } = await smallS3({
    otherNodes: { 11: watched.url },
    options: { clusterSecret },
    buckets: { photos: {} },
  })
  await untilSettled({ tree, coordinator })
  await ask('PUT /photos/first', { body: 'first', user: undefined })
  const upload = beginUpload(s3.port, '/photos/a')
  await watched.untilHalf()
  const etag = `"${hash('md5', body)}"`
  expect((await endOf(upload)).headers.etag).toBe(etag)
  expect(watched.seen.receivedBytes).toBeLessThan(1.2 * body.length)
  const read = await ask('GET /photos/a', { user: undefined })
  expect([read.headers['etag'], read.body.equals(body)]).toEqual([etag, true])
})
