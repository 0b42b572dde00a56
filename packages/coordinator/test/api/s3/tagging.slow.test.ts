import { addBucket } from '@backpack/cluster-model'
import { expect, test } from 'vitest'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { partXml } from './begin-upload.js'
import { anonymous, smallS3 } from './small-s3.js'

const body = 'photo'
const tagXml = ([key, value]: readonly string[]) => `<Tag><Key>${key}</Key><Value>${value}</Value></Tag>`
const tagging = (...pairs: string[][]) => ({
  body: `<Tagging><TagSet>${pairs.map(tagXml).join('')}</TagSet></Tagging>`,
})
const many = (count: number) => Array.from({ length: count }, (_, at) => [`k${at}`, 'v'])

const sharedS3 = sharedFixture(async () => {
  const s3 = await smallS3({ lists: true, buckets: { photos: { wendy: 2, '*': 1 }, others: { otto: 2 } } })
  const tagsOf = async (path: string, user = 'wendy') => {
    const { outcome, all } = await s3.ask(`GET ${path}?tagging`, { user })
    return outcome === '200' ? all('Key').map((key, at) => `${key}=${all('Value')[at]}`) : outcome
  }
  const upload = async (path: string, headers: Record<string, string>) => {
    const target = `${path}?uploadId=${(await s3.ask(`POST ${path}?uploads`, { headers })).all('UploadId')[0]}`
    const { etag } = (await s3.ask(`PUT ${target}&partNumber=1`, { body })).headers
    const list = `<CompleteMultipartUpload>${partXml(1, etag!)}</CompleteMultipartUpload>`
    expect(await s3.outcome(`POST ${target}`, { body: list })).toBe('200')
  }
  return { ...s3, tagsOf, upload }
})

test.each(['whole', 'multipart', 'library'])(
  'tagging changes nothing else about a %s upload',
  async (kind) => {
    const { ask, outcome, tagsOf, upload, coordinator } = await sharedS3()
    const path = `/photos/kept/${kind}`
    const headers = { 'x-amz-meta-a': 'b', 'content-type': 'text/x-test', 'x-backpack-expire-after': '1h' }
    if (kind === 'multipart') await upload(path, headers)
    else if (kind === 'whole') await ask(`PUT ${path}`, { body, headers })
    else await coordinator.bucket('photos').put(`kept/${kind}`, Buffer.from(body))
    const look = async () => {
      const { headers, text } = await ask(`GET ${path}`, { headers: { 'x-amz-checksum-mode': 'ENABLED' } })
      const { date: _date, 'x-amz-request-id': _id, 'x-accel-expires': _left, ...rest } = headers
      return { ...rest, text, listed: (await ask(`GET /photos?prefix=kept/${kind}`)).text }
    }
    const before = await look()
    expect(await tagsOf(path)).toEqual([])
    expect(await outcome(`PUT ${path}?tagging`, tagging(['b', 'Kätzchen'], ['__proto__', '']))).toBe('200')
    expect(await tagsOf(path)).toEqual(['__proto__=', 'b=Kätzchen'])
    expect(await look()).toEqual({ ...before, 'x-amz-tagging-count': '2' })
    expect(await outcome(`DELETE ${path}?tagging`)).toBe('204')
    expect(await look()).toEqual(before)
  },
)

test('unchanged tags write nothing, and a missing object is not created', async () => {
  const { ask, outcome, coordinator } = await sharedS3()
  await ask('PUT /photos/same', { body, headers: { 'x-amz-tagging': 'a=1&b=2' } })
  const before = await coordinator.bucket('photos').head('same')
  expect(before?.headers).toBeUndefined()
  expect(await outcome('PUT /photos/same?tagging', tagging(['b', '2'], ['a', '1']))).toBe('200')
  expect(await coordinator.bucket('photos').head('same')).toEqual(before)
  await ask('DELETE /photos/same')
  expect(await outcome('PUT /photos/same?tagging', tagging(['a', '3']))).toBe('404 NoSuchKey')
  for (const line of ['GET /photos/same?tagging', 'DELETE /photos/same?tagging', 'GET /photos/same'])
    expect(await outcome(line)).toBe('404 NoSuchKey')
})

