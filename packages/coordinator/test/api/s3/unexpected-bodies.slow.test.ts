// No operation responds with 2xx to a body that it does not read.
import { describe, expect, test } from 'vitest'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { type Sent, smallS3 } from './small-s3.js'

const chunked = { 'transfer-encoding': 'chunked' }
const copy = { 'x-amz-copy-source': 'photos/a' }

describe.each([{ fastLane: true }, { fastLane: false }, { combined: true }])('with %o', (plan) => {
  const sharedS3 = sharedFixture(() => smallS3({ ...plan, lists: true }))

  test.each<[string, Record<string, string>?]>([
    ['GET /'],
    ['GET /photos'],
    ['GET /photos?versions'],
    ['GET /photos?uploads'],
    ['GET /photos?location'],
    ['GET /photos?acl'],
    ['DELETE /photos?cors'],
    ['GET /photos/a'],
    ['PUT /photos/b', copy],
    ['POST /photos/a?uploads'],
    ['GET /photos/a?uploadId=ID'],
    ['PUT /photos/a?uploadId=ID&partNumber=1', copy],
    ['DELETE /photos/a?uploadId=ID'],
    ['DELETE /photos/a'],
  ])('%s refuses a body with content, and accepts an empty one', async (template, headers = {}) => {
    const { ask, outcome } = await sharedS3()
    await ask('PUT /photos/a', { body: 'meow' })
    const line = template.replace('ID', (await ask('POST /photos/a?uploads')).all('UploadId')[0]!)
    for (const sent of [{ headers }, { headers: { ...headers, ...chunked } }])
      expect(await outcome(line, { ...sent, body: 'photo' })).toBe('400 InvalidRequest')
    expect(await outcome(line, { headers, framing: 'signed' })).toMatch(/^20/)
  })

  test('an object request without a bucket in its path creates and deletes no bucket', async () => {
    const { ask, coordinator } = await sharedS3()
    const requests: [string, Sent][] = [
      ['PUT /cat.jpg', { body: 'photo' }],
      ['PUT /cat.jpg', { body: Buffer.alloc(200_000) }],
      ['PUT /cat.jpg', { body: 'photo', framing: 'signed' }],
      ['PUT /cat.jpg', { body: 'photo', headers: chunked }],
      ['PUT /cat.svg', { body: '<svg/>' }],
      ['PUT /cat.json', { body: '{}' }],
      ['PUT /Cat_1.jpg', { body: 'photo' }],
      ['PUT /photos', { body: 'photo' }],
      ['PUT /cat.jpg', { headers: copy }],
      ['PUT /empty.txt?x-id=PutObject', {}],
      ['GET /photos?x-id=GetObject', {}],
      ['DELETE /photos?x-id=DeleteObject', {}],
    ]
    for (const [line, sent] of requests) {
      const { outcome, text } = await ask(line, sent)
      expect(outcome, line).toBe('400 InvalidRequest')
      expect(text, line).toContain('forcePathStyle')
    }
    expect([...coordinator.snapshot.buckets.keys()].filter((name) => name.includes('.'))).toEqual([])
  })

  test('CreateBucket accepts a CreateBucketConfiguration', async () => {
    const { outcome } = await sharedS3()
    const body =
      '<CreateBucketConfiguration><LocationConstraint>eu-west-1</LocationConstraint></CreateBucketConfiguration>'
    expect(await outcome('PUT /one', { body })).toBe('200')
    expect(await outcome('PUT /two', { body, framing: 'signed' })).toBe('200')
  })
})

describe('on the combined port', () => {
  const sharedCombined = sharedFixture(() => smallS3({ combined: true, lists: true }))

  test.each(['/-/live', '/-/ready', '/-/metrics', '/-/ui', '/-/cluster', '/photos/a?fit=crop'])(
    'GET %s refuses a body with content, and accepts an empty one',
    async (target) => {
      const { outcome } = await sharedCombined()
      await outcome('PUT /photos/a', { body: 'meow' })
      for (const headers of [{}, chunked])
        expect(await outcome(`GET ${target}`, { headers, body: 'photo' })).toBe('400 BadRequest')
      expect(await outcome(`GET ${target}`, { body: '{}' })).toBe('200')
    },
  )

  test.each(['PUT /-/ready', 'POST /-/metrics', 'DELETE /-/ui'])('%s is refused', async (line) => {
    expect(await (await sharedCombined()).outcome(line, { body: '{}' })).toBe('405')
  })
})
