// What a client with the cluster secret sends, and which hosts it never contacts.
import { checkDaemonSignature, proveIdentity, Secret, daemonSignatureHeader } from '@backpack/protocol'
import { randomUUID } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import { Readable } from 'node:stream'
import { buffer, text } from 'node:stream/consumers'
import { crc32 } from 'node:zlib'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { StoreRequests } from '../../src/dispatch/store-requests.js'
import { httpNode, type ListeningNode, provingNode } from '../listening-node.js'
import { openClient } from '../open-client.js'

const clusterSecret = new Secret('the secret of this cluster')
const version = '0196f0a1b2c30001'
const etag = `"${version}-89abcdef"`
const bytes = Buffer.alloc(600_000, 'abc')
const checksum = crc32(bytes).toString(16).padStart(8, '0')
const options = { sizeBytes: bytes.length, contentType: ' image/gif ', version, checksum }

/** A node of a release without UUIDs. It reports for every request whether its signature is valid, and its signed checksum. */
async function checkingNode(): Promise<{ node: ListeningNode; seen: string[] }> {
  const seen: string[] = []
  const node = await provingNode(
    clusterSecret,
    () => undefined,
    (request, response) => {
      if (isIdentityQuery(request)) return void response.end('{"protocol":2,"usedBytes":0}')
      seen.push(signatureOf(request))
      request.resume().on('end', () => {
        response.setHeader('ETag', etag).setHeader('X-Backpack-Version', version)
        response.writeHead(request.method === 'PUT' ? 201 : request.method === 'DELETE' ? 204 : 200)
        response.end(request.method === 'GET' ? '{}' : undefined)
      })
    },
  )
  return { node, seen }
}

function isIdentityQuery({ url, headers }: IncomingMessage): boolean {
  return url === '/-/stats' && headers[daemonSignatureHeader] === undefined
}

function signatureOf({ method = '', url = '', headers }: IncomingMessage): string {
  const header = headers[daemonSignatureHeader] as string | undefined
  if (header === undefined) return `${method} unsigned`
  const request = {
    method,
    target: url,
    sizeBytes: Number(headers['content-length'] ?? 0),
    version: headers['x-backpack-version'] as string | undefined,
    contentType: headers['content-type'],
  }
  const checked = checkDaemonSignature(clusterSecret, request, { header })
  return checked.valid ? `${method} ${checked.checksum ?? 'signed'}` : `${method} ${checked.reason}`
}

describe('a client with the cluster secret', () => {
  test('signs every request as the store receives it', async () => {
    const { node, seen } = await checkingNode()
    const client = openClient({ clusterSecret })
    const path = '/a%20b?c=%C3%BC'
    await client.put(node, path, bytes, options)
    await client.put(node, path, () => Readable.from([bytes]), options)
    await client.put(node, path, bytes, { sizeBytes: bytes.length, contentType: undefined, checksum })
    await client.delete(node, path, version)
    await client.delete(node, path)
    await client.getJson(node, '/-/stats')
    await buffer(await client.getStream(node, '/-/digest?before=1'))
    await client.head(node, path).catch(() => undefined)
    await client.get(node, path).catch(() => undefined)
    const put = `PUT ${checksum}`
    const rest = ['DELETE signed', 'DELETE signed', 'GET signed', 'GET signed', 'HEAD signed', 'GET signed']
    expect(seen).toEqual([put, put, put, ...rest])
  })

  test.each(['image/gif\u00a0', '\u00a0image/gif', '\t image/gif \u00a0\t '])(
    'signs the type %j as it arrives: only spaces and tabs around it are lost',
    async (contentType) => {
      const { node, seen } = await checkingNode()
      await openClient({ clusterSecret }).put(node, '/a', bytes, { ...options, contentType })
      expect(seen).toEqual([`PUT ${checksum}`])
    },
  )

  test('waits for the end of a streamed body if the store does not support a trailing MAC', async () => {
    const { node, seen } = await checkingNode()
    const arriving = { ...options, checksum: '', isArriving: true }
    await openClient({ clusterSecret }).put(node, '/a', () => Readable.from([bytes]), arriving)
    expect(seen).toEqual([`PUT ${checksum}`])
  })

  test('sends no body without a checksum', async () => {
    const { node, seen } = await checkingNode()
    const put = openClient({ clusterSecret }).put(node, '/a', bytes, { sizeBytes: 1, contentType: undefined })
    await expect(put).rejects.toThrow(TypeError)
    expect(seen).toEqual([])
  })
})

