import { expect, test } from 'vitest'
import { encodePath } from '../../../src/api/common/target.js'
import { smallS3 } from './small-s3.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const twoShards = sharedFixture(() => smallS3({ lists: true, nodesPerShard: [1, 1] }))

test.each([
  ['', 'marker', 'NextMarker'],
  ['list-type=2', 'continuation-token', 'NextContinuationToken'],
  ['versions', 'key-marker', 'NextKeyMarker'],
])('the pages of ?%s have each key and folder once, in byte order', async (kind, parameter, next) => {
  const { ask } = await twoShards()
  for (const key of ['😀', '\uff5e', 'b/1', 'b/2', 'a +', 'b0']) await ask(`PUT /photos/${encodePath(key)}`)
  const found: string[] = []
  for (let after: string | undefined = ''; after !== undefined;) {
    const { all } = await ask(
      `GET /photos?${kind}&delimiter=/&max-keys=1&encoding-type=url&${parameter}=${after}`,
    )
    found.push(...all('Key'), ...all('Prefix').slice(1))
    after = all(next)[0]
    expect(all('IsTruncated')).toEqual([String(after !== undefined)])
  }
  expect(found.map(decodeURIComponent)).toEqual(['a +', 'b/', 'b0', '\uff5e', '😀'])
})

test('the parameters of a listing', async () => {
  const { ask, outcome } = await smallS3({ lists: true })
  for (const key of ['a/1', 'a/2', 'b']) await ask(`PUT /photos/${key}`, { body: 'meow' })
  const { all, text } = await ask(
    'GET /photos/?list-type=2&prefix=a/&start-after=a/1&max-keys=5000&delimiter=',
  )
  expect(text).toMatch(/^<\?xml /)
  expect(['Key', 'Size', 'StartAfter', 'KeyCount', 'MaxKeys', 'Delimiter'].flatMap(all)).toEqual([
    'a/2',
    '4',
    'a/1',
    '1',
    '1000',
  ])
  expect(Date.parse(all('LastModified')[0]!)).toBe(
    Date.parse((await ask('HEAD /photos/a/2')).headers['last-modified']!),
  )
  expect(['Key', 'IsTruncated'].flatMap((await ask('GET /photos?max-keys=0')).all)).toEqual(['false'])
  for (const query of [
    'max-keys=-1',
    'max-keys=many',
    'encoding-type=hex',
    'list-type=2&continuation-token=!',
  ])
    expect(await outcome(`GET /photos?${query}`)).toBe('400 InvalidArgument')
})

test('a listing omits a folder that does not sort after its marker, and takes markers of any length', async () => {
  const { ask } = await smallS3({ lists: true })
  const long = 'e'.repeat(1_023)
  for (const key of ['d/a/1', 'd/a/2', 'd/b/1', `${long}z`, 'f']) await ask(`PUT /photos/${key}`)
  for (const marker of ['list-type=2&start-after', 'marker', 'versions&key-marker']) {
    const { all } = await ask(`GET /photos?prefix=d/&delimiter=/&${marker}=d/a/1`)
    expect(all('Prefix')).toEqual(['d/', 'd/b/'])
  }
  const keysAfter = async (marker: string) =>
    (await ask(`GET /photos?list-type=2&start-after=${encodePath(marker)}`)).all('Key')
  expect(await keysAfter(`${long}aa`)).toEqual([`${long}z`, 'f'])
  expect(await keysAfter(`${long}€`)).toEqual(['f'])
  const { outcome, all } = await ask(`GET /photos?prefix=${long}zz`)
  expect([outcome, all('Key')]).toEqual(['200', []])
})

test('a key with control characters is deleted as it was listed', async () => {
  const { ask } = await twoShards()
  await ask('PUT /photos/control%01%0D%1F')
  const [key] = (await ask('GET /photos?prefix=control')).all('Key')
  expect(key).toBe('control&#x1;&#xd;&#x1f;')
  for (const spelling of [key, 'control&#01;&#13;&#x001F;', 'control\u0001&#13;\u001f']) {
    await ask('PUT /photos/control%01%0D%1F')
    const body = `<Delete><Object><Key>${spelling}</Key></Object></Delete>`
    expect((await ask('POST /photos?delete', { body })).all('Key')).toEqual([key])
    expect((await ask('HEAD /photos/control%01%0D%1F')).outcome).toBe('404')
  }
})

test('buckets are listed by prefix and in pages', async () => {
  const users = { wendy: 2 }
  const { ask, outcome } = await smallS3({ buckets: { 'a-two': users, 'a-one': users, other: users } })
  const first = await ask('GET /?prefix=a-&max-buckets=1')
  const second = await ask(
    `GET /?prefix=a-&max-buckets=1&continuation-token=${first.all('ContinuationToken')[0]}`,
  )
  expect([...first.all('Name'), ...['Name', 'ContinuationToken'].flatMap(second.all)]).toEqual([
    'a-one',
    'a-two',
  ])
  expect(await outcome('GET /?max-buckets=0')).toBe('400 InvalidArgument')
})
