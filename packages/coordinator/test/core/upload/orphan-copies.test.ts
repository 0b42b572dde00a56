// An upload moves on to a second shard after the first one has a copy. That copy must not stay.
import { type ReplicationQueue } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import { type SmallCluster, smallCluster } from '@backpack/test-cluster/small-cluster'
import type { ServerResponse } from 'node:http'
import { expect, test } from 'vitest'
import { jsonOf, send } from '@backpack/test-cluster/http-request'
import { until } from '@backpack/test-cluster/until'
import { falseNode } from '../../helpers/false-node.js'

/** Accepts no task, so that a shard with an unreachable node cannot complete an upload. */
function takesNoTask(queue: ReplicationQueue): ReplicationQueue {
  return new Proxy(queue, {
    get(target, property) {
      if (property === 'push')
        return () => Promise.reject(new ClusterError('QUEUE_AWAY', 'No queue server answers'))
      const value: unknown = Reflect.get(target, property)
      return typeof value === 'function' ? (value.bind(target) as unknown) : value
    },
  })
}

async function statusAt({ nodes }: SmallCluster, id: string, path: string): Promise<number> {
  return (await send(Number(new URL(nodes.get(id)!.url).port), 'GET', path)).status
}

test('the orphan on the first shard is deleted when a second shard accepts the upload', async () => {
  const sick = await falseNode((request, response) => {
    request.resume().on('end', () => response.writeHead(500).end())
  })
  const cluster = await smallCluster({
    nodesPerShard: [2, 2],
    otherNodes: { 12: sick },
    wrapQueue: takesNoTask,
    // The first shard is drawn, although it will fail.
    options: { random: () => 0 },
  })
  await cluster.node('11').store.put('other', Buffer.from('stays'))
  const reply = await send(cluster.port, 'PUT', '/a', { body: 'x' })
  expect([reply.status, jsonOf(reply)]).toEqual([200, { shard_id: '2' }])
  await until(async () => (await statusAt(cluster, '11', '/a')) === 410, 'the copy is deleted')
  expect([await statusAt(cluster, '21', '/a'), await statusAt(cluster, '22', '/a')]).toEqual([200, 200])
  expect(await statusAt(cluster, '11', '/other')).toBe(200)
})

test('a node that stored an upload but did not respond gets its delete when it is back', async () => {
  const seen: string[] = []
  let version: unknown
  const forgetful = await falseNode((request, response) => {
    seen.push(request.method ?? '')
    if (request.method === 'PUT') {
      version = request.headers['x-backpack-version']
      request.resume().on('end', () => request.socket.destroy())
    } else if (request.method === 'HEAD') {
      response.writeHead(200, { ETag: `"${String(version)}-00000000"`, 'Content-Length': 1 }).end()
    } else {
      expect(request.headers['x-backpack-version']).toBe(version)
      response.writeHead(204, { 'X-Backpack-Version': String(version) }).end()
    }
  })
  const cluster = await smallCluster({
    nodesPerShard: [1, 1],
    otherNodes: { 11: forgetful },
    options: { random: () => 0 },
  })
  const reply = await send(cluster.port, 'PUT', '/a', { body: 'x' })
  expect([reply.status, jsonOf(reply)]).toEqual([200, { shard_id: '2' }])
  await until(() => Promise.resolve(seen.includes('DELETE')), 'the node gets the delete')
})

test('a failed upload leaves no tombstone on a node that lacks the older photo of its replica', async () => {
  const seen: string[] = []
  const failing = (id: string, head: (response: ServerResponse) => ServerResponse) =>
    falseNode((request, response) => {
      seen.push(`${id} ${request.method} ${request.url}`)
      if (request.method === 'HEAD') head(response).end()
      else request.resume().on('end', () => response.writeHead(request.method === 'PUT' ? 500 : 204).end())
    })
  const hasOlder = (response: ServerResponse) =>
    response.req.url === '/a'
      ? response.writeHead(200, { ETag: '"0000000000010000-00000000"', 'Content-Length': 1 })
      : response.writeHead(404)
  const cluster = await smallCluster({
    nodesPerShard: [2, 1],
    otherNodes: {
      11: await failing('11', (response) => response.writeHead(404)),
      12: await failing('12', hasOlder),
    },
    options: { random: () => 0 },
  })
  for (const path of ['/a', '/b'])
    expect(jsonOf(await send(cluster.port, 'PUT', path, { body: 'x' }))).toEqual({ shard_id: '2' })
  // Orphans are handled in order.
  await until(() => seen.includes('12 DELETE /b'), 'the second orphan is deleted')
  expect(seen.filter((line) => line.endsWith('DELETE /a'))).toEqual([])
})
