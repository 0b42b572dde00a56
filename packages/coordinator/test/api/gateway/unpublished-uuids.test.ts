// Signatures are bound to one store even before the model has its UUID, as in the first seconds of a new cluster.
import { addServer } from '@backpack/cluster-model'
import { send } from '@backpack/test-cluster/http-request'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { until } from '@backpack/test-cluster/until'
import { createServer } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { crc32 } from 'node:zlib'
import { expect, onTestFinished, test, vi } from 'vitest'
import { StoreUuids } from '../../../src/core/nodes/store-uuids.js'
import { aclLine, type SmallGateway, smallGateway } from './small-gateway.js'

const clusterSecret = 'the secret of the daemons'
const redirectToken = 'a redirect token of many letters'

/** Shard 1 is open, and shard 2 has an access list. No UUID is ever published. */
function newCluster(secret: { clusterSecret?: string }): Promise<SmallGateway> {
  const publish = vi.spyOn(StoreUuids.prototype, 'publish').mockResolvedValue()
  onTestFinished(() => publish.mockRestore())
  return smallGateway({
    nodesPerShard: [1, 1],
    acls: { 2: [aclLine('mary', 'write')] },
    proxy: { 'redirect-port': 'node', 'redirect-token': redirectToken },
    options: secret,
    daemonOptions: { ...secret, redirectToken, refuseUnsignedReads: secret.clusterSecret !== undefined },
  })
}

function portOf(cluster: SmallGateway, id: string): number {
  return Number(new URL(cluster.node(id).url).port)
}

/** Puts a proxy before store 11. Returns the requests that pass through it. */
async function recordRequests(cluster: SmallGateway) {
  const requests: { method: string; target: string; headers: Record<string, string>; body: Buffer }[] = []
  const proxy = createServer((request, response) => {
    const { method = '', url: target = '' } = request
    const headers = request.headers as Record<string, string>
    buffer(request)
      .then(async (body) => {
        requests.push({ method, target, headers, body })
        const reply = await send(portOf(cluster, '11'), method, target, { headers, body })
        response.writeHead(reply.status, { ...reply.headers, connection: 'keep-alive' }).end(reply.body)
      })
      .catch(() => response.destroy())
  })
  const url = `http://127.0.0.1:${await listenOnFreePort(proxy)}`
  await addServer(cluster.tree, { id: '11', url, ifExists: 'update' }, {})
  await until(() => cluster.coordinator.snapshot.servers.get('11')?.url === url, 'the proxy is in the model')
  return requests
}

test.each([{ clusterSecret }, {}])(
  'with %j, a redirect grants no access on another shard',
  async (secret) => {
    const cluster = await newCluster(secret)
    await cluster.node('11').store.put('photo', Buffer.from('public'))
    await cluster.node('21').store.put('photo', Buffer.from('private'))
    const redirect = await send(cluster.gatewayPort, 'GET', '/redirect/1/photo')
    const { pathname, search } = new URL(redirect.headers.location ?? '')
    const signed = Object.entries(redirect.headers).filter(([name]) => /^x-ell-|^authorization$/.test(name))
    const headers = Object.fromEntries(signed) as Record<string, string>
    const statusesAt = async (id: string) => [
      (await send(portOf(cluster, id), 'GET', pathname + search)).status,
      (await send(portOf(cluster, id), 'GET', pathname, { headers })).status,
    ]
    expect(await statusesAt('11')).toEqual([200, 200])
    expect(await statusesAt('21')).toEqual([403, 403])
  },
)

test('a recorded upload is refused with another body, and at another store', async () => {
  const cluster = await newCluster({ clusterSecret })
  const requests = await recordRequests(cluster)
  expect((await send(cluster.gatewayPort, 'POST', '/upload/1/photo', { body: 'a photo' })).status).toBe(200)
  const {
    target = '',
    headers = {},
    body = Buffer.alloc(0),
  } = requests.find(({ method }) => method === 'PUT') ?? {}
  // Adding the polynomial of CRC-32 does not change the checksum.
  const polynomial = [0x41, 0x06, 0x71, 0xdb, 0x01]
  const forged = Buffer.from(body.map((byte, at) => byte ^ (polynomial[at] ?? 0)))
  expect(crc32(forged)).toBe(crc32(body))
  const original = await send(portOf(cluster, '11'), 'PUT', target, { headers, body })
  const otherBody = await send(portOf(cluster, '11'), 'PUT', target, { headers, body: forged })
  const otherStore = await send(portOf(cluster, '21'), 'PUT', target, { headers, body })
  expect([original, otherBody, otherStore].map(({ status }) => status)).toEqual([204, 403, 403])
})

test.each([
  ['the gateway', 'gatewayPort', '/get/1/photo'],
  ['the plain listener', 'port', '/1:photo'],
] as const)('a recorded read through %s is refused at another store', async (_, port, path) => {
  const cluster = await newCluster({ clusterSecret })
  await cluster.node('11').store.put('photo', Buffer.from('public'))
  await cluster.node('21').store.put('photo', Buffer.from('private'))
  const requests = await recordRequests(cluster)
  expect((await send(cluster[port], 'GET', path)).body.toString()).toBe('public')
  const { headers = {} } = requests.find(({ target }) => target === '/photo') ?? {}
  expect(headers).toHaveProperty('x-backpack-signature')
  expect((await send(portOf(cluster, '21'), 'GET', '/photo', { headers })).status).toBe(403)
})
