import { aclFlags, addBucket } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { until } from '@backpack/test-cluster/until'
import { hash } from 'node:crypto'
import { createServer } from 'node:http'
import { expect, test } from 'vitest'
import { intact, opaque, type S3Object, serviceWith } from './mock-s3.js'
import { contentsOf, movingCluster, putOddPhotos } from './moving-cluster.js'

test('photos are exported to a folder of an S3 bucket and imported again', async () => {
  const { tree, coordinator, env, run, move, photos, copy } = await movingCluster()
  const token = 'the token of the mover'
  await addBucket(tree, {
    name: 'far',
    acl: [{ user: 'mover', token: new Secret(token), flags: aclFlags.write }],
  })
  await until(() => coordinator.snapshot.buckets.has('far'), 'the bucket is known')
  const { url } = await coordinator.listenS3({ host: '127.0.0.1', port: 0 })
  const count = (await putOddPhotos(photos)) + 1
  const screenshot = Buffer.from('9.41\u202fAM  à').toString('latin1')
  const headers = { 'content-disposition': 'inline; filename=caf\xe9', 'x-amz-meta-file': screenshot }
  await photos.put('bytes in headers', Buffer.from('a'), { headers })
  Object.assign(env, {
    AWS_ENDPOINT_URL: url,
    AWS_REGION: 'us-east-1',
    AWS_ACCESS_KEY_ID: 'mover',
    AWS_SECRET_ACCESS_KEY: 'wrong',
  })
  const [out, back] = [
    ['export', 'photos', 's3://far/a b'],
    ['import', 's3://far/a b/', 'copy', '--yes'],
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

/** A service with MD5s as ETags and one object per page. `fetched` are the downloaded objects. */
async function otherService(keys: readonly string[]) {
  const fetched: string[] = []
  let busyResponses = 1
  const page = (at: number, key = keys[at] ?? '') =>
    `<ListBucketResult><EncodingType>url</EncodingType><IsTruncated>${at + 1 < keys.length}</IsTruncated>
    <NextContinuationToken>${at + 1}</NextContinuationToken><Contents><Key>${key.replaceAll(' ', '+')}</Key><Size>${key.length}</Size>
    <LastModified>2020-01-01T00:00:00.000Z</LastModified><ETag>&#34;${hash('md5', key)}&quot;</ETag></Contents></ListBucketResult>`
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://127.0.0.1')
    if (searchParams.get('prefix') === 'hidden') return void response.end(page(keys.indexOf('hidden')))
    if (searchParams.get('prefix') === 'gone') return void response.end('<ListBucketResult/>')
    if (pathname === '/old') return void response.end(page(Number(searchParams.get('continuation-token'))))
    const key = decodeURIComponent(pathname.slice('/old/'.length))
    if (key === 'busy' && busyResponses-- > 0) response.setHeader('retry-after', '0').statusCode = 500
    if (key === 'gone' || key === 'hidden') response.statusCode = 404
    if (key === 'damaged') response.setHeader('x-amz-checksum-crc32', 'AAAAAQ==')
    if (request.method === 'GET') fetched.push(key)
    response
      .setHeader('etag', `"${hash('md5', key)}"`)
      .setHeader('content-type', 'binary/octet-stream')
      .end(key)
  })
  return { fetched, args: ['--s3-endpoint', `http://127.0.0.1:${await listenOnFreePort(server)}`] }
}

test('an import from another service handles pages, busy, missing and damaged objects, and fetches nothing twice', async () => {
  const { run, photos } = await movingCluster()
  const { fetched, args } = await otherService(['a cat.jpg', 'busy', 'damaged', 'gone'])
  await photos.put('busy', Buffer.from('BUSY'))
  const first = await run('import', 's3://old', 'photos', ...args)
  expect(first.stdout).toContain('Imported 2 photos (13 B), 1 skipped, 1 failed')
  expect([first.code, Object.keys(await contentsOf(photos))]).toEqual([1, ['a cat.jpg', 'busy']])
  expect(await photos.head('a cat.jpg')).toMatchObject({ contentType: 'image/jpeg' })
  fetched.length = 0
  expect((await run('import', 's3://old', 'photos', ...args)).stdout).toContain('2 already present')
  expect(fetched.sort()).toEqual(['damaged', 'gone'])
})

test('an object that is listed and cannot be found is a failure', async () => {
  const { run } = await movingCluster()
  const { code, stderr } = await run('import', 's3://old', 'photos', ...(await otherService(['hidden'])).args)
  expect([code, stderr]).toEqual([1, expect.stringContaining('failed: hidden')])
})

const flip = (body: Buffer) => Buffer.concat([Buffer.of(body.readUInt8() ^ 1), body.subarray(1)])
const flipped = (body: Buffer): S3Object => ({ ...intact(body), body: flip(body) })
const cat = Buffer.from('a cat')

test('an object that differs from its MD5 fails, and is imported once the source is repaired', async () => {
  const { run, photos } = await movingCluster()
  const objects = {
    good: intact(cat),
    small: flipped(cat),
    large: flipped(Buffer.alloc(1_500_000)),
    listed: { ...flipped(cat), hidesEtag: true },
    upper: { ...flipped(cat), etag: hash('md5', cat).toUpperCase() },
    aes: { ...flipped(cat), headers: { 'x-amz-server-side-encryption': 'AES256' } },
    earlier: flipped(cat),
  }
  await photos.put('earlier', flip(cat))
  const { args } = await serviceWith(objects)
  const first = await run('import', 's3://old', 'photos', ...args)
  expect(first.stdout).toMatch(/, 6 failed\nEqual on both sides: 1 photo .*\n$/)
  expect(first.stderr).toMatch(/failed: large: .*MD5/)
  expect([first.code, Object.keys(await contentsOf(photos))]).toEqual([1, ['earlier', 'good']])
  for (const object of Object.values(objects)) if (object !== objects.good) object.body = flip(object.body)
  expect((await run('import', 's3://old', 'photos', ...args)).stdout).toContain('Imported 6 photos')
})

test('objects without a checksum are imported, and the report counts them', async () => {
  const { run, move } = await movingCluster()
  const { args } = await serviceWith({
    good: intact(cat),
    parts: { body: cat, etag: `${opaque(cat).etag}-2` },
    kms: { ...opaque(cat), headers: { 'x-amz-server-side-encryption': 'aws:kms' } },
    dsse: { ...opaque(cat), headers: { 'x-amz-server-side-encryption': 'aws:kms:dsse' } },
    own: { ...opaque(cat), headers: { 'x-amz-server-side-encryption-customer-algorithm': 'AES256' } },
  })
  const { code, stdout } = await run('import', 's3://old', 'photos', ...args)
  expect([code, stdout]).toEqual([0, expect.stringContaining('no usable checksum for 4 of them')])
  expect(await move('import', 's3://old', 'photos', ...args)).toMatchObject({ unverified: 4 })
})

test('ETags that only look like MD5s are recognised from three objects, or by an option', async () => {
  const { run, move } = await movingCluster()
  const objects: Record<string, S3Object> = { a: opaque(cat), b: opaque(Buffer.from('b')) }
  const command = ['import', 's3://old', 'photos', ...(await serviceWith(objects)).args]
  expect(await run(...command)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('--ignore-etags') as string,
  })
  expect(await move(...command, '--ignore-etags')).toMatchObject({ counts: { imported: 2 }, unverified: 2 })
  objects['c'] = opaque(Buffer.from('c'))
  expect(await move(...command)).toMatchObject({ counts: { imported: 1, present: 2 }, unverified: 3 })
})

test('a photo that fails --verify is not reported as equal', async () => {
  const { run } = await movingCluster()
  const { args } = await serviceWith({
    good: intact(cat),
    parts: { body: flip(cat), laterBody: cat, etag: `${opaque(cat).etag}-2` },
  })
  const { code, stdout } = await run('import', 's3://old', 'photos', '--verify', ...args)
  expect([code, stdout]).toEqual([1, expect.stringMatching(/1 differ.\nEqual on both sides: 1 photo .*\n$/)])
})

test.each([
  ['confirms it', intact, { code: 0, downloads: [] }],
  ['has other ETags', opaque, { code: 0, downloads: ['cat'] }],
  ['damages it', (body: Buffer) => intact(flip(body)), { code: 1, downloads: ['cat'] }],
])('an export compares the upload with what a service has that %s', async (_, store, expected) => {
  const { run, photos } = await movingCluster()
  await photos.put('cat', cat)
  const { args, downloads } = await serviceWith({}, { store })
  const { code } = await run('export', 'photos', 's3://old', ...args)
  expect({ code, downloads }).toEqual(expected)
})
