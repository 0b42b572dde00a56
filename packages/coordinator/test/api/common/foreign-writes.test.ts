// Cross-site requests from a browser change nothing at any listener. Programs and same-origin pages may write.
import { send } from '@backpack/test-cluster/http-request'
import { describe, expect, it } from 'vitest'
import { type SmallGateway, smallGateway } from '../gateway/small-gateway.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

/** One write of each kind, in an order in which each would succeed. */
function writesOf(gateway: SmallGateway) {
  const { port, gatewayPort } = gateway
  const store = gateway.node('11').port
  return [
    [gatewayPort, 'POST', '/upload/1/a'],
    [gatewayPort, 'PUT', '/nobucket_upload/a'],
    [gatewayPort, 'POST', '/bulk_delete/1'],
    [gatewayPort, 'POST', '/delete/1/a'],
    [gatewayPort, 'POST', '/update_local_config/'],
    [port, 'PUT', '/a'],
    [port, 'POST', '/-/queue/retry'],
    [port, 'DELETE', '/1:a'],
    [port, 'POST', '/-/undelete/1:a'],
    [store, 'PUT', '/a'],
    [store, 'DELETE', '/a'],
    [store, 'POST', '/-/undelete/a'],
  ] as const
}

const own = 'photos.example:8080'

const foreign: readonly Readonly<Record<string, string>>[] = [
  { 'Sec-Fetch-Site': 'cross-site', Origin: 'https://other.example' },
  { 'Sec-Fetch-Site': 'same-site', Origin: 'http://photos.example:3000' },
  { 'Sec-Fetch-Site': 'cross-site', Origin: `http://${own}` },
  { 'Sec-Fetch-Site': 'cross-site' },
  { 'Sec-Fetch-Site': 'unheard of' },
  { Origin: 'http://other.example' },
  { Origin: 'http://photos.example:3000' },
  { Origin: 'http://photos.example' },
  { Origin: 'null' },
  { Origin: '' },
  { Origin: 'http://other.example', 'X-Forwarded-Host': 'other.example' },
]

const ours: readonly Readonly<Record<string, string>>[] = [
  {},
  { 'Sec-Fetch-Mode': 'cors' },
  { 'Sec-Fetch-Site': 'same-origin', Origin: 'https://photos.example' },
  { 'Sec-Fetch-Site': 'none' },
  { Origin: `http://${own}` },
  { Origin: `https://${own}` },
]

const emptyGateway = sharedFixture(() => smallGateway({ nodesPerShard: [1] }))

const writtenGateway = sharedFixture(() => smallGateway({ nodesPerShard: [1] }))

describe('a write', () => {
  it.each(foreign)('from a cross-site page is rejected everywhere: %j', async (headers) => {
    const gateway = await emptyGateway()
    for (const [port, method, target] of writesOf(gateway)) {
      const response = await send(port, method, target, { headers: { Host: own, ...headers }, body: 'x' })
      expect([target, response.status, response.body.toString()]).toEqual([
        target,
        403,
        expect.stringContaining('cross-origin write'),
      ])
    }
    expect(await gateway.node('11').read('a')).toBeUndefined()
  })

  it.each(ours)('from a program or a same-origin page is accepted: %j', async (headers) => {
    const gateway = await writtenGateway()
    for (const [port, method, target] of writesOf(gateway)) {
      const response = await send(port, method, target, { headers: { Host: own, ...headers }, body: 'x' })
      expect(response.body.toString(), target).not.toContain('cross-origin write')
    }
  })

  it('from an origin that the gateway allows is accepted there, and nowhere else', async () => {
    const origin = 'https://www.example'
    const gateway = await smallGateway({
      nodesPerShard: [1],
      proxy: { headers: { 'access-control-allow-origin': origin } },
    })
    const put = async (port: number, target: string, from: string) => {
      const headers = { Origin: from, 'Sec-Fetch-Site': 'cross-site' }
      return (await send(port, 'PUT', target, { headers, body: 'x' })).status
    }
    expect(await put(gateway.gatewayPort, '/upload/1/a', origin)).toBe(200)
    expect(await put(gateway.gatewayPort, '/upload/1/a', 'https://other.example')).toBe(403)
    expect(await put(gateway.port, '/a', origin)).toBe(403)
  })
})
