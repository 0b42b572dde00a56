// Requests that would lose data if they got a 2xx: a body on a route that does not read it, and an S3 client at another listener.
import { send } from '@backpack/test-cluster/http-request'
import { requestOnce } from '@backpack/test-cluster/raw-http'
import { silentLog } from '@backpack/system'
import { describe, expect, onTestFinished, test } from 'vitest'
import { startStatusServer } from '../../../../replicator/src/http/status-server.js'
import { smallGateway } from '../gateway/small-gateway.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { bytesOf, prepare } from '../s3/signing.js'

const address = { host: '127.0.0.1', port: 0 }

const sharedListeners = sharedFixture(async () => {
  const cluster = await smallGateway({ nodesPerShard: [1] })
  const source = {
    metricsType: 'text/plain',
    metrics: () => Promise.resolve(''),
    jobs: () => [],
    ready: () => true,
  }
  const status = await startStatusServer(source, { ...address, log: silentLog })
  onTestFinished(() => status.close())
  const { store, url } = cluster.node('11')
  const ports = {
    store: Number(new URL(url).port),
    plain: cluster.port,
    gateway: cluster.gatewayPort,
    images: (await cluster.coordinator.listenImages(address)).port,
    admin: (await cluster.coordinator.listenAdmin(address)).port,
    replicator: Number(new URL(status.url).port),
  }
  return { ports, store, coordinator: cluster.coordinator }
})

const health = ['GET /-/live', 'GET /-/ready', 'GET /-/metrics']
const routesWithoutBody = {
  store: [
    ...['GET /cat', 'HEAD /cat', 'DELETE /cat', 'GET /stats', 'GET /-/stats', 'GET /-/lineage', ...health],
    'POST /-/tombstones?safeBefore=1',
    'POST /-/%74ombstones?safeBefore=1',
    'POST /-/lineage?node=11&verdict=known',
  ],
  plain: ['GET /1:cat', 'HEAD /1:cat', 'DELETE /1:cat', 'GET /stats', 'GET /-/cluster', ...health],
  gateway: ['GET /get/1/cat', 'GET /lookup/1/cat', 'GET /ping/', 'POST /delete/1/cat', 'PUT /delete/1/cat'],
  images: ['GET /1:cat', ...health],
  admin: ['GET /-/cluster', 'GET /-/queue/parked', ...health],
  replicator: health,
}
const rows = Object.entries(routesWithoutBody).flatMap(([listener, lines]) =>
  lines.map((line) => [listener as keyof typeof routesWithoutBody, line] as const),
)
const chunked = { 'Transfer-Encoding': 'chunked' }

test.each(rows)('%s: %s refuses a body with content, and accepts an empty one', async (listener, line) => {
  const { ports, store } = await sharedListeners()
  const [method = '', target = ''] = line.split(' ')
  const sendBody = (body: string, headers = {}) => send(ports[listener], method, target, { body, headers })
  await store.put('cat', Buffer.from('meow'))
  for (const body of ['x', '{"keys":["dog"]}', 'x'.repeat(200_000)]) {
    for (const headers of [{}, chunked]) {
      const response = await sendBody(body, headers)
      expect(response.status).toBe(400)
      if (method !== 'HEAD') expect(response.body.toString()).toContain('does not accept a request body')
    }
  }
  expect((await send(ports.store, 'GET', '/cat')).status).toBe(200)
  for (const [body, headers] of [[''], ['', chunked], ['{}'], ['null\n', chunked]] as const) {
    await store.put('cat', Buffer.from('meow'))
    expect((await sendBody(body, headers)).status, body).toBeLessThan(300)
  }
})

test.each(['images', 'replicator', 'plain', 'admin', 'store'] as const)(
  '%s: a health check accepts no upload',
  async (listener) => {
    const { ports } = await sharedListeners()
    expect((await send(ports[listener], 'PUT', '/-/ready', { body: 'photo' })).status).toBeGreaterThanOrEqual(
      400,
    )
  },
)

