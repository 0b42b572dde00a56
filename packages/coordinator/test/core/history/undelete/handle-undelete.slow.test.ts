// Restoring photos on all nodes of their shard, over HTTP and through the library.
import { jsonOf, send } from '@backpack/test-cluster/http-request'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { dueTasks, type SmallCluster, smallCluster, untilSeen } from '@backpack/test-cluster/small-cluster'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { describe, expect, test } from 'vitest'
import { sharedFixture } from '../../../helpers/shared-fixture.js'

const emptyCluster = sharedFixture(() => smallCluster({ nodesPerShard: [1] }))

const limits = { sizesEveryMs: 20 }
const name = 'pets/../cat ?.jpg'
const encoded = 'pets/..%2Fcat%20%3F.jpg'
const path = '/pets/../cat%20%3F.jpg'
const target = `/1:${encoded}`
const undelete = `/-/undelete/1:${encoded}`

interface Undeleted {
  readonly version: string
  readonly etag: string
  readonly nodes: readonly string[]
}

/** What each node has of the photo now. */
async function onNodes({ nodes }: SmallCluster): Promise<(string | undefined)[]> {
  return Promise.all([...nodes.values()].map(async (node) => (await node.read(name))?.toString()))
}

async function put({ port }: SmallCluster, body: string, headers = {}): Promise<void> {
  const reply = await send(port, 'PUT', `/${encoded}`, {
    body,
    headers: { 'X-Backpack-Shard': '1', 'X-Backpack-Copies': '2', ...headers },
  })
  expect(reply.status).toBe(200)
}

/** A store with a new disk is used once a round of the coordinator has published its UUID. */
async function replaceDisk(cluster: SmallCluster, id: string): Promise<void> {
  await cluster.node(id).restartEmpty()
  await untilSettled(cluster, [id])
  await untilSeen(cluster, id, 'up')
}

describe('an undelete', () => {
  test('restores a deleted photo on every node, with the same version, type and headers', async () => {
    const cluster = await smallCluster()
    await put(cluster, 'meow', { 'Content-Type': 'image/gif', 'Cache-Control': 'max-age=7' })
    await send(cluster.port, 'DELETE', target)
    expect((await send(cluster.port, 'GET', target)).status).toBe(410)
    const reply = await send(cluster.port, 'POST', undelete)
    expect(reply.status).toBe(200)
    const { version, etag, nodes } = jsonOf<Undeleted>(reply)
    expect([...nodes].sort()).toEqual(['11', '12'])
    expect(await onNodes(cluster)).toEqual(['meow', 'meow'])
    for (const node of cluster.nodes.values()) {
      const { headers } = await send(node.port, 'HEAD', path)
      expect(headers).toMatchObject({ etag, 'content-type': 'image/gif', 'cache-control': 'max-age=7' })
    }
    expect(etag).toContain(version)
    expect(await dueTasks(cluster.queue)).toEqual([])
  })

  test('of an overwritten photo is undone by the next one; each version can be chosen', async () => {
    const cluster = await smallCluster()
    for (const body of ['first', 'second', 'third']) await put(cluster, body)
    for (const expected of ['second', 'third']) {
      expect((await send(cluster.port, 'POST', undelete)).status).toBe(200)
      expect(await onNodes(cluster)).toEqual([expected, expected])
    }
    const listed = await send(cluster.port, 'GET', undelete)
    const { versions } = jsonOf<{ versions: { version: string; sizeBytes: number; nodes: string[] }[] }>(
      listed,
    )
    expect(versions.map(({ sizeBytes }) => sizeBytes)).toEqual([5, 6, 5, 6, 5])
    expect(versions.every(({ nodes }) => nodes.length === 2)).toBe(true)
    const options = { body: JSON.stringify({ version: versions.at(-1)?.version }) }
    expect((await send(cluster.port, 'POST', undelete, options)).status).toBe(200)
    expect(await onNodes(cluster)).toEqual(['first', 'first'])
  })

  test('uses the node that has the photo, and queues a copy for the one that has lost it', async () => {
    const cluster = await smallCluster({ limits })
    for (const [holder, loser] of [
      ['11', '12'],
      ['12', '11'],
    ] as const) {
      await put(cluster, holder)
      await replaceDisk(cluster, loser)
      await send(cluster.port, 'DELETE', target)
      await dueTasks(cluster.queue)
      const { version, nodes } = jsonOf<Undeleted>(await send(cluster.port, 'POST', undelete))
      expect(nodes).toEqual([holder])
      expect((await cluster.node(holder).read(name))?.toString()).toBe(holder)
      expect((await dueTasks(cluster.queue)).map(({ task }) => task)).toEqual([
        { op: 'copy', shard: '1', path, version, from: [holder], to: loser },
      ])
    }
  })

  test('finds a photo that exists only on a node that missed the delete', async () => {
    const cluster = await smallCluster({ limits, options: { copies: 2 } })
    await put(cluster, 'meow')
    await cluster.node('12').stop()
    await untilSeen(cluster, '12', 'down')
    await send(cluster.port, 'DELETE', target)
    await replaceDisk(cluster, '11')
    await cluster.node('11').store.delete(name, { version: BigInt(Date.now() + 60_000) << 16n })
    await cluster.node('12').restart()
    await untilSeen(cluster, '12', 'up')
    await untilSeen(cluster, '11', 'up')
    const reply = await send(cluster.port, 'POST', undelete)
    expect(jsonOf<Undeleted>(reply)).toMatchObject({ nodes: ['12'] })
    expect((await cluster.node('12').read(name))?.toString()).toBe('meow')
  })

  test('works the same for a large photo and through the library', async () => {
    const { coordinator, nodes } = await smallCluster({ options: { copies: 2 } })
    const data = patternBytes(1_100_000)
    await coordinator.put('large', data)
    await coordinator.delete('1', 'large')
    expect((await coordinator.deletedVersions('1', 'large')).versions).toMatchObject([
      { sizeBytes: data.length, deleted: true },
    ])
    expect((await coordinator.undelete('1', 'large')).nodes).toHaveLength(2)
    for (const node of nodes.values()) expect((await node.read('large'))?.equals(data)).toBe(true)
  })

  test('wins over a delete from a clock that is ahead', async () => {
    const cluster = await smallCluster()
    await put(cluster, 'meow')
    const version = BigInt(Date.now() + 60_000) << 16n
    for (const node of cluster.nodes.values()) await node.store.delete(name, { version })
    expect((await send(cluster.port, 'POST', undelete)).status).toBe(200)
    expect(await onNodes(cluster)).toEqual(['meow', 'meow'])
  })

  test('signs with the cluster secret', async () => {
    const clusterSecret = 'the secret of this cluster'
    const cluster = await smallCluster({
      daemonOptions: { clusterSecret, refuseUnsignedReads: true },
      options: { clusterSecret, copies: 2 },
    })
    await put(cluster, 'meow')
    await send(cluster.port, 'DELETE', target)
    expect((await send(cluster.port, 'POST', undelete)).status).toBe(200)
    expect(await onNodes(cluster)).toEqual(['meow', 'meow'])
  })
})

