// The paths that the test of a whole server does not reach, and who may see the names of buckets.
import { send } from '@backpack/test-cluster/http-request'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { tokenOf } from '../s3/signing.js'
import { anonymous, smallS3 } from '../s3/small-s3.js'

function countsIn(text: string, bucket: string): number[] {
  return ['requests', 'client_errors', 'server_errors', 'received_bytes', 'sent_bytes'].map((name) =>
    Number(new RegExp(`^backpack_bucket_${name}_total{bucket="${bucket}"} (.*)`, 'm').exec(text)?.[1]),
  )
}

test('the gateway counts outside of buckets, and only an admin sees a private bucket', async () => {
  const { coordinator, port, ask, metrics, addAdminKey } = await smallS3()
  const configFile = join(temporaryDirectory(), 'gateway.json')
  const proxy = { address: '127.0.0.1:0', 'free-space-ratio-soft': 0, 'free-space-ratio-hard': 0 }
  writeFileSync(configFile, JSON.stringify({ proxy }))
  const gateway = await coordinator.listenGateway({ configFile })
  const receipt = await send(gateway.port, 'POST', '/upload/1/a', { body: 'meow' })
  for (const target of ['/ping/', '/get/1/a']) await send(gateway.port, 'GET', target)
  await ask('PUT /photos/a', { body: 'purr' })
  await expect.poll(async () => countsIn(await metrics(), '')).toEqual([3, 0, 0, 8, receipt.body.length + 4])
  expect(await metrics()).not.toContain('"photos"')

  await addAdminKey()
  expect(await metrics()).not.toContain('"photos"')
  const headers = { authorization: `Basic ${btoa(`root:${tokenOf('root')}`)}` }
  const { body } = await send(port, 'GET', '/-/metrics', { headers })
  expect(countsIn(String(body), 'photos')).toEqual([1, 0, 0, 4, 0])
})

test.each([true, false])('an aborted transfer counts as far as it got (fast path: %s)', async (fastLane) => {
  const { s3, ask, metrics } = await smallS3({ buckets: { photos: {} }, fastLane })
  const sizeBytes = 24 * 1024 ** 2
  const counts = async () => countsIn(await metrics(), 'photos')
  const abort = async (head: string) => {
    const socket = connect(s3.port, '127.0.0.1')
    socket.write(`${head}\r\nHost: localhost\r\n\r\n`)
    await once(socket, 'data')
    socket.resetAndDestroy()
  }
  await abort('PUT /photos/a HTTP/1.1\r\nContent-Length: 1000\r\nExpect: 100-continue')
  await expect.poll(async () => (await counts()).slice(0, 4)).toEqual([1, 1, 0, 0])
  await ask('PUT /photos/a', { ...anonymous, body: Buffer.alloc(sizeBytes) })
  await abort('GET /photos/a HTTP/1.1')
  await expect.poll(async () => (await counts()).slice(0, 4)).toEqual([3, 1, 0, sizeBytes])
  expect((await counts())[4]).toBeLessThan(sizeBytes)
})
