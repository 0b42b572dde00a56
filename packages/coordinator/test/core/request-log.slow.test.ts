import { Jobs, silentLog } from '@backpack/system'
import { requestOnce } from '@backpack/test-cluster/raw-http'
import { mkdirSync, renameSync, rmdirSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import sharp from 'sharp'
import { describe, expect, onTestFinished, test } from 'vitest'
import { type LoggedRequest, RequestLog } from '../../src/core/request-log.js'
import * as gateway from '../api/gateway/small-gateway.js'
import { formOf, formType, signLinkV2, signPolicy } from '../api/s3/forms.js'
import { tokenOf } from '../api/s3/signing.js'
import { anonymous, smallS3 } from '../api/s3/small-s3.js'
import { requestLogFile } from '../helpers/request-log-file.js'

const address = '127.0.0.1'
const patiently = { timeout: 30_000 }
/** Secrets, signatures and the parameters of links. */
const secrets = /token of|token%20of|[\da-f]{32}|signature|x-amz|expires/i

describe.each([true, false])('with the fast path %s, the request log has', (fastLane) => {
  async function combinedPort() {
    const file = requestLogFile()
    const buckets = { photos: { wendy: 2, rita: 0 } }
    const s3 = await smallS3({ combined: true, fastLane, buckets, options: { requestLog: file.path } })
    const line = (operation: string, name: string | undefined, status: number, more = {}) => ({
      ...{ api: 's3', key: 'wendy', operation, bucket: 'photos', name, address, status },
      ...more,
    })
    return { ...s3, file, line }
  }

  test('each object that an S3 key wrote, copied or deleted', async () => {
    const { outcome, ask, file, line } = await combinedPort()
    const odd = 'a\n"b"\\\u001b[2J\u009b\u2028ü'
    await outcome('PUT /photos/a', { body: 'a', headers: { 'x-forwarded-for': '192.0.2.7' } })
    await outcome('PUT /photos/b', { headers: { 'x-amz-copy-source': 'photos/a' } })
    await outcome('GET /photos/a?tagging')
    await outcome('HEAD /photos/a')
    await outcome('DELETE /photos/a')
    const [uploadId] = (await ask('POST /photos/m?uploads')).all('UploadId')
    await outcome(`PUT /photos/m?partNumber=1&uploadId=${uploadId}`, {
      headers: { 'x-amz-copy-source': 'photos/b' },
    })
    const { outcome: oddOutcome } = await ask(`GET /photos/${encodeURIComponent(odd)}`)
    const objects = '<Object><Key>b</Key></Object><Object><Key>c</Key><Size>1</Size></Object>'
    await outcome('POST /photos?delete', { body: `<Delete><Quiet>true</Quiet>${objects}</Delete>` })
    await file.expectNew(
      line('PutObject', 'a', 200, { address: '192.0.2.7' }),
      line('CopyObject', 'b', 200, { source: 'photos/a' }),
      line('GetObjectTagging', 'a', 200),
      line('HeadObject', 'a', 200),
      line('DeleteObject', 'a', 204),
      line('CreateMultipartUpload', 'm', 200),
      line('UploadPartCopy', 'm', 200, { source: 'photos/b' }),
      line('GetObject', odd, Number.parseInt(oddOutcome, 10)),
      line('DeleteObjects', 'b', 204),
      line('DeleteObjects', 'c', 501),
      line('DeleteObjects', undefined, 200),
    )
    expect(file.text()).toMatch(/^[ -~ü\n]+$/)
    expect(Date.parse(String(file.lines()[0]?.['time']))).toBeGreaterThan(0)
    if (process.platform !== 'win32') expect(statSync(file.path).mode & 0o777).toBe(0o600)
  })

  test('refused requests, and a key only if it was verified', async () => {
    const { outcome, file, line } = await combinedPort()
    await outcome('DELETE /photos/a', { user: 'rita' })
    await outcome('DELETE /photos/b', { token: 'a wrong secret' })
    await outcome('DELETE /photos/c', anonymous)
    await outcome('DELETE /photos/d', { user: 'the-swapped-secret', token: 'wendy' })
    await outcome('PUT /photos?policy', { user: 'rita', body: '{}' })
    await outcome('GET /photos/%ff?X-Amz-Signature=1', anonymous)
    await file.expectNew(
      line('DeleteObject', 'a', 403, { key: 'rita' }),
      line('DeleteObject', 'b', 403, { key: null, claimedKey: 'wendy' }),
      line('DeleteObject', 'c', 403, { key: null }),
      line('DeleteObject', 'd', 403, { key: null }),
      line('PutBucketPolicy', undefined, 403, { key: 'rita' }),
      { api: 's3', key: null, operation: 'GET', path: '/photos/%ff', address, status: 400 },
    )
  })

  test('links, forms, images and the console, without their signatures', async () => {
    const { outcome, file, line } = await combinedPort()
    const create = { width: 8, height: 8, channels: 3, background: 'red' } as const
    await outcome('PUT /photos/a', { expiresIn: 600, body: await sharp({ create }).png().toBuffer() })
    await outcome(`GET /photos/a?${signLinkV2('GET /photos/a')}`, anonymous)
    await outcome('GET /photos/a', { expiresIn: 600, tamper: (request) => (request.target += '&w=4') })
    await outcome('GET /photos/a?w=4', { token: 'a wrong secret' })
    await outcome(`GET /photos/a${encodeURIComponent(`?${signLinkV2('GET /photos/a')}`)}`, anonymous)
    const fields = { key: 'f', ...signPolicy([{ bucket: 'photos' }, { key: 'f' }]) }
    const body = formOf([...Object.entries(fields), ['file', 'bytes', 'f.txt']])
    await outcome('POST /photos', { ...anonymous, body, headers: { 'content-type': formType } })
    const headers = { 'x-backpack-setup-code': tokenOf('the setup') }
    await outcome('POST /-/ui/restore?bucket=photos&key=a', { user: 'rita', body: '{}', headers })
    await file.expectNew(
      line('PutObject', 'a', 200, { presigned: true }),
      line('GetObject', 'a', 200, { presigned: true }),
      line('GetObject', 'a', 200, { api: 'images', presigned: true }),
      line('GetObject', 'a', 403, { api: 'images', key: null, claimedKey: 'wendy' }),
      line('GetObject', 'a…', 403, { key: null }),
      line('PostObject', 'f', 204, { presigned: true }),
      line('POST /-/ui/restore', 'a', 403, { api: 'console', key: 'rita' }),
    )
    expect(file.text()).not.toMatch(secrets)
  })

  test('the requests of the plain API', async () => {
    const file = requestLogFile()
    const { coordinator, setAcl } = await gateway.smallGateway({
      nodesPerShard: [1],
      options: { requestLog: file.path },
    })
    const { port } = await coordinator.listen({ host: address, port: 0, fastLane })
    const send = (line: string, more = '\r\n') =>
      requestOnce(port, Buffer.from(`${line} HTTP/1.1\r\nHost: localhost\r\n${more}`))
    const plain = { api: 'plain', key: null, shard: '1', name: 'a b', address }
    await send('PUT /a%20b', 'Content-Length: 1\r\nX-Backpack-Shard: 1\r\n\r\na')
    await send('GET /1:a%20b', 'X-Forwarded-For: 198.51.100.1, 192.0.2.7\r\n\r\n')
    await send('GET /1:a%20b?user=mary&signature=abc')
    await send('GET /-/live')
    await setAcl('1', [gateway.aclLine('mary', 'write')])
    const signed = (user: string, token: string) =>
      `Authorization: ${gateway.authorizationOf({ user, token, method: 'DELETE', path: '/1:a b' })}\r\n\r\n`
    await send('DELETE /1:a%20b', signed('mary', 'a wrong secret'))
    await send('DELETE /1:a%20b', signed('mary', gateway.tokenOf('mary')))
    await send(
      'POST /-/undelete/1:a%20b',
      `Authorization: Basic ${btoa(`mary:${gateway.tokenOf('mary')}`)}\r\n\r\n`,
    )
    await file.expectNew(
      { ...plain, operation: 'PutObject', status: 200 },
      { ...plain, operation: 'GetObject', address: '192.0.2.7', status: 200 },
      { ...plain, operation: 'GetObject', name: 'a b…', status: 200 },
      { ...plain, operation: 'DeleteObject', claimedKey: 'mary', status: 403 },
      { ...plain, operation: 'DeleteObject', key: 'mary', status: 204 },
      { ...plain, operation: 'UndeleteObject', key: 'mary', status: 403 },
    )
    expect(file.text()).not.toMatch(secrets)
  })
})

test('the request log has the requests of the gateway, and each key of a bulk delete', async () => {
  const file = requestLogFile()
  const acls = { 1: [gateway.aclLine('mary', 'write')] }
  const { gatewayUrl } = await gateway.smallGateway({
    nodesPerShard: [1],
    acls,
    options: { requestLog: file.path },
  })
  const send = async (target: string, init: RequestInit = {}) =>
    (await fetch(gatewayUrl + target, init)).text()
  const post = (path: string, body: string) => {
    const headers = { authorization: gateway.authorizationOf({ user: 'mary', method: 'POST', path }) }
    return send(path, { method: 'POST', body, headers })
  }
  await post('/upload/1/a/b', 'bytes')
  await send(gateway.linkOf({ user: 'mary', method: 'GET', path: '/get/1/a/b' }))
  await send('/delete/1/a/b', { method: 'POST' })
  await send('/ping/')
  await post('/bulk_delete/1', '{"keys":["a/b","\\ud800"]}')
  const line = { api: 'gateway', key: 'mary', shard: '1', name: 'a/b', address, status: 200 }
  await file.expectNew(
    { ...line, operation: 'PutObject' },
    { ...line, operation: 'GetObject', presigned: true },
    { ...line, operation: 'DeleteObject', key: null, status: 403 },
    { ...line, operation: 'DeleteObjects' },
    { ...line, operation: 'DeleteObjects', name: '\ud800', status: 400 },
    { ...line, operation: 'DeleteObjects', name: undefined },
  )
  expect(file.text()).not.toMatch(secrets)
})

describe('the file of the request log', () => {
  const read: LoggedRequest = {
    api: 's3',
    key: null,
    operation: 'GetObject',
    name: 'a',
    address,
    status: 200,
  }

  async function opened() {
    const file = requestLogFile()
    const jobs = new Jobs(silentLog)
    const log = await RequestLog.open(file.path, jobs)
    onTestFinished(() => log.close())
    return { file, jobs, log }
  }

  test('is rotated by renaming it, and gets the last lines at the end', async () => {
    const { file, log } = await opened()
    log.write(read)
    await file.expectNew({ ...read })
    renameSync(file.path, `${file.path}.1`)
    log.write({ ...read, name: 'b' })
    await log.close()
    expect(file.lines()).toMatchObject([{ name: 'b' }])
    expect(requestLogFile(`${file.path}.1`).lines()).toMatchObject([{ name: 'a' }])
  })

  test('that cannot be opened loses reads before deletes, and reports how many', async () => {
    const { file, jobs, log } = await opened()
    renameSync(file.path, `${file.path}.1`)
    mkdirSync(file.path)
    const count = 10_000
    for (let at = 0; at < count; at++) log.write({ ...read, name: 'n'.repeat(2_000) })
    log.write({ ...read, operation: 'DeleteObject', status: 204 })
    await expect.poll(() => jobs.status(), patiently).toMatchObject([{ name: 'request-log', failing: true }])
    rmdirSync(file.path)
    await expect.poll(() => file.text().endsWith(`"lost":${log.lostLines}}\n`), patiently).toBe(true)
    const lines = file.lines()
    expect(log.lostLines).toBeGreaterThan(0)
    expect(lines).toHaveLength(count - log.lostLines + 2)
    expect(lines.at(-2)).toMatchObject({ operation: 'DeleteObject' })
  })

  test('must be writable at the start', async () => {
    await expect(RequestLog.open(dirname(requestLogFile().path), new Jobs(silentLog))).rejects.toMatchObject({
      code: 'INVALID_OPTIONS',
      message: expect.stringContaining('The request log') as string,
    })
  })
})
