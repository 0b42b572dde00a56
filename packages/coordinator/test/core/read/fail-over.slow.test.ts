// Nodes that are stopped, silent, full or faulty: uploads and reads fail over.
import { dueTasks, smallCluster, untilSeen } from '@backpack/test-cluster/small-cluster'
import { describe, expect, test } from 'vitest'
import { jsonOf, send } from '@backpack/test-cluster/http-request'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { deadAddress, falseNode } from '../../helpers/false-node.js'

const names = Array.from({ length: 12 }, (_, at) => `photo-${at}.jpg`)

/** The response of a store whose disk is full. */
const fullNode = () =>
  falseNode((request, response) => {
    request.resume()
    response.writeHead(507, { 'Content-Type': 'application/json' }).end('{"error":"full","code":"DISK_FULL"}')
  })

describe('an upload', () => {
  test.each([
    ['does not listen', deadAddress],
    ['is full', fullNode],
    ['answers nonsense', () => falseNode((_, response) => void response.writeHead(200).end('hello'))],
    ['cuts the connection', () => falseNode((request) => void request.socket.destroy())],
  ])('goes to the other node when one %s, with a task for that one', async (_, address) => {
    const { port, node, queue } = await smallCluster({ otherNodes: { 12: await address() } })
    for (const name of names) {
      expect((await send(port, 'PUT', `/${name}`, { body: name })).status).toBe(200)
      expect((await node('11').read(name))?.toString()).toBe(name)
    }
    const tasks = (await dueTasks(queue)).map(({ task }) => `${task.from.join()} → ${task.to}`)
    expect(tasks).toEqual(names.map(() => '11 → 12'))
  })

  test('that is large is resent from the start', async () => {
    const { port, node } = await smallCluster({
      otherNodes: {
        12: await falseNode((request) => {
          request.once('data', () => request.socket.destroy())
        }),
      },
    })
    const body = patternBytes(1_100_000)
    for (const name of ['a', 'b', 'c', 'd']) {
      expect((await send(port, 'PUT', `/${name}`, { body })).status).toBe(200)
      expect((await node('11').read(name))?.equals(body)).toBe(true)
    }
  })

  test('goes to another shard when all nodes of one are unreachable', async () => {
    const cluster = await smallCluster({ nodesPerShard: [2, 2] })
    await cluster.node('11').stop()
    await cluster.node('12').stop()
    for (const name of names) {
      const reply = await send(cluster.port, 'PUT', `/${name}`, { body: name })
      expect([reply.status, jsonOf(reply)]).toEqual([200, { shard_id: '2' }])
    }
  })

  test('gets 500 and an error, as in 2013, when no node accepts it', async () => {
    const { port, queue } = await smallCluster({ otherNodes: { 11: await fullNode(), 12: await fullNode() } })
    const reply = await send(port, 'PUT', '/cat.jpg', { body: 'meow' })
    expect(reply.status).toBe(500)
    expect(jsonOf(reply)).toEqual({ error: expect.any(String) as string, code: 'NO_NODE_TOOK_IT' })
    expect(await dueTasks(queue)).toEqual([])
  })

  test('gets 500 and an error, as in 2013, when no shard is writable', async () => {
    const { port } = await smallCluster({ nodesPerShard: [] })
    const reply = await send(port, 'PUT', '/cat.jpg', { body: 'meow' })
    expect(reply.status).toBe(500)
    const error = 'No shard takes this upload: the model has no shards'
    expect(jsonOf(reply)).toEqual({ error, code: 'NO_WRITABLE_SHARD' })
  })

  test('larger than the free space is stored nowhere, not even in the requested shard', async () => {
    const { port } = await smallCluster({ capacityBytes: 1000 })
    const body = patternBytes(1001)
    expect((await send(port, 'PUT', '/a', { body })).status).toBe(500)
    const forced = await send(port, 'PUT', '/a', { body, headers: { 'X-Backpack-Shard': '1' } })
    expect([forced.status, jsonOf(forced)['code']]).toEqual([507, 'SHARD_FULL'])
  })

  test('returns to a node that is back', async () => {
    const cluster = await smallCluster()
    await cluster.node('12').stop()
    await untilSeen(cluster, '12', 'down')
    await cluster.node('12').restart()
    await untilSeen(cluster, '12', 'up')
    for (const name of names) await send(cluster.port, 'PUT', `/${name}`, { body: name })
    const kept = await Promise.all(names.map((name) => cluster.node('12').read(name)))
    expect(kept.filter((bytes) => bytes !== undefined).length).toBeGreaterThan(0)
  })
})

