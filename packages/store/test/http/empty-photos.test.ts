// Empty files are photos too, if the client marks them as intentionally empty.
import { describe, expect, test } from 'vitest'
import { headerOf, requestOnce } from '@backpack/test-cluster/raw-http'
import { httpPaths, runDaemon } from '../helpers/daemon.js'
import { get, put, request } from './corpus-request.js'

const nothing = new Uint8Array()
const copied = 'X-Backpack-Version: 0190000000000007'

describe.each(httpPaths)('in the $httpPath', ({ fastLane }) => {
  test('GET and HEAD serve them, and no range of them', async () => {
    const { port, store } = await runDaemon({ fastLane })
    await store.put('a', nothing, { contentType: 'text/plain' })
    for (const method of ['GET', 'HEAD', 'GET', 'HEAD']) {
      const response = await requestOnce(port, request(method, '/a'), { head: method === 'HEAD' })
      expect(response).toMatchObject({ status: 200, body: Buffer.alloc(0) })
      expect(headerOf(response, 'Content-Length')).toBe('0')
      expect(headerOf(response, 'Content-Type')).toBe('text/plain')
      expect(headerOf(response, 'ETag')).toMatch(/-00000000"$/)
    }
    for (const range of ['bytes=0-', 'bytes=0-0', 'bytes=-5']) {
      const response = await requestOnce(port, get('/a', `Range: ${range}`))
      expect(response.status).toBe(416)
      expect(headerOf(response, 'Content-Range')).toBe('bytes */0')
    }
  })

  test('a plain PUT without bytes is refused, and a copy is stored', async () => {
    const { port, store } = await runDaemon({ fastLane })
    expect((await requestOnce(port, put('/a', ''))).status).toBe(411)
    expect(await store.head('a')).toBeUndefined()
    expect((await requestOnce(port, put('/a', '', copied))).status).toBe(201)
    expect((await requestOnce(port, put('/a', '', copied))).status).toBe(204)
    expect((await store.get('a'))?.data.length).toBe(0)
    expect((await requestOnce(port, request('PUT', '/b', copied))).status).toBe(411)
  })
})
