// A browser's preflight request before an upload from a page of another origin.
import { describe, expect, it } from 'vitest'
import { send } from '@backpack/test-cluster/http-request'
import { aclLine, smallGateway } from './small-gateway.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const requested = {
  Origin: 'https://photos.example.com',
  'Access-Control-Request-Method': 'PUT',
  'Access-Control-Request-Headers': 'content-type,x-ell-ttl',
}

function gatewayWith(headers: Readonly<Record<string, string>>) {
  return smallGateway({ nodesPerShard: [1], acls: { 1: [aclLine('mary', 'write')] }, proxy: { headers } })
}

const openGateway = sharedFixture(() => gatewayWith({ 'Access-Control-Allow-Origin': '*' }))

describe('a CORS preflight', () => {
  it('needs no signature when other origins are allowed', async () => {
    const { gatewayPort } = await gatewayWith({ 'Access-Control-Allow-Origin': '*', 'X-Ours': 'yes' })
    const response = await send(gatewayPort, 'OPTIONS', '/upload/1/a', { headers: requested })
    expect([response.status, response.body.length]).toEqual([204, 0])
    expect(response.headers).toMatchObject({
      allow: 'POST, PUT',
      'access-control-allow-origin': '*',
      'access-control-allow-methods': 'POST, PUT',
      'access-control-allow-headers': 'content-type,x-ell-ttl',
      'x-ours': 'yes',
    })
    const toRead = await send(gatewayPort, 'OPTIONS', '/get/1/a', {
      headers: { Origin: requested.Origin, 'Access-Control-Request-Method': 'GET' },
    })
    expect(toRead.headers).toMatchObject({
      allow: 'GET, HEAD',
      'access-control-allow-headers': 'Authorization, Content-Type',
    })
  })

  it('returns the configured values, where there are any', async () => {
    const { gatewayPort } = await gatewayWith({
      'access-control-allow-origin': 'https://photos.example.com',
      'access-control-allow-methods': 'PUT',
      'access-control-allow-headers': 'content-type',
      'access-control-max-age': '600',
    })
    const response = await send(gatewayPort, 'OPTIONS', '/upload/1/a', { headers: requested })
    expect(response.status).toBe(204)
    expect(response.headers).toMatchObject({
      'access-control-allow-origin': 'https://photos.example.com',
      'access-control-allow-methods': 'PUT',
      'access-control-allow-headers': 'content-type',
      'access-control-max-age': '600',
    })
  })

  it('is rejected as a wrong method when no other origin is allowed', async () => {
    const { gatewayPort } = await gatewayWith({ 'X-Ours': 'yes' })
    const response = await send(gatewayPort, 'OPTIONS', '/upload/1/a', { headers: requested })
    expect(response.status).toBe(400)
    expect(response.headers).not.toHaveProperty('access-control-allow-methods')
  })

  it('needs an origin and a method, or OPTIONS is rejected as a wrong method', async () => {
    const { gatewayPort } = await openGateway()
    const { Origin, 'Access-Control-Request-Method': method } = requested
    for (const headers of [{}, { Origin }, { 'Access-Control-Request-Method': method }]) {
      const response = await send(gatewayPort, 'OPTIONS', '/upload/1/a', { headers })
      expect([response.status, response.headers['allow']]).toEqual([400, 'POST, PUT'])
    }
  })

  it('grants no write access', async () => {
    const { gatewayPort } = await openGateway()
    const put = await send(gatewayPort, 'PUT', '/upload/1/a', { headers: requested, body: Buffer.from('x') })
    // A page can read the reason: error responses have the configured headers too.
    expect([put.status, put.headers['access-control-allow-origin']]).toEqual([403, '*'])
  })
})