describe('a store whose UUID is not in the model', () => {
  const uuid = '0a1b2c3d-0000-4000-8000-000000000001'
  const old = { status: 200, body: '{"protocol":2,"usedBytes":0}' }
  const current = { status: 200, body: JSON.stringify({ protocol: 2, usedBytes: 0, uuid }) }

  /** `validAt` says for each DELETE where its signature is valid. Without a status, the statistics request hangs. */
  async function storeWith(stats: { status: number | undefined; body: string }) {
    const store = { stats, queries: 0, validAt: [] as string[] }
    const node = await provingNode(
      clusterSecret,
      () => uuid,
      (request, response) => {
        if (isIdentityQuery(request)) {
          store.queries++
          if (store.stats.status !== undefined) response.writeHead(store.stats.status).end(store.stats.body)
          return
        }
        const signed = { method: 'DELETE', target: '/a', sizeBytes: 0, version, contentType: undefined }
        const header = request.headers[daemonSignatureHeader] as string
        const isValid = (storeUuid: string) =>
          checkDaemonSignature(clusterSecret, { ...signed, storeUuid }, { header }).valid
        store.validAt.push(isValid('another') ? 'every store' : isValid(uuid) ? 'this store' : 'no store')
        response.writeHead(404).end()
      },
    )
    const client = openClient({ clusterSecret })
    return { store, remove: (signal?: AbortSignal) => client.delete(node, '/a', version, signal) }
  }

  test.each([
    { ...current, validAt: 'this store' },
    { ...old, validAt: 'every store' },
  ])('and that reports $status $body gets signatures for $validAt', async ({ validAt, ...stats }) => {
    const { store, remove } = await storeWith(stats)
    await Promise.all([remove(), remove(), remove()])
    expect(store).toMatchObject({ queries: 1, validAt: [validAt, validAt, validAt] })
  })

  test.each([
    { status: 200, body: '{}' },
    { status: 200, body: '<p>Starting' },
    { status: 200, body: '{"usedBytes":0,"uuid":"x"}' },
    { status: 404, body: old.body },
  ])('and that reports $status $body gets no request', async (stats) => {
    const { store, remove } = await storeWith(stats)
    await expect(remove()).rejects.toMatchObject({ code: 'NODE_AWAY' })
    expect(store.validAt).toEqual([])
  })

  test('gets no signed request while it is starting, and the next request as soon as it is ready', async () => {
    const { store, remove } = await storeWith({ status: 503, body: '' })
    await expect(remove()).rejects.toMatchObject({ code: 'NODE_AWAY' })
    store.stats = current
    await remove()
    expect(store.validAt).toEqual(['this store'])
  })

  test('gets bound signatures once it has a UUID', async () => {
    const { store, remove } = await storeWith(old)
    await remove()
    store.stats = current
    const now = performance.now.bind(performance)
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + 1_000)
    onTestFinished(() => clock.mockRestore())
    await remove()
    expect(store.validAt).toEqual(['every store', 'this store'])
  })

  test('gets a bound signature on the fast path for reads', async () => {
    const node = await provingNode(
      clusterSecret,
      () => uuid,
      (request, response) => {
        response.end(isIdentityQuery(request) ? current.body : request.headers[daemonSignatureHeader])
      },
    )
    const requests = new StoreRequests({
      connectionsPerNodeMax: 1,
      connectMs: 10_000,
      silenceMsMax: 10_000,
      clusterSecret,
    })
    onTestFinished(() => requests.close())
    const { body } = await requests.request(node, {
      method: 'GET',
      path: '/a',
      headers: {},
      mayRepeat: 'freely',
    })
    const header = await text(body)
    const signed = { method: 'GET', target: '/a', sizeBytes: 0, version: undefined, contentType: undefined }
    const isValid = (storeUuid: string) =>
      checkDaemonSignature(clusterSecret, { ...signed, storeUuid }, { header }).valid
    expect([uuid, 'another'].map(isValid)).toEqual([true, false])
  })

  test('does not hold up a request that is aborted', async () => {
    const { store, remove } = await storeWith({ status: undefined, body: '' })
    const controller = new AbortController()
    const removed = remove(controller.signal)
    await expect.poll(() => store.queries).toBe(1)
    controller.abort(new Error('Cancelled'))
    await expect(removed).rejects.toThrow('Cancelled')
  })
})

