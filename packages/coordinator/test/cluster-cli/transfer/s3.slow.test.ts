import { aclFlags, addBucket } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { until } from '@backpack/test-cluster/until'
import { hash } from 'node:crypto'
import { createServer } from 'node:http'
import { expect, test } from 'vitest'
import { contentsOf, movingCluster, putOddPhotos } from './moving-cluster.js'

test('photos go to a folder of an S3 bucket and come back', async () => {
  const { tree, coordinator, env, run, move, photos, copy } = await movingCluster()
  const token = 'the token of the mover'
  await addBucket(tree, {
    name: 'far',
    acl: [{ user: 'mover', token: new Secret(token), flags: aclFlags.write }],
  })
  await until(() => coordinator.snapshot.buckets.has('far'), 'the bucket is known')
  const { url } = await coordinator.listenS3({ host: '127.0.0.1', port: 0 })
  const count = await putOddPhotos(photos)
  Object.assign(env, {
    AWS_ENDPOINT_URL: url,
    AWS_REGION: 'us-east-1',
    AWS_ACCESS_KEY_ID: 'mover',
    AWS_SECRET_ACCESS_KEY: 'wrong',
  })
  const [out, back] = [
    ['export', 'photos', 's3://far/a b'],
    ['import', 's3://far/a b/', 'copy'],
  ]
  for (const args of [out, back])
    expect(await run(...args)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('SignatureDoesNotMatch') as string,
    })

  env['AWS_SECRET_ACCESS_KEY'] = token
  const exported = await move(...out, '--verify')
  expect((await move(...back, '--verify')).equal).toEqual(exported.equal)
  expect(await contentsOf(copy)).toEqual(await contentsOf(photos))
  for (const args of [out, back]) expect((await move(...args)).counts).toMatchObject({ present: count })
})

/** A service with MD5s as ETags and one object on a page. `fetched` are the objects that were asked for. */
async function otherService(keys: readonly string[]) {
  const fetched: string[] = []
  const page = (at: number, key = keys[at] ?? '') =>
    `<ListBucketResult><EncodingType>url</EncodingType><IsTruncated>${at + 1 < keys.length}</IsTruncated>
    <NextContinuationToken>${at + 1}</NextContinuationToken><Contents><Key>${key.replaceAll(' ', '+')}</Key><Size>${key.length}</Size>
    <LastModified>2020-01-01T00:00:00.000Z</LastModified><ETag>&#34;${hash('md5', key)}&quot;</ETag></Contents></ListBucketResult>`
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://127.0.0.1')
    if (searchParams.get('prefix') === 'hidden') return void response.end(page(keys.indexOf('hidden')))
    if (pathname === '/old') return void response.end(page(Number(searchParams.get('continuation-token'))))
    const key = decodeURIComponent(pathname.slice('/old/'.length))
    if (key === 'busy' && !fetched.includes(key)) response.setHeader('retry-after', '0').statusCode = 500
    if (key === 'gone' || key === 'hidden') response.statusCode = 404
    if (key === 'damaged') response.setHeader('x-amz-checksum-crc32', 'AAAAAQ==')
    fetched.push(key)
    response
      .setHeader('etag', `"${hash('md5', key)}"`)
      .setHeader('content-type', 'binary/octet-stream')
      .end(key)
  })
  return { fetched, args: ['--s3-endpoint', `http://127.0.0.1:${await listenOnFreePort(server)}`] }
}

test('from another service: pages, busy, gone and damaged objects, and nothing is fetched twice', async () => {
  const { run, photos } = await movingCluster()
  const { fetched, args } = await otherService(['a cat.jpg', 'busy', 'damaged', 'gone'])
  await photos.put('busy', Buffer.from('BUSY'))
  const first = await run('import', 's3://old', 'photos', ...args)
  expect(first.stdout).toContain('Imported 2 photos (13 B), 1 skipped, 1 failed')
  expect([first.code, Object.keys(await contentsOf(photos))]).toEqual([1, ['a cat.jpg', 'busy']])
  expect(await photos.head('a cat.jpg')).toMatchObject({ contentType: 'image/jpeg' })
  fetched.length = 0
  expect((await run('import', 's3://old', 'photos', ...args)).stdout).toContain('2 there already')
  expect(fetched.sort()).toEqual(['damaged', 'gone'])
})

test('an object that is listed and cannot be found is a failure', async () => {
  const { run } = await movingCluster()
  const { code, stderr } = await run('import', 's3://old', 'photos', ...(await otherService(['hidden'])).args)
  expect([code, stderr]).toEqual([1, expect.stringContaining('failed: hidden')])
})
