// What an unauthorized client learns about a protected cluster: no bucket, no name and no address.
import type { Task } from '@backpack/cluster-model'
import { describe, expect, it } from 'vitest'
import { type BufferedResponse, jsonOf, send } from '@backpack/test-cluster/http-request'
import type { LookupResult } from '../../../src/api/gateway/handlers/lookup.js'
import { falseNode } from '../../helpers/false-node.js'
import { aclLine, authorizationOf, linkOf, type SmallGateway, smallGateway } from './small-gateway.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const acls = { 1: [aclLine('rita'), aclLine('wendy', 'write')] }

const guardedGateway = sharedFixture(() => smallGateway({ nodesPerShard: [1, 1], acls }))

/** What a client sees of a response, without the time. */
function seen({ status, headers, body }: BufferedResponse) {
  const { date: _date, ...others } = headers
  return { status, headers: others, said: body.toString() }
}

function request(
  gateway: SmallGateway,
  method: string,
  path: string,
  user?: string,
): Promise<BufferedResponse> {
  const headers = user === undefined ? {} : { Authorization: authorizationOf({ user, method, path }) }
  return send(gateway.gatewayPort, method, path, { headers, ...(method === 'PUT' ? { body: 'x' } : {}) })
}

describe('a protected bucket', () => {
  it.each([
    ['GET', '/get/BUCKET/a'],
    ['GET', '/get/BUCKET'],
    ['HEAD', '/get/BUCKET/a'],
    ['GET', '/lookup/BUCKET/a'],
    ['GET', '/redirect/BUCKET/a'],
    ['PUT', '/upload/BUCKET/a'],
    ['POST', '/delete/BUCKET/a'],
    ['POST', '/bulk_delete/BUCKET'],
    ['DELETE', '/get/BUCKET/a'],
  ])('is refused like one that does not exist: %s %s', async (method, path) => {
    const gateway = await guardedGateway()
    // Somebody who is not listed, a user of another bucket, and a listed user without the right.
    const users = [undefined, 'mary', ...(method === 'PUT' || method === 'POST' ? ['rita'] : [])]
    for (const user of users) {
      const guarded = seen(await request(gateway, method, path.replace('BUCKET', '1'), user))
      const missing = seen(await request(gateway, method, path.replace('BUCKET', '7'), user))
      expect(missing, user).toEqual(guarded)
    }
  })

  it('that does not exist is named where every bucket is open', async () => {
    const gateway = await smallGateway({ nodesPerShard: [1] })
    const result = await request(gateway, 'GET', '/get/7/a')
    expect([result.status, result.body.toString()]).toEqual([400, 'There is no bucket "7"\n'])
  })
})

describe('the address of a store', () => {
  const serversIn = ({ info }: LookupResult) => info.map(({ server }) => server)

  it('is shown to users who signed, not to everybody who may upload and read', async () => {
    const everybody = aclLine('*', 'unsigned', 'write')
    const gateway = await smallGateway({ nodesPerShard: [1, 1], acls: { 1: [everybody, ...acls[1]] } })
    const address = gateway.node('11').url.replace('http://', '')
    for (const [user, bucket, shown] of [
      ['wendy', 1, address],
      [undefined, 1, ''],
      ['*', 1, ''],
      [undefined, 2, ''],
      ['wendy', 2, ''],
    ] as const) {
      const uploaded = await request(gateway, 'PUT', `/upload/${bucket}/a`, user)
      expect(serversIn(jsonOf<{ reply: LookupResult }>(uploaded).reply)).toEqual([shown])
      const found = await request(gateway, 'GET', `/lookup/${bucket}/a`, user)
      expect(serversIn(jsonOf<LookupResult>(found))).toEqual([shown])
    }
  })

  it('is not shown to the holder of a link', async () => {
    const { gatewayPort } = await guardedGateway()
    const follow = (method: string, path: string) =>
      send(
        gatewayPort,
        method,
        linkOf({ user: 'wendy', method, path }),
        method === 'PUT' ? { body: Buffer.from('x') } : {},
      )
    expect(serversIn(jsonOf<{ reply: LookupResult }>(await follow('PUT', '/upload/1/linked')).reply)).toEqual(
      [''],
    )
    expect(serversIn(jsonOf<LookupResult>(await follow('GET', '/lookup/1/linked')))).toEqual([''])
  })

  it('is in no error response', async () => {
    const sick = await falseNode((_request, response) => void response.writeHead(503).end())
    const gateway = await smallGateway({ otherNodes: { 12: sick } })
    await gateway.node('11').store.put('a', Buffer.from('x'))
    const responses = [
      await request(gateway, 'GET', '/lookup/1/a'),
      await request(gateway, 'GET', '/lookup/1/b'),
      await send(gateway.gatewayPort, 'PUT', '/upload/1/a', {
        headers: { 'Content-Type': `a/${'b'.repeat(300)}` },
        body: 'x',
      }),
    ]
    expect(responses.map(({ status }) => status)).toEqual([200, 503, 400])
    expect(responses[2]?.body.toString()).toContain('A content type must have the form')
    for (const { body } of responses) expect(body.toString()).not.toContain('127.0.0.1')
  })
})

describe('parked tasks', () => {
  it('are shown to those who may read their shard, and all to administrators', async () => {
    const admins = [aclLine('root', 'admin')]
    const gateway = await smallGateway({ nodesPerShard: [2, 2], acls, admins })
    const { queue, port } = gateway
    const task = (path: string, to: string, shard?: string): Task => {
      return { op: 'copy', shard, path, version: undefined, from: [], to }
    }
    // Tasks that were pushed by hand do not name their shard.
    await queue.push([
      task('/guarded', '12', '1'),
      task('/by-hand', '12'),
      task('/open', '22', '2'),
      task('/open-by-hand', '22'),
      task('/lost', '99'),
    ])
    for (const { id } of await queue.claim({ limit: 9, leaseMs: 60_000 })) await queue.park(id, 'lost')
    const pathsFor = async (user?: string) => {
      const path = '/-/queue/parked'
      const headers =
        user === undefined ? {} : { Authorization: authorizationOf({ user, method: 'GET', path }) }
      const { parked } = jsonOf<{ parked: { task: Task }[] }>(await send(port, 'GET', path, { headers }))
      return parked.map((each) => each.task.path).sort()
    }
    expect(await pathsFor()).toEqual(['/open', '/open-by-hand'])
    expect(await pathsFor('mary')).toEqual(['/open', '/open-by-hand'])
    expect(await pathsFor('rita')).toEqual(['/by-hand', '/guarded', '/open', '/open-by-hand'])
    expect(await pathsFor('root')).toEqual(['/by-hand', '/guarded', '/lost', '/open', '/open-by-hand'])
  })
})