test('uploads and copies set tags, and an overwrite drops them', async () => {
  const { ask, outcome, tagsOf, upload } = await sharedS3()
  await upload('/photos/a', { 'x-amz-tagging': 'x=a+b%2B%3D&flag' })
  const copy = async (headers: Record<string, string>) => {
    const result = await outcome('PUT /photos/b', {
      headers: { 'x-amz-copy-source': 'photos/a', ...headers },
    })
    return result === '200' ? tagsOf('/photos/b') : result
  }
  const directive = (value: string) => ({ 'x-amz-tagging-directive': value })
  expect(await copy({ 'x-amz-metadata-directive': 'REPLACE' })).toEqual(['flag=', 'x=a b+='])
  expect(await copy({ ...directive('REPLACE'), 'x-amz-tagging': 'y=1' })).toEqual(['y=1'])
  expect(await copy(directive('REPLACE'))).toEqual([])
  expect(await copy(directive('MERGE'))).toBe('400 InvalidArgument')
  await ask('PUT /photos/a', { body })
  expect(await tagsOf('/photos/a')).toEqual([])
})

test('public readers get no tags, by any way', async () => {
  const { ask, outcome, tagsOf } = await sharedS3()
  await ask('PUT /photos/public', { body, headers: { 'x-amz-tagging': 'owner=secret' } })
  const { headers, text } = await ask('GET /photos/public', anonymous)
  expect([text, JSON.stringify(headers)]).toEqual([body, expect.not.stringMatching(/tagging|secret/)])
  for (const line of ['GET /photos/public?tagging', 'DELETE /photos/public?tagging', 'GET /photos?tagging'])
    expect(await outcome(line, anonymous)).toBe('403 AccessDenied')
  const { tree, leaveOpen } = await sharedS3()
  await addBucket(tree, { name: 'open' })
  await leaveOpen('open')
  const copy = { ...anonymous, headers: { 'x-amz-copy-source': 'photos/public' } }
  expect([await outcome('PUT /open/copy', copy), await tagsOf('/open/copy')]).toEqual(['200', []])
})

test('invalid tags are refused and change nothing', async () => {
  const { ask, outcome, tagsOf } = await sharedS3()
  const largest = many(10).map(([key]) => [key!.padEnd(128, 'k'), 'v'.repeat(256)])
  await ask('PUT /photos/limits', { body, headers: { 'x-amz-meta-a': 'a'.repeat(2_000) } })
  expect(await outcome('PUT /photos/limits?tagging', tagging(...largest))).toBe('200')
  const invalid = [
    [['', 'v']],
    [['k'.repeat(129), '']],
    [['k', 'v'.repeat(257)]],
    [['aws:k', '']],
    [['k', '*']],
  ]
  for (const pairs of [...invalid, many(11), [...many(1), ...many(1)]])
    expect(await outcome('PUT /photos/limits?tagging', tagging(...pairs))).toBe('400 InvalidTag')
  for (const xml of ['', '<TagSet><Tag><Key>k</Key></Tag></TagSet>', '<TagSet><Label/></TagSet>']) {
    const sent = { body: `<Tagging>${xml}</Tagging>` }
    expect(await outcome('PUT /photos/limits?tagging', sent)).toBe('400 MalformedXML')
  }
  for (const [header, code] of Object.entries({
    'a=1&a=2': 'Argument',
    'a=%ff': 'Argument',
    'a=%2A': 'Tag',
  })) {
    const headers = { 'x-amz-tagging': header }
    expect(await outcome('PUT /photos/limits', { body, headers })).toBe(`400 Invalid${code}`)
    expect(await outcome('POST /photos/limits?uploads', { headers })).toBe(`400 Invalid${code}`)
  }
  expect(await tagsOf('/photos/limits')).toEqual(largest.map((pair) => pair.join('=')))
})

test('a bucket has up to 50 tags', async () => {
  const { outcome, tagsOf } = await sharedS3()
  expect(await tagsOf('/photos')).toBe('404 NoSuchTagSet')
  const headers = { 'user-agent': 'MinIO (linux; x64) minio-js/8.0.7' }
  expect(await outcome('PUT /photos?tagging', { ...tagging(...many(1)), headers })).toBe('200')
  expect(await outcome('PUT /photos?tagging', tagging(...many(50)))).toBe('204')
  expect(await outcome('PUT /photos?tagging', tagging(...many(51)))).toBe('400 InvalidTag')
  expect(await tagsOf('/photos')).toHaveLength(50)
  expect([await outcome('DELETE /photos?tagging'), await tagsOf('/photos')]).toEqual([
    '204',
    '404 NoSuchTagSet',
  ])
})
