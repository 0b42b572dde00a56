// 1.0.0 stores lose the headers and the expiry of a photo. During an upgrade such photos go to the
// other stores.
import { EarlierStore } from '@backpack/test-cluster/earlier-store'
import { jsonOf, send } from '@backpack/test-cluster/http-request'
import { until } from '@backpack/test-cluster/until'
import { dueTasks, smallCluster } from '@backpack/test-cluster/small-cluster'
import { describe, expect, it } from 'vitest'
import { falseNode } from '../../helpers/false-node.js'

const headers = { 'Content-Encoding': 'gzip' }
const names = Array.from({ length: 20 }, (_, at) => `photo-${at}`)

describe.each([{ says: false }, { says: true }])('a store that drops headers, %j', ({ says }) => {
  it('has no copy: another node takes the upload, and the queue has a task', async () => {
    const earlier = await EarlierStore.start({ says })
    const cluster = await smallCluster({ otherNodes: { 11: earlier.url } })
    for (const name of names) {
      const reply = await send(cluster.port, 'PUT', `/${name}`, { body: 'x', headers })
      expect([reply.status, reply.headers['x-backpack-copies']]).toEqual([200, '1'])
      expect((await cluster.node('12').store.head(name))?.headers).toEqual({ 'content-encoding': 'gzip' })
    }
    const tasks = (await dueTasks(cluster.queue)).map(({ task }) => [task.path, task.from, task.to])
    expect(tasks.sort()).toEqual(names.map((name) => [`/${name}`, ['12'], '11']).sort())
    // Only a store that claims to store headers is tried.
    expect(earlier.sent.length > 0).toBe(says)
  })
})

it('such a store takes photos without headers as before, and all photos after its upgrade', async () => {
  const earlier = await EarlierStore.start()
  const cluster = await smallCluster({ otherNodes: { 11: earlier.url }, options: { copies: 2 } })
  const copiesOf = async (name: string, more = {}) => {
    const reply = await send(cluster.port, 'PUT', `/${name}`, { body: 'x', headers: more })
    return [reply.status, reply.headers['x-backpack-copies']]
  }
  expect(await copiesOf('with', headers)).toEqual([503, '1'])
  for (const name of names) expect(await copiesOf(name)).toEqual([200, '2'])
  earlier.upgrade()
  await until(async () => (await copiesOf('with', headers)).join() === '200,2', 'it takes all photos')
  expect((await earlier.node.store.head('with'))?.headers).toEqual({ 'content-encoding': 'gzip' })
})

it('a shard of such stores is left as it was when another one takes the upload', async () => {
  const earlier = await EarlierStore.start()
  let deletes = 0
  // A possible orphan here is deleted after the one on the first shard.
  const sick = await falseNode(
    (request, response) => {
      if (request.method === 'DELETE') deletes++
      request.resume().on('end', () => response.writeHead(request.method === 'PUT' ? 500 : 404).end())
    },
    { stats: '{"usedBytes":0,"keepsDetails":true}' },
  )
  const cluster = await smallCluster({
    nodesPerShard: [1, 1, 1],
    otherNodes: { 11: earlier.url, 21: sick },
    // The shards are drawn in their order.
    options: { random: () => 0 },
  })
  const reply = await send(cluster.port, 'PUT', '/a', { body: 'x', headers })
  expect([reply.status, jsonOf(reply)]).toEqual([200, { shard_id: '3' }])
  await until(() => Promise.resolve(deletes > 0), 'the second shard is asked to delete it')
  expect((await send(earlier.node.port, 'GET', '/a')).status).toBe(404)
})

it('without any other store the response states the remedy, and nothing is stored', async () => {
  const earlier = await EarlierStore.start()
  const cluster = await smallCluster({ nodesPerShard: [1], otherNodes: { 11: earlier.url } })
  const reply = await send(cluster.port, 'PUT', '/a', { body: 'x', headers })
  expect([reply.status, jsonOf(reply)]).toEqual([
    500,
    { code: 'NO_NODE_TOOK_IT', error: expect.stringContaining('upgrade') as string },
  ])
  expect(await earlier.node.read('a')).toBeUndefined()
})
