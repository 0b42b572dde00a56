// @module-tag minio
import { openOrigin } from '@backpack/transfer'
import aws4 from 'aws4'
import { expect, onTestFinished, test } from 'vitest'
import { startMinio } from '../../backup/off-site/minio.js'
import { key } from '../../start/started.js'

test('a name that MinIO cannot store is missing, and one that it does not list is found', async () => {
  const host = `127.0.0.1:${(await startMinio(['old'])).port}`
  const present = ['u/1', 'u/1/thumb.jpg', 'a b+ä.jpg']
  for (const name of present) {
    const request = {
      host,
      service: 's3',
      method: 'PUT',
      path: `/old/${name.split('/').map(encodeURIComponent).join('/')}`,
      body: 'cat',
    }
    // fetch() adds the length itself. It refuses a second one if an earlier file has loaded the package undici.
    const { 'Content-Length': _length, ...headers } = aws4.sign({ ...request }, key).headers ?? {}
    const response = await fetch(`http://${host}${request.path}`, {
      ...request,
      headers: headers as Record<string, string>,
    })
    expect([response.status, await response.text()]).toEqual([200, ''])
  }
  const origin = await openOrigin({
    source: 's3://old/',
    endpoint: `http://${host}`,
    region: 'us-east-1',
    key: { id: key.accessKeyId, secret: key.secretAccessKey },
  })
  onTestFinished(() => origin.close())
  const { signal } = new AbortController()
  for (const name of present) expect(await origin.find(name, signal)).toMatchObject({ name, sizeBytes: 3 })
  const long = 'x'.repeat(300)
  for (const name of [
    'none',
    long,
    `${long}/a`,
    `u/${long}`,
    long.repeat(4),
    'u//1',
    'u/../u/1',
    '/u/1',
    '//u/1',
    './u/1',
    'u/1/',
    'u\\1',
    'u/',
  ])
    await expect(origin.find(name, signal), name).resolves.toBeUndefined()
})
