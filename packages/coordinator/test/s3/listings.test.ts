import { expect, test } from 'vitest'
import { encodePath } from '../../src/api/common/target.js'
import { smallS3 } from './small-s3.js'
import { sharedFixture } from '../helpers/shared-fixture.js'

const twoShards = sharedFixture(() => smallS3({ lists: true, nodesPerShard: [1, 1] }))

test.each([
  ['', 'marker', 'NextMarker'],
  ['list-type=2', 'continuation-token', 'NextContinuationToken'],
  ['versions', 'key-marker', 'NextKeyMarker'],
])('the pages of ?%s have each key and folder once, in byte order', async (kind, parameter, next) => {
  const { ask } = await twoShards()
  for (const key of ['😀', '\uff5e', 'b/1', 'b/2', 'a +', 'b0']) await ask(`PUT /photos/${encodePath(key)}`)
  const found: string[] = []
  for (let after: string | undefined = ''; after !== undefined; ) {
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