describe('a read', () => {
  test('goes to the node that has the blob, whichever it is, even while another is unreachable', async () => {
    const cluster = await smallCluster({ nodesPerShard: [3] })
    for (const name of names) await cluster.node('13').store.put(name, Buffer.from(name))
    const readAll = async () => {
      for (const name of names) {
        const reply = await send(cluster.port, 'GET', `/1:${name}`)
        expect([reply.status, reply.body.toString()]).toEqual([200, name])
      }
    }
    await readAll()
    await cluster.node('11').stop()
    await readAll()
  })

  test('gets 503 when some nodes are unreachable, and 404 when all report the blob as missing', async () => {
    const cluster = await smallCluster()
    expect((await send(cluster.port, 'GET', '/1:cat.jpg')).status).toBe(404)
    await cluster.node('11').stop()
    for (const method of ['GET', 'HEAD', 'DELETE']) {
      const reply = await send(cluster.port, method, '/1:cat.jpg')
      expect([reply.status, reply.headers['retry-after']]).toEqual([503, '1'])
    }
    await cluster.node('12').stop()
    const reply = await send(cluster.port, 'GET', '/1:cat.jpg')
    expect([reply.status, jsonOf(reply)['code']]).toEqual([503, 'NODES_AWAY'])
    expect(reply.headers['retry-after']).toBe('1')
  })

  test('of a deleted blob is final, though another node still has it', async () => {
    const { port, node } = await smallCluster()
    for (const name of names) {
      for (const id of ['11', '12']) await node(id).store.put(name, Buffer.from(name))
      await node('11').store.delete(name)
    }
    const statuses = new Set<number>()
    for (const name of names) statuses.add((await send(port, 'GET', `/1:${name}`)).status)
    // The name of a blob determines which node is tried first.
    expect(statuses).toEqual(new Set([200, 410]))
    const gone = await send(
      port,
      'GET',
      `/1:${await firstOf(names, async (name) => (await send(port, 'HEAD', `/1:${name}`)).status === 410)}`,
    )
    expect(jsonOf(gone)).toMatchObject({ code: 'DELETED' })
    expect(gone.headers['x-backpack-version']).toMatch(/^[0-9a-f]{16}$/)
  })

  test('of a damaged blob comes from the other node', async () => {
    const { port, node } = await smallCluster({
      otherNodes: {
        12: await falseNode((_, response) => {
          response
            .writeHead(500, { 'Content-Type': 'application/json' })
            .end('{"error":"damaged","code":"BLOB_DAMAGED"}')
        }),
      },
    })
    for (const name of names) {
      await node('11').store.put(name, Buffer.from(name))
      expect((await send(port, 'GET', `/1:${name}`)).body.toString()).toBe(name)
    }
  })

  test('fails over when a node fails between its headers and its first byte', async () => {
    const { port, node } = await smallCluster({
      otherNodes: {
        12: await falseNode((request, response) => {
          response.writeHead(200, { 'Content-Length': '1000' })
          response.flushHeaders()
          setTimeout(() => request.socket.destroy(), 20)
        }),
      },
    })
    for (const name of names) {
      await node('11').store.put(name, Buffer.from(name))
      expect((await send(port, 'GET', `/1:${name}`)).body.toString()).toBe(name)
    }
  })

  test('whose node fails midway closes the connection: never a truncated 200', async () => {
    let cutNode = () => undefined as void
    const address = await falseNode((request, response) => {
      response.writeHead(200, { 'Content-Length': '1000' })
      response.write('x'.repeat(500))
      cutNode = () => void request.socket.destroy()
    })
    const { url } = await smallCluster({ nodesPerShard: [1], otherNodes: { 11: address } })
    const response = await fetch(`${url}/1:cat.jpg`)
    expect([response.status, response.headers.get('content-length')]).toEqual([200, '1000'])
    cutNode()
    await expect(response.arrayBuffer()).rejects.toMatchObject({ cause: { code: 'UND_ERR_SOCKET' } })
  })
})

async function firstOf<T>(items: readonly T[], holds: (item: T) => Promise<boolean>): Promise<T> {
  for (const item of items) if (await holds(item)) return item
  throw new Error('None of them')
}
