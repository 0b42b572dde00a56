// Reads, conditions, copies and deletes.
import { documentPolicy } from '@backpack/protocol'
import { describe, expect, test } from 'vitest'
import { encodePath } from '../../../src/api/common/target.js'
import { crc32Of } from './signing.js'
import { anonymous, smallS3 } from './small-s3.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const sharedS3 = sharedFixture(() => smallS3())

const body = '0123456789'
const buckets = { photos: { wendy: 2, '*': 1 }, others: { otto: 2 } }

describe.each([true, false])('with fast path: %s', (fastLane) => {
  const fastPathS3 = sharedFixture(() => smallS3({ fastLane }))

  test('any key is stored', async () => {
    const { ask, outcome } = await smallS3({ lists: true, fastLane })
    const keys = [
      'stats',
      '-/x',
      '/',
      'a//b/',
      '../up',
      '.',
      ' ',
      "a+b&c=d?e#f%'*",
      'ä😀',
      'line\nend',
      'k'.repeat(1024),
    ]
    for (const key of keys)
      expect(await outcome(`PUT /photos/${encodePath(key)}`, { body: key }), key).toBe('200')
    for (const key of keys) expect((await ask(`GET /photos/${encodePath(key)}`)).text).toBe(key)
    expect((await ask('GET /photos?encoding-type=url')).all('Key').map(decodeURIComponent)).toEqual(
      keys.toSorted(),
    )
    expect(await outcome(`PUT /photos/${'k'.repeat(1025)}`)).toBe('400 KeyTooLongError')
    expect(await outcome('GET /photos/%ff')).toBe('400 InvalidURI')
  })

  test('an object keeps its headers byte for byte', async () => {
    const { ask } = await fastPathS3()
    const kept = {
      'content-type': 'image/png',
      'cache-control': 'max-age=7',
      'content-disposition': 'inline; filename="ä"',
      'x-amz-meta-a': 'b  é',
      'x-amz-meta-empty': '',
    }
    const headers = {
      ...kept,
      'content-encoding': 'aws-chunked, gzip',
      'x-amz-acl': 'public-read',
      'x-amz-tagging': 'a=b',
    }
    const { etag } = (await ask('PUT /photos/a', { headers, body, framing: 'unsigned' })).headers
    for (const method of ['GET', 'HEAD']) {
      const read = await ask(`${method} /photos/a`, { headers: { 'x-amz-checksum-mode': 'ENABLED' } })
      expect(read.headers).toMatchObject({
        ...kept,
        etag,
        'content-encoding': 'gzip',
        'content-length': '10',
        'x-amz-checksum-crc32': crc32Of(body),
      })
    }
  })

  test('ranges and conditions of a read', async () => {
    const { ask } = await fastPathS3()
    await ask('PUT /photos/a', { body })
    const { etag = '', 'last-modified': modified = '' } = (await ask('HEAD /photos/a')).headers
    const before = new Date(Date.parse(modified) - 1000).toUTCString()
    const cases: [Record<string, string>, string, string?][] = [
      [{ range: 'bytes=2-4' }, '206', 'bytes 2-4/10'],
      [{ range: 'bytes=8-99' }, '206', 'bytes 8-9/10'],
      [{ range: 'bytes=-3' }, '206', 'bytes 7-9/10'],
      [{ range: 'bytes=10-' }, '416', 'bytes */10'],
      [{ range: 'bytes=-0' }, '416', 'bytes */10'],
      [{ range: 'bytes=0-1,3-4' }, '200'],
      [{ range: 'bytes=4-2' }, '200'],
      [{ range: 'bytes=2-', 'if-range': etag }, '206', 'bytes 2-9/10'],
      [{ range: 'bytes=2-', 'if-range': '"old"' }, '200'],
      [{ range: 'bytes=2-', 'if-range': modified }, '200'],
      [{ range: 'bytes=2-', 'if-range': `W/${etag}` }, '200'],
      [{ 'if-match': etag.slice(1, -1), 'if-unmodified-since': before }, '200'],
      [{ 'if-match': '"old"' }, '412'],
      [{ 'if-unmodified-since': before }, '412'],
      [{ 'if-none-match': `"old", W/${etag}`, range: 'bytes=99-' }, '304'],
      [{ 'if-none-match': '"old"', 'if-modified-since': modified }, '200'],
      [{ 'if-modified-since': modified }, '304'],
      [{ 'if-modified-since': before }, '200'],
    ]
    for (const method of ['GET', 'HEAD']) {
      for (const [requested, status, range] of cases) {
        const { outcome, headers } = await ask(`${method} /photos/a`, {
          headers: { ...requested, 'x-amz-checksum-mode': 'ENABLED' },
        })
        const found = [outcome.slice(0, 3), headers['content-range'], 'x-amz-checksum-crc32' in headers]
        expect(found, JSON.stringify(requested)).toEqual([status, range, status === '200'])
      }
    }
    expect((await ask('GET /photos/a', { headers: { range: 'bytes=2-4' } })).text).toBe('234')
  })
})

