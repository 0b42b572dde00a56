// Connection handling with and without the fast path: several requests, readers that disconnect, limits, and shutdown.
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { until } from '@backpack/test-cluster/until'
import { once } from 'node:events'
import { describe, expect, test } from 'vitest'
import { smallS3 } from './small-s3.js'

const buckets = { photos: {} }
const head = (line: string, more = '') => `${line} HTTP/1.1\r\nHost: a\r\n${more}\r\n`
const putHead = head('PUT /photos/a', 'Content-Length: 4\r\n')
const get = head('GET /photos/a')

describe.each([true, false])('with fast path: %s', (fastLane) => {
  test('responses come in request order, sequential or pipelined', async () => {
    const { s3 } = await smallS3({ buckets, fastLane })
    const withUnreadBody = head('PUT /none/a', `Content-Length: ${get.length}\r\n`) + get
    const requests = [
      `${putHead}meow`,
      get,
      withUnreadBody,
      head('DELETE /photos/a'),
      get,
      head('PUT /photos/a'),
    ]
    const statuses = [200, 200, 404, 204, 404, 411]
    const connection = await RawConnection.open(s3.port)
    for (const [at, request] of requests.entries()) {
      connection.write(request)
      expect((await connection.read())?.status).toBe(statuses[at])
    }
    connection.write(requests.join(''))
    for (const status of statuses) expect((await connection.read())?.status).toBe(status)
  })

  test('a slow upload gets its response while the listener drains', async () => {
    const { s3, metrics } = await smallS3({ buckets, fastLane })
    const connection = await RawConnection.open(s3.port)
    connection.write(`${putHead}me`)
    await until(async () => (await metrics()).includes('_uploads_under_way 1\n'), 'it has begun')
    const drained = s3.drain()
    connection.write('ow')
    expect((await connection.read())?.status).toBe(200)
    await drained
  })

  test('a large object waits for its reader, while others come and go', async () => {
    const { s3, coordinator, ask } = await smallS3({ buckets, fastLane })
    // More than the socket buffers can hold.
    const large = Buffer.alloc(20 * 2 ** 20, patternBytes(99_991))
    await coordinator.bucket('photos').put('a', large)
    const begin = async () => {
      const connection = await RawConnection.open(s3.port)
      connection.write(get)
      await once(connection.socket, 'data')
      connection.socket.pause()
      return connection
    }
    const [patient, leaving] = [await begin(), await begin()]
    expect((await ask('GET /photos/a')).body.equals(large)).toBe(true)
    leaving.close()
    patient.socket.resume()
    expect((await patient.read())?.body.equals(large)).toBe(true)
  })
})

test('connections have the same limit as on the other listeners', async () => {
  const { s3, outcome, metrics } = await smallS3({ buckets, limits: { connectionsMax: 1, spareRatio: 0 } })
  const connection = await RawConnection.open(s3.port)
  connection.write(head('PUT /photos/a', 'Content-Length: 4\r\nExpect: 100-continue\r\n'))
  await connection.read()
  expect(await outcome('GET /photos')).toBe('503')
  expect(await metrics()).toContain('_connections_refused_total 1\n')
})