test('a body that is announced and never sent gets 408', async () => {
  const { port } = await smallGateway({ nodesPerShard: [1], limits: { headersMs: 200 } })
  const response = await requestOnce(port, 'DELETE /1:cat HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\n')
  expect(response.status).toBe(408)
})

describe('a request of an S3 client', () => {
  const version2 = 'frJIUN8DYpKDtOLCwo//yllqDzg='
  const signers = {
    'version 4, header': (method: string, target: string, body: string) =>
      prepare(method, target, { user: 'wendy', body }),
    'version 4, aws-chunked': (method: string, target: string, body: string) =>
      prepare(method, target, { user: 'wendy', body, framing: 'unsigned' }),
    'version 4, presigned': (method: string, target: string, body: string) =>
      prepare(method, target, { user: 'wendy', body, expiresIn: 60 }),
    'version 2, header': (method: string, target: string, body: string) =>
      prepare(method, target, { body, headers: { authorization: `AWS wendy:${version2}` } }),
    'version 2, presigned': (method: string, target: string, body: string) =>
      prepare(method, `${target}?AWSAccessKeyId=wendy&Expires=1&Signature=${version2}`, { body }),
    'unsigned SDK': (method: string, target: string, body: string) =>
      prepare(method, target, { body, headers: { 'amz-sdk-invocation-id': '1' } }),
  }

  test.each(Object.entries(signers))('is refused with an S3 error document: %s', async (_name, sign) => {
    const { ports, store } = await sharedListeners()
    await store.put('cat', Buffer.from('meow'))
    const targets = [
      [ports.store, 'PUT', '/photos/new'],
      [ports.store, 'GET', '/cat'],
      [ports.plain, 'PUT', '/photos/new'],
      [ports.plain, 'GET', '/1:cat'],
      [ports.gateway, 'PUT', '/upload/1/photos/new'],
      [ports.gateway, 'GET', '/get/1/cat'],
    ] as const
    for (const [port, method, target] of targets) {
      const request = await sign(method, target, method === 'PUT' ? 'photo' : '')
      const { status, body } = await requestOnce(port, bytesOf(request))
      expect([status, body.toString()], target).toEqual([
        400,
        expect.stringMatching(/<Error><Code>NOT_S3_ENDPOINT<\/Code><Message>.*--s3/),
      ])
    }
    for await (const { info } of store.scan()) expect(info.name).not.toContain('new')
  })

  test('gets the S3 address at the plain port while it is served, but not at the gateway', async () => {
    const { ports, coordinator } = await sharedListeners()
    const request = bytesOf(await prepare('GET', '/photos/cat', { user: 'wendy' }))
    const messageAt = async (port: number) => (await requestOnce(port, request)).body.toString()
    const s3 = await coordinator.listenS3(address)
    expect(await messageAt(ports.plain)).toContain(`http://127.0.0.1:${s3.port}`)
    expect(await messageAt(ports.gateway)).not.toContain('127.0.0.1')
    const combined = await coordinator.listenCombined(address)
    expect(await messageAt(ports.plain)).toContain(`http://127.0.0.1:${combined.port}`)
    expect(await messageAt(ports.admin)).toContain(`http://127.0.0.1:${combined.port}`)
    await Promise.all([s3.drain(), combined.drain()])
    expect(await messageAt(ports.plain)).not.toContain('127.0.0.1')
  })

  test('is not confused with a name or a gateway signature that looks similar', async () => {
    const { ports } = await sharedListeners()
    for (const target of ['/a%3FX-Amz-Signature=1', '/a?Signature=1', '/a&X-Amz-Signature=1'])
      expect((await send(ports.store, 'PUT', target, { body: 'x' })).status, target).toBe(201)
    const headers = { Authorization: `AWS wendy:${'ab'.repeat(64)}` }
    expect((await send(ports.gateway, 'GET', '/ping/', { headers })).status).toBe(200)
  })
})