test('only public objects are cacheable, and an uploaded page runs no scripts', async () => {
  const { ask, outcome } = await smallS3({ lists: true, buckets })
  await ask('PUT /photos/a.jpg', { body })
  const open = await ask('GET /photos/a.jpg?fbclid=1&sale=50%&location=here', anonymous)
  expect(open.headers).toMatchObject({
    'cache-control': 'max-age=300',
    'content-type': 'image/jpeg',
    'x-content-type-options': 'nosniff',
  })
  expect((await ask('GET /photos/b', anonymous)).headers['cache-control']).toBe('max-age=5')
  expect((await ask('GET /photos/a.jpg')).headers['vary']).toBe('Authorization')
  expect((await ask('GET /photos')).headers['cache-control']).toBe('private, no-store')
  const asPage = 'GET /photos/a.jpg?response-content-type=text/html'
  expect((await ask(asPage, { expiresIn: 60 })).headers).toMatchObject({
    'cache-control': 'private, no-store',
    'content-type': 'text/html',
    'content-security-policy': documentPolicy,
  })
  expect(await outcome(asPage, anonymous)).toBe('400 InvalidRequest')
  expect(await outcome(asPage, { user: '*', token: 'any', expiresIn: 60 })).toBe('400 InvalidRequest')
  expect(await outcome(`${asPage}%0d%0aa:b`)).toBe('400 InvalidArgument')
  expect((await ask('GET /a.jpg', { headers: { host: 'photos.localhost:12002' } })).text).toBe(body)
})

test('conditions of a write', async () => {
  const { ask, outcome } = await smallS3()
  const put = (headers: Record<string, string>) => outcome('PUT /photos/a', { headers, body })
  expect(await put({ 'if-match': '*' })).toBe('404 NoSuchKey')
  const racing = await Promise.all([1, 2, 3].map(() => put({ 'if-none-match': '*' })))
  expect(racing.sort()).toEqual(['200', '412 PreconditionFailed', '412 PreconditionFailed'])
  const headers = { 'if-match': (await ask('HEAD /photos/a')).headers['etag']!.slice(1, -1) }
  const change = () => outcome('PUT /photos/a', { headers, body: 'other bytes' })
  expect([await change(), await change()]).toEqual(['200', '412 PreconditionFailed'])
  expect(await outcome('DELETE /photos/a', { headers })).toBe('412 PreconditionFailed')
  expect([await outcome('DELETE /photos/a'), await outcome('DELETE /photos/a')]).toEqual(['204', '204'])
  expect(await outcome('GET /photos/a')).toBe('404 NoSuchKey')
})

test('of several conditional deletes of an object, one succeeds and the others find no object', async () => {
  const { ask, outcome } = await smallS3()
  expect(await outcome('DELETE /photos/a', { headers: { 'if-match': '*' } })).toBe('404 NoSuchKey')
  const single = (etag: string) => outcome('DELETE /photos/a', { headers: { 'if-match': etag } })
  const listed = async (etag: string) => {
    const objects = `<Delete><Object><Key>a</Key><ETag>${etag}</ETag></Object></Delete>`
    const { text, all } = await ask('POST /photos?delete', { body: objects })
    return text.includes('<Deleted>') ? '204' : `404 ${all('Code').join()}`
  }
  for (const remove of [single, listed, () => single('*')]) {
    const { etag = '' } = (await ask('PUT /photos/a', { body })).headers
    const racing = await Promise.all([etag, etag, etag].map(remove))
    expect(racing.sort()).toEqual(['204', '404 NoSuchKey', '404 NoSuchKey'])
  }
})

test('a copy keeps or replaces the metadata, and needs the right to read its source', async () => {
  const { ask, outcome } = await smallS3({ buckets })
  const { etag = '' } = (await ask('PUT /photos/a%20b', { body, headers: { 'x-amz-meta-a': '1' } })).headers
  const copy = (source: string, headers = {}) =>
    outcome('PUT /photos/c', { headers: { 'x-amz-copy-source': source, 'x-amz-meta-a': '2', ...headers } })
  expect(await copy('/photos/a%20b', { 'x-amz-copy-source-if-match': etag })).toBe('200')
  expect(await ask('GET /photos/c')).toMatchObject({ text: body, headers: { 'x-amz-meta-a': '1' } })
  expect(await copy('photos/c')).toBe('400 InvalidRequest')
  expect(await copy('photos%2Fc', { 'x-amz-metadata-directive': 'REPLACE' })).toBe('200')
  expect(await ask('GET /photos/c')).toMatchObject({ text: body, headers: { 'x-amz-meta-a': '2' } })
  expect(await copy('photos/a%20b', { 'x-amz-copy-source-if-none-match': etag })).toBe(
    '412 PreconditionFailed',
  )
  expect(await copy('photos/none')).toBe('404 NoSuchKey')
  expect(await copy('none/a')).toBe('404 NoSuchBucket')
  expect(await copy('others/a')).toBe('403 AccessDenied')
  expect(await copy('photos')).toBe('400 InvalidArgument')
})

