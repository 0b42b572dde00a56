// What a server without keys does with requests that a proxy has forwarded.
import { requestOnce } from '@backpack/test-cluster/raw-http'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, test } from 'vitest'
import { key, started, startedCommand } from './started.js'

const stranger = 'X-Forwarded-For: 203.0.113.7'

async function send(url: string, line: string, header: string, host = 'localhost') {
  const request = `${line} HTTP/1.1\r\nHost: ${host}\r\n${header}\r\nContent-Length: 0\r\n\r\n`
  const { status, body } = await requestOnce(Number(new URL(url).port), Buffer.from(request))
  return { status, text: body.toString() }
}

test('a client outside loopback is refused on every route but the health checks, however the proxy names it', async () => {
  const { url, message } = await startedCommand([temporaryDirectory(), '--plain-port', '0'])
  const statusWith = async (header: string) => (await send(url, 'PUT /photos/a', header)).status
  for (const header of [
    stranger,
    'X-Forwarded-For: 127.0.0.1, 203.0.113.7',
    'X-Forwarded-For: 203.0.113.7, 127.0.0.1',
    `X-Forwarded-For: 127.0.0.1\r\n${stranger}`,
    'X-Forwarded-For: unknown',
    'Forwarded: proto=https;For="[2001:db8::1]:4711"',
    'X-Real-IP: 10.0.0.5',
    'CF-Connecting-IP: 203.0.113.7',
    'X-Forwarded-Host: photos.example',
    'X-Forwarded-Host: photos.example\r\nX-Real-IP: 127.0.0.1',
  ])
    expect([header, await statusWith(header)]).toEqual([header, 403])
  expect((await send(url, 'GET /photos/a', 'Accept: */*')).status).toBe(404)
  for (const header of [
    'X-Forwarded-For: 127.0.0.1:5000, ::ffff:127.0.0.2',
    'Forwarded: for="[::1]:4711";host=app.localhost',
    'X-Forwarded-Host: localhost:3000',
  ])
    expect([header, await statusWith(header)]).toEqual([header, 200])

  for (const line of [
    'GET /',
    'GET /photos',
    'GET /photos/a?w=10',
    'PUT /other',
    'GET /-/ui/session',
    'GET /-/metrics',
  ])
    expect(await send(url, line, stranger)).toEqual({
      status: 403,
      text: expect.stringContaining('--allow-forwarded') as string,
    })
  expect((await send(url, 'GET /-/ready', stranger, 'photos.localhost')).status).toBe(403)
  expect((await send(/Plain API: (\S+)/.exec(message)![1]!, 'PUT /a', stranger)).status).toBe(403)
  for (const path of ['-/live', '-/ready', 'minio/health/live', 'minio/health/ready', 'minio/health/cluster'])
    expect((await send(url, `GET /${path}`, stranger, 'photos.example')).status).toBe(200)
})

test('--allow-forwarded admits every client, and --s3-domain those of that domain', async () => {
  const allowing = await startedCommand([temporaryDirectory(), '--allow-forwarded'])
  expect(allowing.message).toMatch(
    /photos is public without an allow-list[^]*every client of a proxy may read, write and delete/,
  )
  expect((await send(allowing.url, 'PUT /photos/a', stranger)).status).toBe(200)
  expect((await send(allowing.url, 'PUT /photos/a', stranger, 'rebound.example')).status).toBe(403)
  const { url } = await started({ s3Domains: ['s3.example'] })
  expect((await send(url, 'PUT /photos/a', stranger, 's3.example')).status).toBe(200)
  expect((await send(url, 'PUT /a', stranger, 'photos.s3.example')).status).toBe(200)
  expect((await send(url, 'PUT /photos/a', stranger)).status).toBe(403)
})

test("with a key, forwarded requests are served, and a bucket `minio` takes precedence over MinIO's health checks", async () => {
  const { url, status } = await started({
    accessKey: key.accessKeyId,
    secretKey: key.secretAccessKey,
    publicRead: true,
  })
  await status('PUT', '/photos/a', 'meow')
  expect(await send(url, 'GET /photos/a', stranger, 'photos.example')).toEqual({ status: 200, text: 'meow' })
  expect((await send(url, 'GET /minio/health/ready', stranger)).status).toBe(200)
  await status('PUT', '/minio')
  await status('PUT', '/minio/health/ready', 'private')
  expect((await send(url, 'GET /minio/health/ready', stranger)).status).toBe(403)
})
