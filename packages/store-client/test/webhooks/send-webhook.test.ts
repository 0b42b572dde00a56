import { Secret } from '@backpack/protocol'
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import dns from 'node:dns/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { sendWebhook } from '../../src/webhooks/send-webhook.js'
import { isPrivateHost } from '../../src/webhooks/webhook-connections.js'

/** A receiver that responds with this text, and leaves the connection open. */
async function receiverOf(response: string) {
  const requests: string[] = []
  const server = createServer((socket) => {
    socket
      .on('error', () => undefined)
      .once('data', (data) => {
        requests.push(String(data))
        socket.write(response)
      })
    onTestFinished(() => void socket.destroy())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, requests }
}

const post = (url: string) => sendWebhook(new Secret(url), { json: {} })
const exchangeWith = async (response: string) => post(`http://${(await receiverOf(response)).host}/`)
const responseOf = (head: string, body = '') =>
  `HTTP/1.1 ${head}\r\nContent-Length: ${body.length}\r\n\r\n${body}`

test('a receiver that switches protocols has not accepted the request', async () => {
  const response = 'HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n'
  await expect(exchangeWith(response)).rejects.toMatchObject({ name: 'WebhookError' })
})

test('the status counts although the body is malformed or endless', async () => {
  const head = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n'
  await expect(exchangeWith(`${head}no chunk\r\n`)).resolves.toBe('')
  await expect(exchangeWith(`${head}ffffff\r\n${'x'.repeat(100_000)}`)).resolves.toMatch(/^x+$/)
})

test('a refusal quotes the response as text, without the secrets of the URL', async () => {
  const page = "<h1>Field 'message' is required</h1>\n/message?token=A1b2C3 by 50%off\u001b[2J"
  const { host, requests } = await receiverOf(responseOf('400 Bad Request', page))
  await expect(post(`http://me:50%off@${host}/message?token=A1b2C3`)).rejects.toThrow(
    /400: "Field 'message' is required …\?token=… by …\\/,
  )
  expect(requests[0]).toContain(`Basic ${btoa('me:50%off')}`)
})

test('a refusal does not quote the token of the header Authorization', async () => {
  const { host, requests } = await receiverOf(responseOf('401 Unauthorized', 'Unknown token tk_abc123'))
  const sending = sendWebhook(new Secret(`http://${host}/`), {
    authorization: new Secret('Bearer tk_abc123'),
  })
  await expect(sending).rejects.toThrow('"Unknown token …"')
  expect(requests[0]).toContain('Authorization: Bearer tk_abc123')
})

test.each([
  ['7', 7_000],
  ['Thu, 01 Jan 2015 00:00:09 GMT\r\nDate: Thu, 01 Jan 2015 00:00:00 GMT', 9_000],
  ['999999', 240_000],
  ['soon', 0],
])('Retry-After: %j means %i ms', async (value, retryAfterMs) => {
  await expect(exchangeWith(responseOf(`429 Slow\r\nRetry-After: ${value}`))).rejects.toMatchObject({
    retryAfterMs,
  })
})

test('the proxy gets the requests for public hosts, and none for private ones', async () => {
  const proxy = await receiverOf(responseOf('403 Forbidden', 'by the proxy'))
  onTestFinished(() => void (vi.unstubAllEnvs(), vi.restoreAllMocks()))
  for (const name of ['http_proxy', 'https_proxy']) vi.stubEnv(name, proxy.host)
  for (const name of ['no_proxy', 'NO_PROXY']) vi.stubEnv(name, '')
  expect(await exchangeWith(responseOf('200 OK', 'direct'))).toBe('direct')
  // Classifying an address sends nothing.
  const hosts = ['localhost', '10.1.2.3', '[fd00::1]', '[::ffff:192.168.0.1]', '192.0.2.1']
  expect(await Promise.all(hosts.map((host) => isPrivateHost(new URL(`http://${host}`))))).toEqual([
    true,
    true,
    true,
    true,
    false,
  ])

  vi.spyOn(dns, 'lookup').mockRejectedValue(new Error('Only the proxy resolves public names'))
  await expect(post('http://chat.invalid/hook')).rejects.toThrow('by the proxy')
  await expect(post('https://chat.invalid/hook')).rejects.toThrow('through https_proxy')
  expect(proxy.requests.map((text) => text.split(' HTTP')[0])).toEqual([
    'POST http://chat.invalid/hook',
    'CONNECT chat.invalid:443',
  ])
  expect(await isPrivateHost(new URL('http://app:3000'))).toBe(true)
})

test('an abort closes a connection whose handshake hangs', async () => {
  const server = createServer()
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const abort = new AbortController()
  const sending = sendWebhook(new Secret(`https://127.0.0.1:${(server.address() as AddressInfo).port}/`), {
    signal: abort.signal,
  })
  const [socket] = (await once(server, 'connection')) as [Socket]
  socket.on('error', () => undefined).resume()
  abort.abort(new Error('Stopping'))
  await expect(sending).rejects.toThrow('Stopping')
  await expect.poll(() => socket.closed, { timeout: 10_000 }).toBe(true)
})

test.each([
  ['a forwarded request', 'http', ''],
  ['the request for a tunnel', 'https', ''],
  ['the handshake in a tunnel', 'https', 'HTTP/1.1 200 OK\r\n\r\n'],
])('an abort closes the connection to a proxy while %s hangs', async (_what, scheme, response) => {
  const proxy = createServer()
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void (proxy.close(), vi.unstubAllEnvs(), vi.restoreAllMocks()))
  vi.stubEnv(`${scheme}_proxy`, `127.0.0.1:${(proxy.address() as AddressInfo).port}`)
  for (const name of ['no_proxy', 'NO_PROXY']) vi.stubEnv(name, '')
  vi.spyOn(dns, 'lookup').mockRejectedValue(new Error('Only the proxy resolves public names'))
  const abort = new AbortController()
  const sending = sendWebhook(new Secret(`${scheme}://chat.invalid/`), { signal: abort.signal })
  const [socket] = (await once(proxy, 'connection')) as [Socket]
  await once(
    socket.on('error', () => undefined),
    'data',
  )
  if (response !== '') {
    socket.write(response)
    await once(socket, 'data')
  }
  abort.abort(new Error('Stopping'))
  await expect(sending).rejects.toThrow('Stopping')
  await expect.poll(() => socket.closed, { timeout: 9_000 }).toBe(true)
})
