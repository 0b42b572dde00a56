// Shutdown on SIGTERM: requests in flight finish, idle connections are closed, nothing new is accepted.
import { isListening } from '@backpack/test-cluster/is-listening'
import { smallCluster } from '@backpack/test-cluster/small-cluster'
import { expect, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { headerOf, RawConnection } from '@backpack/test-cluster/raw-http'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { send } from '@backpack/test-cluster/http-request'

test('an upload and a download in flight finish, then their connections are closed', async () => {
  const { port, drain, node } = await smallCluster({ nodesPerShard: [1], limits: { drainMs: 3_600_000 } })
  const large = Buffer.alloc(20 * 1024 * 1024, patternBytes(99_991))
  await node('11').store.put('large', large)
  const download = await RawConnection.open(port)
  download.socket.pause()
  download.write('GET /1:large HTTP/1.1\r\nHost: x\r\n\r\n')
  const upload = await RawConnection.open(port)
  upload.write('PUT /new HTTP/1.1\r\nHost: x\r\nContent-Length: 8\r\n\r\nhalf')
  const idle = await RawConnection.open(port)
  await until(async () => {
    const { body } = await send(port, 'GET', '/-/metrics')
    return body.toString().includes('\nbackpack_coordinator_uploads_under_way 1\n')
  }, 'the upload is under way')
  const drained = drain()
  await until(async () => !(await isListening(port)), 'new connections are refused')
  await idle.ended()
  upload.write('done')
  const response = await upload.read()
  expect([response?.status, headerOf(response!, 'X-Backpack-Shard')]).toEqual([200, '1'])
  download.socket.resume()
  expect((await download.read())?.body.equals(large)).toBe(true)
  await drained
  expect((await node('11').read('new'))?.toString()).toBe('halfdone')
})

test('a drain removes the daemon from the tree and ends at its timeout', async () => {
  const { port, drain, tree } = await smallCluster({ nodesPerShard: [1], limits: { drainMs: 200 } })
  await expect.poll(() => tree.children('/daemons')).toHaveLength(1)
  const stuck = await RawConnection.open(port)
  stuck.write('PUT /new HTTP/1.1\r\nHost: x\r\nContent-Length: 8\r\n\r\nhalf')
  await until(async () => {
    const { body } = await send(port, 'GET', '/-/metrics')
    return body.toString().includes('\nbackpack_coordinator_uploads_under_way 1\n')
  }, 'the upload is under way')
  await drain()
  await stuck.ended()
  expect(await tree.children('/daemons')).toEqual([])
})
