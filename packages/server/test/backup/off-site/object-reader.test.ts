import { s3FolderOf, S3Photos } from '@backpack/transfer'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { DamagedObject, ObjectReader } from '../../../src/backup/off-site/object-reader.js'
import { type Exchange, intact, refuse, serviceWith } from '../../admin/transfer/mock-s3.js'

async function readSegment(intercept: (exchange: Exchange) => unknown): Promise<string> {
  const object = intact(Buffer.from('content'))
  const { args } = await serviceWith({ 'backup.json': object, segment: object }, { intercept })
  for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY']) vi.stubEnv(name, 'test')
  onTestFinished(() => void vi.unstubAllEnvs())
  const { address, folder } = await s3FolderOf('s3://old', { s3Endpoint: args[1] })
  const { signal } = new AbortController()
  const objects = new S3Photos(address, { connectionsMax: 2, waitMs: 0, signal })
  onTestFinished(() => objects.close())
  const reader = new ObjectReader(objects, {
    folder,
    name: 's3://old/',
    signal,
    probedPaths: ['backup.json'],
    retryMs: 60_000,
    damagedAfterMs: 0,
  })
  return text((await reader.get('segment', {}))!.body)
}

test.each<[string, (exchange: Exchange) => unknown]>([
  ['an error of the server', ({ response }) => refuse(response, 503, 'SlowDownRead')],
  [
    'a response that breaks off',
    ({ response }) => response.writeHead(200, { 'content-length': 7 }).write('con', () => response.destroy()),
  ],
])('an object that always gets %s is damaged, if another can be read', async (_, fail) => {
  const read = readSegment((exchange) => exchange.key === 'segment' && fail(exchange))
  await expect(read).rejects.toThrow(DamagedObject)
  await expect(read).rejects.toThrow('s3://old/segment cannot be read')
})

test('an outage is no damage, even if it ends just before the other object is read', async () => {
  let failures = 0
  const read = readSegment(
    ({ key, response }) =>
      (key === 'segment' ? failures++ : failures) < 3 && refuse(response, 500, 'InternalError'),
  )
  expect(await read).toBe('content')
})

test('an object that is throttled is not damaged', async () => {
  let failures = 0
  const read = readSegment(
    ({ key, response }) => key === 'segment' && failures++ < 3 && refuse(response, 503, 'SlowDown'),
  )
  expect(await read).toBe('content')
})
