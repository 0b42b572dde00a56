// A client is idle when it does nothing, never while it waits for a node.
import { expect, test } from 'vitest'
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { send } from '@backpack/test-cluster/http-request'
import { falseNode } from '../../helpers/false-node.js'
import { smallGateway } from './small-gateway.js'

/** A process that gets no CPU for this long would lose a connection before it has read its request. */
const idleSeconds = 2

test('a lookup and an upload whose node takes longer than idle-timeout get their responses', async () => {
  let puts = 0
  const slow = await falseNode((request, response) => {
    request.resume()
    if (request.method === 'PUT') puts++
    const status = request.method === 'PUT' ? 507 : 404
    setTimeout(() => response.writeHead(status).end(), 2.25 * idleSeconds * 1_000)
  })
  const { gatewayPort } = await smallGateway({
    nodesPerShard: [1],
    otherNodes: { 11: slow },
    proxy: { 'idle-timeout': idleSeconds },
    limits: { readSilenceMsMax: 3_600_000 },
  })
  const [lookup, upload] = await Promise.all([
    send(gatewayPort, 'GET', '/lookup/1/x'),
    send(gatewayPort, 'PUT', '/upload/1/y', { body: Buffer.alloc(3_000_000) }),
  ])
  expect([lookup.status, upload.status >= 500, puts]).toEqual([404, true, 1])
})

test('a small and a large upload whose clients stall are aborted after idle-timeout', async () => {
  const gateway = await smallGateway({
    nodesPerShard: [1],
    proxy: { 'idle-timeout': idleSeconds },
    // So that the minimum rate does not abort them.
    limits: { bodyWindowMs: 3_600_000 },
  })
  const fallSilent = async (sizeBytes: number) => {
    const client = await RawConnection.open(gateway.gatewayPort)
    client.write(`PUT /upload/1/x HTTP/1.1\r\nHost: x\r\nContent-Length: ${sizeBytes}\r\n\r\nhalf`)
    await client.ended()
  }
  await Promise.all([100, 3_000_000].map(fallSilent))
  expect(await gateway.node('11').read('x')).toBeUndefined()
})
