import { HttpNodeClient } from '@backpack/store-client'
import { proveIdentity, Secret } from '@backpack/protocol'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, test } from 'vitest'
import { Store } from '../../src/index.js'
import { runDaemon } from '../helpers/daemon.js'

test.each([
  ['a fence of 1.x', { 'X-Backpack-Fence': 'model=1' }, 1],
  ['a signature of 1.x', { 'X-Backpack-Signature': 'any' }, 1],
  ['a later number', { 'X-Backpack-Protocol': '3' }, 3],
])('a store refuses a request with %s', async (_, headers, number) => {
  const store = await Store.open({ path: temporaryDirectory() })
  await store.put('a', Buffer.from('photo'))
  const daemon = await runDaemon({ store })
  for (const request of [{ method: 'GET' }, { method: 'PUT', body: 'other' }, { method: 'DELETE' }]) {
    const response = await fetch(new URL('/a', daemon.url), { ...request, headers })
    expect([response.status, await response.text()]).toEqual([
      503,
      expect.stringContaining(`has protocol ${number}`),
    ])
  }
  expect(await (await fetch(new URL('/a', daemon.url))).text()).toBe('photo')
  expect(await (await fetch(new URL('/-/stats', daemon.url))).json()).toMatchObject({ protocol: 2 })
})

test.each([undefined, new Secret('a cluster secret of some length')])(
  'a store of 1.x counts as unreachable, with the cause (secret: %s)',
  async (clusterSecret) => {
    const uuid = randomUUID()
    await using server = createServer((request, response) => {
      const challenge = new URL(request.url!, 'http://any').searchParams.get('challenge')
      const proof = clusterSecret && challenge && proveIdentity(clusterSecret, uuid, challenge)
      response.end(JSON.stringify({ uuid, proof, usedBytes: 0 }))
    }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const { port } = server.address() as AddressInfo
    await using client = new HttpNodeClient({ clusterSecret })
    const node = { id: '1', host: '127.0.0.1', port, url: `http://127.0.0.1:${port}`, storeUuid: uuid }
    await expect(client.getJson(node, '/-/stats')).rejects.toMatchObject({
      code: 'NODE_AWAY',
      message: expect.stringContaining('it has protocol 1') as string,
    })
  },
)
