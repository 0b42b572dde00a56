// One client takes all the capacity it can, and another is still served. Each has its own address.
// @module-tag linux
import { smallCluster } from '@backpack/test-cluster/small-cluster'
import { setTimeout } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { send } from '@backpack/test-cluster/http-request'
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { smallGateway } from '../gateway/small-gateway.js'

const greedy = '127.0.0.2'
const other = '127.0.0.3'

/** Gets a request admitted whose body never arrives. */
async function hold(port: number, start: string, from: string, ...headers: string[]): Promise<RawConnection> {
  const connection = await RawConnection.open(port, { from })
  const lines = [`${start} HTTP/1.1`, 'Host: a', 'Content-Length: 14', 'Expect: 100-continue', ...headers]
  connection.write(`${lines.join('\r\n')}\r\n\r\n`)
  expect((await connection.read())?.status).toBe(100)
  return connection
}

test('one client’s uploads do not lock out those of another', async () => {
  const gateway = await smallGateway({ nodesPerShard: [1], limits: { uploadsMax: 4 } })
  for (let count = 0; count < 4; count++) await hold(gateway.port, `PUT /held-${count}`, greedy)
  const put = async (from: string) => [
    (await send(gateway.port, 'PUT', '/cat', { body: 'meow', from })).status,
    (await send(gateway.gatewayPort, 'PUT', '/upload/1/cat', { body: 'meow', from })).status,
  ]
  expect([await put(greedy), await put(other)]).toEqual([
    [503, 503],
    [200, 200],
  ])
})

test('one client’s bulk deletes do not lock out those of another', async () => {
  const { gatewayPort: port } = await smallGateway({ nodesPerShard: [1] })
  for (let count = 0; count < 8; count++) await hold(port, 'POST /bulk_delete/1', greedy)
  const bulk = async (from: string) =>
    (await send(port, 'POST', '/bulk_delete/1', { body: '{"keys":["a"]}', from })).status
  expect([await bulk(greedy), await bulk(other)]).toEqual([503, 200])
})

test('behind a trusted proxy the clients are told apart by the addresses that it forwards', async () => {
  const proxy = { 'trusted-proxies': [greedy, '10.0.0.0/8'] }
  const { gatewayPort: port } = await smallGateway({ nodesPerShard: [1], limits: { uploadsMax: 1 }, proxy })
  await hold(port, 'PUT /upload/1/held', greedy, 'X-Forwarded-For: 192.0.2.1')
  const put = async (from: string, addresses: string) => {
    const headers = { 'X-Forwarded-For': addresses }
    return (await send(port, 'PUT', '/upload/1/cat', { body: 'meow', from, headers })).status
  }
  expect(await put(greedy, '192.0.2.1')).toBe(503)
  // Addresses that the client supplied come before those that the proxies added.
  expect(await put(greedy, '192.0.2.9, 192.0.2.1, 10.1.1.1')).toBe(503)
  expect(await put(greedy, '192.0.2.1, 192.0.2.2')).toBe(200)
  expect(await put(other, '192.0.2.1')).toBe(200)
})

test('an upload may stall for longer than a reader, at both listeners', async () => {
  const gateway = await smallGateway({ nodesPerShard: [1], limits: { stalledMs: 200 } })
  const phones = await Promise.all([
    hold(gateway.port, 'PUT /phone', other),
    hold(gateway.gatewayPort, 'PUT /upload/1/phone', other),
  ])
  for (const phone of phones) phone.write('half of ')
  await setTimeout(1_000)
  for (const phone of phones) phone.write('a body')
  for (const phone of phones) expect((await phone.read())?.status).toBe(200)
})

test('an upload that stalls for long gets 408', async () => {
  const { port } = await smallCluster({ nodesPerShard: [1], limits: { bodySilenceMs: 300 } })
  const phone = await hold(port, 'PUT /phone', other)
  expect((await phone.read())?.status).toBe(408)
})
