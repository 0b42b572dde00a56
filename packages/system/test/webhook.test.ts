import { Secret } from '@backpack/protocol'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { sendWebhook, WebhookConnections } from '../src/webhook.js'

/** Sends a request to a receiver that responds with this text, and leaves the connection open. */
async function exchangeWith(response: string): Promise<void> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined).once('data', () => socket.write(response))
    onTestFinished(() => void socket.destroy())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const connections = new WebhookConnections()
  onTestFinished(() => (connections.close(), void server.close()))
  const url = new Secret(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`)
  return sendWebhook(url, { json: {}, connections })
}

test('a receiver that switches protocols has not accepted the request', async () => {
  const response = 'HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n'
  await expect(exchangeWith(response)).rejects.toMatchObject({ code: 'HTTP_101' })
})

test('the status counts although the body is malformed or endless', async () => {
  const head = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n'
  await expect(exchangeWith(`${head}no chunk\r\n`)).resolves.toBeUndefined()
  await expect(exchangeWith(`${head}ffffff\r\n${'x'.repeat(100_000)}`)).resolves.toBeUndefined()
})
