// Responses as streams: bodies in reused memory, and streams that one side abandons.
import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { StoreRequests } from '../../src/dispatch/store-requests.js'

async function storeThat(responses: RequestListener) {
  const server = createServer(responses).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const requests = new StoreRequests({ connectionsPerNodeMax: 8, connectMs: 60_000, silenceMsMax: 60_000 })
  onTestFinished(async () => {
    await requests.close()
    server.close()
  })
  const node = { id: '1', url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }
  return async (path: string) =>
    (await requests.request(node, { method: 'GET', path, headers: {}, mayRepeat: 'freely' })).body
}

test.each([0, 20_000, 100_000, 1_000_000])(
  'bodies of %i bytes are not changed by later ones',
  async (sizeBytes) => {
    const get = await storeThat((request, response) => response.end(Buffer.alloc(sizeBytes, request.url)))
    const unread = await get('/a')
    const kept = (await (await get('/b')).toArray()) as Buffer[]
    await buffer(await get('/c'))
    expect((await buffer(unread)).equals(Buffer.alloc(sizeBytes, '/a'))).toBe(true)
    expect(Buffer.concat(kept).equals(Buffer.alloc(sizeBytes, '/b'))).toBe(true)
  },
)

test.each([20_000, 1_000_000])('a truncated body of %i bytes is an error', async (sizeBytes) => {
  const get = await storeThat((_request, response) => {
    response
      .writeHead(200, { 'Content-Length': sizeBytes })
      .write(Buffer.alloc(sizeBytes / 2), () => response.destroy())
  })
  await expect(get('/a').then(buffer)).rejects.toMatchObject({ code: 'NODE_AWAY' })
})

test('the connection to the store is released when the reader aborts', async () => {
  let closed: Promise<unknown> | undefined
  const get = await storeThat((_request, response) => {
    closed = once(response, 'close')
    response.writeHead(200, { 'Content-Length': 1_000_000 }).write('a')
  })
  const body = await get('/a')
  body.destroy()
  await expect(closed).resolves.toEqual([])
})