test('a forced delete of a folder is refused', async () => {
  const { ask, outcome } = await smallS3({ lists: true })
  for (const key of ['7/', '7/a', '8/', '9', '90']) await ask(`PUT /photos/${key}`)
  const force = (key: string) =>
    outcome(`DELETE /photos/${key}`, { headers: { 'x-minio-force-delete': 'true' } })
  for (const key of ['7', '7/']) expect(await force(key)).toBe('501 NotImplemented')
  for (const key of ['8/', '9']) expect(await force(key)).toBe('204')
  expect((await ask('GET /photos')).all('Key')).toEqual(['7/', '7/a', '90'])
})

test('several objects are deleted at once', async () => {
  const { ask } = await smallS3({ lists: true })
  for (const key of ['a%26', '%20b', 'c']) await ask(`PUT /photos/${key}`)
  const remove = (objects: string[], more = '') =>
    ask('POST /photos?delete', {
      body: `<Delete>${more}${objects.map((xml) => `<Object>${xml}</Object>`).join('')}</Delete>`,
    })
  expect((await remove(['<Key>a&amp;</Key>', '<Key>none</Key>'])).all('Key')).toEqual(['a&amp;', 'none'])
  const quiet = await remove(
    ['<Key> b</Key><VersionId>null</VersionId>', '<Key>c</Key><ETag>old</ETag>'],
    '<Quiet>true</Quiet>',
  )
  expect([quiet.all('Key'), quiet.all('Code')]).toEqual([['c'], ['PreconditionFailed']])
  expect((await remove(Array<string>(1_001).fill('<Key>c</Key>'))).outcome).toBe('400 MalformedXML')
  expect((await ask('GET /photos')).all('Key')).toEqual(['c'])

  await ask('PUT /photos/d')
  await ask('PUT /photos/e%01')
  const odd = [
    '<Key>c</Key><Size>0</Size>',
    `<Key>${'x'.repeat(2_000)}</Key>`,
    '<Key>c</Key><VersionId>7</VersionId>',
  ]
  const mixed = await remove([...odd, '<Key>d</Key>', '<Key>e&#x1;</Key>'])
  expect(mixed.all('Code')).toEqual(['NotImplemented', 'KeyTooLongError', 'InvalidArgument'])
  expect((await ask('GET /photos')).all('Key')).toEqual(['c'])
})

test('an unimplemented operation is reported as such, and leaves the object unchanged', async () => {
  const { ask, outcome } = await sharedS3()
  await ask('PUT /photos/a', { body })
  for (const line of [
    'PUT /photos/a?retention',
    'DELETE /photos/a?legal-hold',
    'PUT /photos/a?novelty',
    'DELETE /photos?website',
    'GET /photos?replication',
  ])
    expect(await outcome(line), line).toBe('501 NotImplemented')
  for (const line of ['DELETE /photos/a?versionId=7', 'PUT /photos/a?partNumber=1'])
    expect(await outcome(line)).toBe('400 InvalidArgument')
  expect(await outcome('PATCH /photos/a')).toBe('405 MethodNotAllowed')
  expect((await ask('GET /photos/a')).text).toBe(body)
})

test('an unreachable store gives a 503, which is counted, and logged without the signature', async () => {
  const lines: string[] = []
  const note = (details: object) => void lines.push(JSON.stringify(details))
  const { ask, node, metrics } = await smallS3({ options: { log: { info: note, warn: note, error: note } } })
  await node('11').stop()
  expect(await ask('GET /photos/a', { expiresIn: 60 })).toMatchObject({
    outcome: '503 ServiceUnavailable',
    headers: { 'retry-after': '1' },
  })
  expect(lines.join()).toContain('"/photos/a"')
  expect(lines.join()).not.toMatch(/[0-9a-f]{64}/)
  expect(await metrics()).toContain('requests_total{method="GET",status="503"} 1')
})

test('the first part of an object is the whole object, and the response says so', async () => {
  const { ask, outcome } = await sharedS3()
  await ask('PUT /photos/a', { body })
  await ask('PUT /photos/empty', { body: '' })
  expect(await ask('GET /photos/a?partNumber=1')).toMatchObject({
    outcome: '206',
    text: body,
    headers: { 'content-range': 'bytes 0-9/10' },
  })
  expect(await outcome('GET /photos/empty?partNumber=1')).toBe('200')
  expect(await outcome('GET /photos/a?partNumber=1', { headers: { range: 'bytes=0-1' } })).toBe(
    '400 InvalidRequest',
  )
})
