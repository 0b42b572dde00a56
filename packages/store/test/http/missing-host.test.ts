// An HTTP/1.1 request needs a Host (RFC 9112, 3.2): without one it gets the usual error response.
import { describe, expect, test } from 'vitest'
import { requestOnce } from '@backpack/test-cluster/raw-http'
import { httpPaths, runDaemon } from '../helpers/daemon.js'

describe.each(httpPaths)('through the $httpPath', ({ fastLane }) => {
  test.each(['GET /none', 'PUT /x', 'GET /-/live'])('%s is refused with a reason', async (target) => {
    const { port } = await runDaemon({ fastLane })
    const response = await requestOnce(port, `${target} HTTP/1.1\r\nContent-Length: 1\r\n\r\nx`)
    expect([response.status, JSON.parse(response.body.toString())]).toEqual([
      400,
      { error: 'A request must have exactly one Host header (RFC 9112, 3.2)', code: 'BAD_REQUEST' },
    ])
  })

  test('HTTP/1.0 needs no Host', async () => {
    const { port } = await runDaemon({ fastLane })
    expect((await requestOnce(port, 'GET /-/live HTTP/1.0\r\n\r\n')).status).toBe(200)
  })
})