describe.each(['freely', undefined] as const)('with mayRepeat %s, a connection', (mayRepeat) => {
  const storeUuid = randomUUID()

  function sender(node: ListeningNode) {
    const requests = new StoreRequests({
      connectionsPerNodeMax: 1,
      connectMs: 10_000,
      silenceMsMax: 10_000,
      clusterSecret,
    })
    onTestFinished(() => requests.close())
    const request = { method: 'GET', path: '/private.jpg', headers: {}, mayRepeat } as const
    return async () => text((await requests.request({ ...node, storeUuid }, request)).body)
  }

  test('is proved once, and again when another store has taken the port', async () => {
    const store = { uuid: storeUuid, proofs: 0, requests: 0 }
    const prove = () => {
      store.proofs++
      return store.uuid
    }
    const node = await provingNode(clusterSecret, prove, (_, response) => response.end(`${++store.requests}`))
    const send = sender(node)
    expect([await send(), await send(), store.proofs]).toEqual(['1', '2', 1])
    store.uuid = randomUUID()
    for (const socket of node.sockets) socket.destroy()
    await expect.poll(() => send().catch(String)).toContain('another store has this address')
    expect(store.requests).toBe(2)
  })

  test.each([
    [404, ''],
    [200, 'Welcome'],
    [200, JSON.stringify({ uuid: storeUuid })],
    [
      200,
      JSON.stringify({ uuid: storeUuid, proof: proveIdentity(clusterSecret, storeUuid, '0'.repeat(32)) }),
    ],
  ])('to a program that responds with %i %s carries no name', async (status, body) => {
    const paths: string[] = []
    const node = await httpNode(({ url = '' }, response) => {
      paths.push(url.replace(/\?.*/, ''))
      response.writeHead(status).end(body)
    })
    await expect(sender(node)()).rejects.toMatchObject({ code: 'NODE_AWAY' })
    expect(paths).toEqual(['/-/identity'])
  })
})

test('without a secret nothing is signed', async () => {
  const { node, seen } = await checkingNode()
  const client = openClient()
  await client.put(node, '/a', bytes, options)
  await client.delete(node, '/a', version)
  await client.getJson(node, '/-/ready')
  expect(seen).toEqual(['PUT unsigned', 'DELETE unsigned', 'GET unsigned'])
})

describe('requests to stores', () => {
  const limits = { connectionsPerNodeMax: 1, connectMs: 10_000, silenceMsMax: 10_000 }

  test('are signed when the secret is set', async () => {
    const { node, seen } = await checkingNode()
    const signing = new StoreRequests({ ...limits, clusterSecret })
    const plain = new StoreRequests(limits)
    onTestFinished(async () => {
      await signing.close()
      await plain.close()
    })
    for (const each of [signing, plain]) {
      const { body } = await each.request(node, {
        method: 'GET',
        path: '/a?b',
        headers: { range: 'bytes=0-1' },
      })
      expect(await text(body)).toBe('{}')
    }
    expect(seen).toEqual(['GET signed', 'GET unsigned'])
  })
})

describe('a node that responds with another address', () => {
  test.each([301, 302, 303, 307, 308])(
    'in a %i is an error, and no other host is contacted',
    async (status) => {
      const { node: other, seen } = await checkingNode()
      const requested: string[] = []
      const node = await provingNode(
        clusterSecret,
        () => undefined,
        (request, response) => {
          if (request.url === '/-/stats') return void response.end('{"protocol":2,"usedBytes":0}')
          requested.push(`${request.method} ${request.url}`)
          request.resume().on('end', () => response.writeHead(status, { Location: `${other.url}/b` }).end())
        },
      )
      const client = openClient({ clusterSecret })
      const requests = [
        () => client.head(node, '/a'),
        () => client.get(node, '/a'),
        () => client.put(node, '/a', bytes, options),
        () => client.delete(node, '/a', version),
        () => client.getJson(node, '/-/ready'),
        () => client.getStream(node, '/-/digest?before=1'),
      ]
      for (const send of requests)
        await expect(send()).rejects.toMatchObject({ code: 'NODE_REFUSED', details: { status } })
      expect(requested).toHaveLength(requests.length)
      expect({ seen, connections: other.connections() }).toEqual({ seen: [], connections: 0 })
    },
  )

  test.each([
    ['an absolute target', (url: string) => `${url}/a`],
    ['a target of another host', () => '//127.0.0.2/a'],
    ['a second request', () => '/a HTTP/1.1\r\nHost: b\r\n\r\nDELETE /b'],
  ])('%s never leaves the node of the model', async (_, targetOf) => {
    const { node: other, seen } = await checkingNode()
    const requested: (string | undefined)[] = []
    const node = await provingNode(
      clusterSecret,
      () => undefined,
      (request, response) => {
        requested.push(request.url)
        response.writeHead(request.url === '/-/stats' ? 200 : 404).end('{"protocol":2,"usedBytes":0}')
      },
    )
    const target = targetOf(other.url)
    await openClient({ clusterSecret })
      .get(node, target)
      .catch((error: unknown) => expect(error).toMatchObject({ code: 'NODE_REFUSED' }))
    expect(seen).toEqual([])
    expect(requested.filter((each) => each !== target && each !== '/-/stats')).toEqual([])
  })
})