describe('is refused and changes nothing', () => {
  test('when there is nothing to restore, with an explanation', async () => {
    const cluster = await smallCluster({ storeOptions: { keepDeletedMs: 48 * 3_600_000 } })
    for (const address of [`/-/undelete/1:never-there`, '/-/undelete/9:cat']) {
      const reply = await send(cluster.port, 'POST', address)
      expect([reply.status, jsonOf(reply)['code']]).toEqual([404, 'VERSION_GONE'])
    }
    const { error } = jsonOf<{ error: string }>(await send(cluster.port, 'POST', '/-/undelete/1:never-there'))
    expect(error).toContain('are kept for 2 days')
  })

  test('while a node that may have the photo is unreachable', async () => {
    const cluster = await smallCluster()
    await cluster.node('12').stop()
    const reply = await send(cluster.port, 'POST', undelete)
    expect([reply.status, jsonOf(reply)['code']]).toEqual([503, 'NODES_AWAY'])
  })

  test('without a queue, if not every node has the photo', async () => {
    const cluster = await smallCluster({
      options: { copies: 2 },
      limits,
      wrapQueue: (queue) =>
        Object.assign(Object.create(queue) as typeof queue, {
          figures: async () => ({ ...(await queue.figures()), serversTaking: 0 }),
        }),
    })
    await put(cluster, 'meow')
    await send(cluster.port, 'DELETE', target)
    await replaceDisk(cluster, '12')
    const reply = await send(cluster.port, 'POST', undelete)
    expect([reply.status, jsonOf(reply)['code']]).toEqual([503, 'QUEUE_AWAY'])
    expect(await onNodes(cluster)).toEqual([undefined, undefined])
  })

  test.each([
    { method: 'POST', address: 'cat', status: 400, code: 'ADDRESS_INVALID' },
    { method: 'POST', address: '1:', status: 400, code: 'NAME_INVALID' },
    { method: 'POST', address: '1:stats', status: 400, code: 'NAME_RESERVED' },
    { method: 'PUT', address: '1:cat', status: 405, code: 'METHOD_NOT_ALLOWED' },
    { method: 'POST', address: '1:cat', body: '{', status: 400, code: 'BAD_REQUEST' },
    { method: 'POST', address: '1:cat', body: '{"version":"1"}', status: 400, code: 'BAD_REQUEST' },
    { method: 'POST', address: '1:cat', body: ' '.repeat(5_000), status: 400, code: 'BAD_REQUEST' },
    {
      method: 'POST',
      address: '1:cat',
      headers: { 'If-Match': '*' },
      status: 400,
      code: 'CONDITION_REFUSED',
    },
  ])('$method $address $body $headers', async ({ method, address, body, headers = {}, status, code }) => {
    const { port } = await emptyCluster()
    const options = { headers, ...(body !== undefined && { body }) }
    const reply = await send(port, method, `/-/undelete/${address}`, options)
    expect([reply.status, jsonOf(reply)['code']]).toEqual([status, code])
  })
  test('the client of a body that is much too long gets its response', async () => {
    const { port } = await emptyCluster()
    const reply = await send(port, 'POST', '/-/undelete/1:cat', { body: ' '.repeat(5_000_000) })
    expect([reply.status, jsonOf(reply)['code']]).toEqual([400, 'BAD_REQUEST'])
  })
})
