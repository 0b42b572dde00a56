// Buckets that the host name names.
import { expect, test } from 'vitest'
import { bucketOfHost } from '../../../src/api/common/target.js'
import { resolveOptions } from '../../../src/core/options.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { anonymous, type Sent, smallS3 } from './small-s3.js'

const s3Domains = ['Example.test.', 's3.example.test']
const at = (host: string, sent: Sent = {}): Sent => ({ ...sent, headers: { host } })

// Without an admin list, the combined port refuses foreign host names.
const sharedS3 = sharedFixture(() =>
  smallS3({ combined: true, lists: true, buckets: { 'my.photos': { wendy: 2 } }, options: { s3Domains } }),
)

test.each([
  ['my.photos.s3.example.test', 'my.photos'],
  ['My.Photos.S3.example.test.:9000', 'my.photos'],
  ['new.example.test', 'new'],
  ['s3.example.test:9000', undefined],
  ['example.test', undefined],
  ['notexample.test', undefined],
  ['photos.example.test.other.test', undefined],
  ['[::1]:9000', undefined],
  ['MY.photos.localhost.:1', 'my.photos'],
  ['new.localhost', undefined],
])('the host %s names the bucket %s', async (host, bucket) => {
  const { coordinator, tree } = await sharedS3()
  const rules = { ...resolveOptions({ cluster: tree, s3Domains }), snapshot: () => coordinator.snapshot }
  expect(bucketOfHost(rules, host)).toBe(bucket)
})

test.each(['https://s3.test', 's3.test:9000', '*.s3.test', '.s3.test', '127.0.0.1', ''])(
  '%j is refused as a domain',
  async (domain) => {
    const { tree } = await sharedS3()
    expect(() => resolveOptions({ cluster: tree, s3Domains: [domain] })).toThrow(/must be a domain name/)
  },
)

test('a bucket is created, written, listed and deleted under its host name', async () => {
  const { ask, outcome } = await sharedS3()
  const host = 'new.s3.example.test:9000'
  expect(await outcome('GET /my.photos/a', at(host))).toBe('404 NoSuchBucket')
  expect(await outcome('PUT /', at(host))).toBe('200')
  const [id] = (await ask('POST /in/a?uploads', at(host))).all('UploadId')
  const { etag } = (await ask(`PUT /in/a?uploadId=${id}&partNumber=1`, at(host, { body: 'a' }))).headers
  const body = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`
  const completed = await ask(`POST /in/a?uploadId=${id}`, at(host, { body }))
  expect(completed.all('Location')).toEqual([`http://${host}/in/a`])
  expect((await ask('GET /', at(host))).all('Key')).toEqual(['in/a'])
  expect((await ask('GET /in/a', at(host, { expiresIn: 60 }))).text).toBe('a')
  expect((await ask('GET /new/in/a', at('s3.example.test'))).text).toBe('a')
  expect(await outcome('GET /new/in/a', at('other.test'))).toBe('403 AccessDenied')
  expect([await outcome('DELETE /in/a', at(host)), await outcome('DELETE /', at(host))]).toEqual([
    '204',
    '204',
  ])
})

test("on a bucket's host name, /-/ begins a key", async () => {
  const { ask, outcome } = await sharedS3()
  const host = 'my.photos.example.test'
  for (const path of ['/-/live', '/-/metrics']) {
    expect(await outcome(`PUT ${path}`, at(host, { body: 'an object' }))).toBe('200')
    expect((await ask(`GET ${path}`, at(host))).text).toBe('an object')
    expect(await outcome(`GET ${path}`, at(host, anonymous))).toBe('403 AccessDenied')
    expect(await outcome(`GET ${path}`, at('missing.example.test', anonymous))).toBe('404 NoSuchBucket')
    expect(await outcome(`GET ${path}`, at('example.test', anonymous))).toBe('200')
  }
})
