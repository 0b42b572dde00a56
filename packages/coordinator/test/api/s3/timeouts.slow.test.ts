import { HttpNodeClient } from '@backpack/store-client'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { until } from '@backpack/test-cluster/until'
import { expect, onTestFinished, test, vi } from 'vitest'
import { partXml } from './begin-upload.js'
import { smallS3 } from './small-s3.js'
import { bytesOf, prepare, type RequestToSign } from './signing.js'

/** No write reaches a store until the returned function is called. */
function holdStores(): () => void {
  let release = () => {}
  const released = new Promise<void>((resolve) => (release = resolve))
  const spy = vi.spyOn(HttpNodeClient.prototype, 'put')
  spy.mockImplementation(async function (this: HttpNodeClient, ...request) {
    await released
    return this.put(...request)
  })
  const end = () => {
    spy.mockRestore()
    release()
  }
  onTestFinished(end)
  return end
}

test.each([true, false])('slow copies and completions send spaces (fast path: %s)', async (fastLane) => {
  const limits = { copyQuietMs: 50, copySpaceEveryMs: 5 }
  const { ask, s3, node } = await smallS3({ lists: true, fastLane, limits })
  const connection = await RawConnection.open(s3.port)
  let received = ''
  connection.socket.on('data', (bytes: Buffer) => (received += bytes.toString()))
  const slowly = async (
    method: string,
    target: string,
    sent: Partial<RequestToSign>,
    meanwhile = async () => {},
  ) => {
    received = ''
    const release = holdStores()
    connection.write(bytesOf(await prepare(method, target, { user: 'wendy', ...sent })))
    await until(() => received.includes('\r\n1\r\n \r\n'), 'a space has arrived')
    await meanwhile()
    release()
    const response = await connection.read()
    expect(response?.status).toBe(200)
    return /^<\?xml [^>]+>\s+(<\w+.*>)$/.exec(String(response?.body))?.[1] ?? ''
  }
  await ask('PUT /photos/source', { body: 'meow' })
  const headers = { 'x-amz-copy-source': 'photos/source' }
  expect(await slowly('PUT', '/photos/copy', { headers })).toMatch(/^<CopyObjectResult/)
  const upload = `/photos/film?uploadId=${(await ask('POST /photos/film?uploads')).all('UploadId')[0]}`
  const [, etag = ''] =
    /<ETag>(.*)<\/ETag>/.exec(await slowly('PUT', `${upload}&partNumber=1`, { headers })) ?? []
  const body = `<CompleteMultipartUpload>${partXml(1, etag)}</CompleteMultipartUpload>`
  expect(await slowly('POST', upload, { body })).toMatch(/^<CompleteMultipartUploadResult/)
  expect((await ask('GET /photos/film')).text).toBe('meow')
  const stopStore = () => node('11').stop()
  expect(await slowly('PUT', '/photos/copy', { headers }, stopStore)).toMatch(
    /^<Error><Code>ServiceUnavailable<.*<\/Error>$/,
  )
})

test('the minimum rate of uploads applies only when many are slow', async () => {
  const { s3 } = await smallS3({ limits: { bodyWindowMs: 30, slowClientsMax: 1 } })
  const drip = async (key: string) => {
    const bytes = bytesOf(await prepare('PUT', `/photos/${key}`, { user: 'wendy', body: 'x'.repeat(30) }))
    const connection = await RawConnection.open(s3.port)
    let sent = bytes.length - 30
    connection.write(bytes.subarray(0, sent))
    const timer = setInterval(() => sent < bytes.length && connection.write(bytes.subarray(sent, ++sent)), 20)
    const response = await connection.read().finally(() => clearInterval(timer))
    return response?.status ?? 400
  }
  expect(await drip('alone')).toBe(200)
  expect(await Promise.all(['one', 'two'].map(drip))).toContain(400)
})

test('a download continues if the store has closed the connection of its slow reader', async () => {
  const { coordinator, node } = await smallS3({
    limits: { stalledMs: 100 },
  })
  const photos = coordinator.bucket('photos')
  const bytes = Buffer.alloc(24 * 2 ** 20, patternBytes(99_991))
  await photos.put('film', bytes)
  const chunks: Buffer[] = []
  for await (const chunk of (await photos.get('film'))!.body as AsyncIterable<Buffer>) {
    if (chunks.push(chunk) > 1) continue
    // The store waits 100 ms for the reader, and then closes its connection.
    await node('11').restart()
  }
  expect(Buffer.concat(chunks).equals(bytes)).toBe(true)
})
