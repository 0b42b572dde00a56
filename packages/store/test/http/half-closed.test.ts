// A client may half-close right after its request. It still gets its response.
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { describe, expect, test } from 'vitest'
import { httpPaths, runDaemon } from '../helpers/daemon.js'
import { get, put, request } from './corpus-request.js'

const clusterSecret = 'correct horse battery staple'
const chunked = `${request('PUT', '/new', 'Transfer-Encoding: chunked')}4\r\ndata\r\n0\r\n\r\n`

describe.each(httpPaths)('through the $httpPath', ({ fastLane }) => {
  test.each([
    ['a PUT', put('/new', 'data'), 201],
    ['a PUT of the same again', put('/old', 'data', 'X-Backpack-Version: 0190000000000000'), 204],
    ['a PUT of a wrong name', put('/%00', 'data'), 400],
    ['a PUT of an older version', put('/old', 'else', 'X-Backpack-Version: 0000000000000001'), 409],
    ['a PUT on a condition', put('/old', 'data', 'If-None-Match: *'), 412],
    ['a PUT that is too large', request('PUT', '/new', 'Content-Length: 1073741825'), 413],
    [
      'a PUT that is too large, and begun',
      `${request('PUT', '/new', 'Content-Length: 1073741825')}data`,
      413,
    ],
    ['a PUT without a length', request('PUT', '/new'), 411],
    ['a PUT in chunks', chunked, 411],
    ['a PUT that breaks off', `${request('PUT', '/new', 'Content-Length: 9')}data`, 400],
    ['a GET', get('/old'), 200],
    ['a GET of nothing', get('/none'), 404],
    ['a GET of a part', get('/old', 'Range: bytes=1-2'), 206],
    ['a DELETE', request('DELETE', '/old'), 204],
    ['a DELETE of nothing', request('DELETE', '/none'), 404],
  ])('%s', async (_, bytes, status) => {
    const { port, store } = await runDaemon({ fastLane })
    await store.put('old', Buffer.from('data'), { version: 0x0190_0000_0000_0000n })
    expect(await statusOf(port, bytes)).toBe(status)
  })

  test('a PUT that waits for 100 Continue', async () => {
    const { port } = await runDaemon({ fastLane })
    const connection = await RawConnection.open(port)
    connection.socket.end(put('/new', 'data', 'Expect: 100-continue'))
    expect((await connection.read())?.status).toBe(100)
    expect((await connection.read())?.status).toBe(201)
  })

  test('a PUT without its signature', async () => {
    const { port } = await runDaemon({ fastLane, clusterSecret })
    expect(await statusOf(port, put('/new', 'data'))).toBe(403)
  })
})

/** Of the only response. The daemon must close the connection after it. */
async function statusOf(port: number, bytes: string): Promise<number | undefined> {
  const connection = await RawConnection.open(port)
  connection.socket.end(bytes)
  const response = await connection.read()
  expect((await connection.ended()).length).toBe(0)
  return response?.status
}
