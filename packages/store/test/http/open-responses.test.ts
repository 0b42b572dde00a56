// Responses that hold memory until they are read.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { expect, test } from 'vitest'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { OpenResponses } from '../../src/http/routes/digest-routes.js'
import { get } from './corpus-request.js'

const more = Buffer.alloc(1_000_000)

test('past the maximum the oldest response waiting for its client is aborted; if there is none, the new one is refused', async () => {
  const responses = new OpenResponses(2)
  const begun: string[] = []
  const server = createServer((request, response) => {
    const target = request.url ?? ''
    begun.push(target)
    try {
      responses.add(response)
    } catch (error) {
      response.writeHead(503).end((error as { code: string }).code)
      return
    }
    response.write('begun')
    // Far more than the kernel buffers.
    if (target === '/unread') for (let count = 0; count < 40; count++) response.write(more)
  })
  const port = await listenOnFreePort(server)
  const send = async (target: string) => {
    const connection = await RawConnection.open(port)
    connection.write(get(target))
    await once(connection.socket, 'data')
    if (target === '/unread') connection.socket.pause()
    return connection
  }
  await send('/read')
  const unread = await send('/unread')
  const third = await send('/read')
  unread.socket.resume()
  await unread.ended()
  const refused = await send('/read')
  expect((await refused.read())?.body.toString()).toBe('STORE_BUSY')
  third.close()
  await once(third.socket, 'close')
  expect(begun).toHaveLength(4)
})
