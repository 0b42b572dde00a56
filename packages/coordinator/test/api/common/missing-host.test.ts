// An HTTP/1.1 request needs a Host (RFC 9112, 3.2): without one it is rejected like any other, in the error format of the
// listener.
import { expect, test } from 'vitest'
import { headerOf, RawConnection, requestOnce } from '@backpack/test-cluster/raw-http'
import { smallGateway } from '../gateway/small-gateway.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const sharedGateway = sharedFixture(() => smallGateway({ proxy: { headers: { 'X-Frame-Options': 'DENY' } } }))

const targets = ['GET /get/1/none', 'PUT /upload/1/x', 'GET /stat/', 'GET /no-such-file']

test.each(targets)('the gateway refuses %s in text, with its configured headers', async (target) => {
  const { gatewayPort } = await sharedGateway()
  const response = await requestOnce(gatewayPort, `${target} HTTP/1.1\r\nContent-Length: 1\r\n\r\nx`)
  expect(response.status).toBe(400)
  expect(headerOf(response, 'X-Frame-Options')).toBe('DENY')
  expect(headerOf(response, 'Content-Type')).toBe('text/plain; charset=utf-8')
  expect(response.body.toString()).toMatch(/one Host.*\n$/)
})

test('the plain listener rejects it in JSON, and ignores what follows', async () => {
  const { port } = await sharedGateway()
  for (const target of ['/1:none', '/-/live', '/stats']) {
    const connection = await RawConnection.open(port)
    connection.write(`GET ${target} HTTP/1.1\r\n\r\nGET /-/live HTTP/1.1\r\nHost: x\r\n\r\n`)
    const response = await connection.read()
    expect([response?.status, JSON.parse(response?.body.toString() ?? '')]).toEqual([
      400,
      { error: 'A request must have exactly one Host header (RFC 9112, 3.2)', code: 'BAD_REQUEST' },
    ])
    expect((await connection.ended()).length).toBe(0)
  }
})

test('HTTP/1.0 needs no Host, and an empty one counts as present', async () => {
  const { gatewayPort, port } = await sharedGateway()
  for (const head of ['GET /ping/ HTTP/1.0\r\n\r\n', 'GET /ping/ HTTP/1.1\r\nHost:\r\n\r\n']) {
    expect((await requestOnce(gatewayPort, head)).status).toBe(200)
  }
  expect((await requestOnce(port, 'GET /-/live HTTP/1.0\r\n\r\n')).status).toBe(200)
})

test('CONNECT is a wrong method: 400 at the gateway, as in Backrunner, 405 at the plain listener', async () => {
  const { gatewayPort, port } = await sharedGateway()
  const connect = 'CONNECT photos:80 HTTP/1.1\r\nHost: photos:80\r\n\r\n'
  const response = await requestOnce(gatewayPort, connect)
  expect([response.status, headerOf(response, 'X-Frame-Options')]).toEqual([400, 'DENY'])
  expect(response.body.toString()).toBe('This method is not served\n')
  const plain = await requestOnce(port, connect)
  expect([plain.status, JSON.parse(plain.body.toString())]).toMatchObject([
    405,
    { code: 'METHOD_NOT_ALLOWED' },
  ])
})
