// Who may do what with objects and buckets, and which pages may.
import { addBucket, allowUser, setBucketSettings, treePaths } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { tokenOf } from './signing.js'
import { anonymous, type Sent, smallS3 } from './small-s3.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const buckets = { open: {}, private: { wendy: 2, rita: 0 }, public: { wendy: 2, '*': 1 }, inbox: { '*': 3 } }
const sharedS3 = sharedFixture(() => smallS3({ lists: true, buckets }))

const needs = {
  r: ['GET /a', 'HEAD /a', 'GET /a?acl', 'HEAD ', 'GET ?location', 'GET ?versioning'],
  l: [
    'GET ',
    'GET ?list-type=2',
    'GET ?versions',
    'GET ?uploads',
    'GET /a?uploadId=1',
    'GET ?cors',
    'GET ?acl',
  ],
  w: [
    'PUT /a',
    'DELETE /a',
    'POST ?delete',
    'POST /a?uploads',
    'PUT /a?uploadId=1&partNumber=1',
    'POST /a?uploadId=1',
    'DELETE /a?uploadId=1',
  ],
  m: ['PUT ?cors', 'DELETE ?cors'],
}

test.each<[string, Sent, Record<keyof typeof buckets, string>]>([
  ['anybody', anonymous, { open: 'rlw', private: '', public: 'r', inbox: 'rlw' }],
  ['the key *', { user: '*' }, { open: 'rlw', private: '', public: 'r', inbox: 'rlw' }],
  ['a writer', {}, { open: 'rlwm', private: 'rlwm', public: 'rlwm', inbox: '' }],
  ['a reader', { user: 'rita' }, { open: 'rlw', private: 'rl', public: '', inbox: '' }],
  ['a wrong token', { token: 'wrong' }, { open: 'rlw', private: '', public: '', inbox: '' }],
  ['a stranger', { user: 'sam' }, { open: 'rlw', private: '', public: '', inbox: '' }],
])('what %s may read, list, write and manage', async (_who, sent, rights) => {
  const { ask, outcome } = await sharedS3()
  for (const [bucket, allowed] of Object.entries(rights)) {
    for (const [right, lines] of Object.entries(needs)) {
      for (const line of lines.map((each) => each.replace(' ', ` /${bucket}`)))
        expect(await outcome(line, sent), line).toMatch(allowed.includes(right) ? /^(20.|400|404)/ : /^403/)
    }
  }
  const listed = Object.entries(rights).flatMap(([name, allowed]) => (allowed.includes('l') ? name : []))
  expect((await ask('GET /', sent)).all('Name')).toEqual(listed.sort())
})

test('anybody can create and delete buckets while the cluster has no access list', async () => {
  const { outcome } = await smallS3({ lists: true, buckets: {} })
  expect(await outcome('GET /')).toBe('200')
  expect(await outcome('PUT /No_Name')).toBe('400 InvalidBucketName')
  expect((await Promise.all([outcome('PUT /new'), outcome('PUT /new')])).sort()).toEqual([
    '200',
    '409 BucketAlreadyOwnedByYou',
  ])
  expect(await outcome('PUT /new/a', anonymous)).toBe('200')
  expect(await outcome('DELETE /new')).toBe('409 BucketNotEmpty')
  expect([await outcome('DELETE /new/a'), await outcome('DELETE /new')]).toEqual(['204', '204'])
  expect(await outcome('GET /new')).toBe('404 NoSuchBucket')
})

test('writers can create buckets for themselves until there are admins', async () => {
  const { ask, outcome, tree, coordinator } = await smallS3({
    lists: true,
    buckets: { photos: { wendy: 2, otto: 2, rita: 0 } },
  })
  for (const sent of [anonymous, { user: 'rita' }, { token: 'wrong' }])
    expect(await outcome('PUT /new', sent)).toMatch(/^403/)
  expect(await outcome('GET /', { token: 'wrong' })).toBe('403 SignatureDoesNotMatch')
  expect([await outcome('PUT /new'), await outcome('GET /new')]).toEqual(['200', '200'])
  expect(await outcome('PUT /new', { user: 'otto' })).toBe('409 BucketAlreadyExists')
  expect(await outcome('DELETE /new', { user: 'otto' })).toBe('403 AccessDenied')
  const admins = { acl: [{ user: 'root', token: tokenOf('root'), flags: 4 }] }
  await tree.create(treePaths.adminAcl, Buffer.from(JSON.stringify(admins)))
  await until(() => coordinator.snapshot.adminAccess !== 'open', 'there are admins')
  for (const line of ['PUT /more', 'DELETE /new']) expect(await outcome(line)).toBe('403 AccessDenied')
  expect(await outcome('PUT /new')).toBe('409 BucketAlreadyOwnedByYou')
  for (const line of ['PUT /more', 'PUT /more/a', 'DELETE /new'])
    expect(await outcome(line, { user: 'root' })).toMatch(/^20/)
  expect((await ask('GET /', { user: 'root' })).all('Name')).toEqual(['more', 'photos'])
  expect(await outcome('GET /photos/a', { user: 'root' })).toBe('403 AccessDenied')
})

/** Writes buckets into the map directly, as copies of `photos`. */
async function plantBuckets({ tree, coordinator }: Awaited<ReturnType<typeof smallS3>>, names: string[]) {
  const { data, version } = (await tree.get(treePaths.bucketsMap))!
  const { buckets: map } = JSON.parse(data.toString()) as { buckets: Record<string, unknown> }
  for (const name of names) map[name] = map['photos']
  await tree.set(treePaths.bucketsMap, Buffer.from(JSON.stringify({ format: 2, buckets: map })), version)
  await until(() => names.every((name) => coordinator.snapshot.buckets.has(name)), 'the buckets are known')
}

test('the name get is refused for a new bucket, but an existing one keeps working', async () => {
  const s3 = await smallS3()
  const { outcome, tree } = s3
  expect(await outcome('PUT /get')).toBe('400 InvalidBucketName')
  await expect(addBucket(tree, { name: 'get' })).rejects.toMatchObject({ code: 'EDIT_REFUSED' })
  await plantBuckets(s3, ['get'])
  expect(await outcome('PUT /get')).toBe('409 BucketAlreadyOwnedByYou')
  expect(await outcome('PUT /get/a', { body: 'x' })).toBe('200')
  await allowUser(tree, { name: 'get', user: 'rita', flags: 0, token: new Secret(tokenOf('rita')) })
})

test('S3 clients leave the operator a reserve of buckets', async () => {
  const s3 = await smallS3()
  await plantBuckets(
    s3,
    Array.from({ length: 898 }, (_, at) => `bucket-${at}`),
  )
  expect([await s3.outcome('PUT /last'), await s3.outcome('PUT /more')]).toEqual([
    '200',
    '409 OperationAborted',
  ])
  await addBucket(s3.tree, { name: 'more' })
})

test('S3 clients leave the operator a reserve of bytes, and can always free some', async () => {
  const s3 = await smallS3()
  const { outcome, tree } = s3
  const origins = Array.from({ length: 100 }, () => 'x'.repeat(250))
  const rule = { origins, methods: ['GET'], headers: [], exposeHeaders: [] }
  await setBucketSettings(tree, { name: 'photos', settings: { cors: [rule] } })
  await plantBuckets(
    s3,
    Array.from({ length: 32 }, (_, at) => `bucket-${at}`),
  )
  const xml = origins.map((origin) => `<AllowedOrigin>${origin}</AllowedOrigin>`).join('')
  const rules = `<CORSRule>${xml}<AllowedMethod>GET</AllowedMethod></CORSRule>`.repeat(2)
  const body = `<CORSConfiguration>${rules}</CORSConfiguration>`
  expect(await outcome('PUT /photos?cors', { body })).toBe('400 InvalidRequest')
  expect(await outcome('PUT /more')).toBe('409 OperationAborted')
  expect(await outcome('DELETE /photos?cors')).toBe('204')
  await addBucket(tree, { name: 'more' })
  await setBucketSettings(tree, { name: 'more', settings: { cors: [rule] } })
})

test('CORS rules decide which pages may read and write', async () => {
  const { ask, outcome } = await smallS3({ buckets: { photos: {}, others: {} } })
  const origin = 'https://app.example.com'
  const page = (headers = {}) => ({ ...anonymous, headers: { origin, ...headers } })
  const asking = { 'access-control-request-method': 'PUT', 'access-control-request-headers': 'X-Amz-Meta-A' }
  expect(await outcome('PUT /photos/a', page())).toBe('403 AccessForbidden')
  expect(await outcome('PUT /photos/a', page({ origin: 'http://backpack.test' }))).toBe('200')
  const rule =
    '<CORSRule><AllowedOrigin>https://*.example.com</AllowedOrigin><AllowedMethod>PUT</AllowedMethod>' +
    '<AllowedHeader>x-amz-*</AllowedHeader><MaxAgeSeconds>60</MaxAgeSeconds></CORSRule>'
  const body = `<CORSConfiguration>${rule}</CORSConfiguration>`
  expect(await outcome('PUT /photos?cors', { body: body.replace('PUT', 'TRACE') })).toBe('400 InvalidRequest')
  expect(await outcome('PUT /photos?cors', { body })).toBe('200')
  expect((await ask('GET /photos?cors')).text).toContain(rule)
  const allowed = {
    'access-control-allow-origin': origin,
    'access-control-expose-headers': 'ETag, Location, Accept-Ranges, Content-Range, Content-Encoding',
  }
  expect((await ask('OPTIONS /photos/a', page(asking))).headers).toMatchObject({
    ...allowed,
    'access-control-allow-headers': 'x-amz-meta-a',
    'access-control-max-age': '60',
  })
  for (const other of [
    { origin: `${origin}.test` },
    { 'access-control-request-method': 'DELETE' },
    { 'access-control-request-headers': 'range' },
  ])
    expect(await outcome('OPTIONS /photos/a', page({ ...asking, ...other }))).toBe('403 AccessForbidden')
  expect(await outcome('OPTIONS /photos/a', anonymous)).toBe('400 BadRequest')
  expect(await ask('PUT /photos/a', page())).toMatchObject({ outcome: '200', headers: allowed })
  expect(await ask('PUT /photos/a', page({ 'if-none-match': '*' }))).toMatchObject({
    outcome: '412 PreconditionFailed',
    headers: allowed,
  })
  expect((await ask('GET /photos/a', page())).headers).not.toHaveProperty('access-control-allow-origin')
  expect((await ask('GET /photos/a', anonymous)).headers['vary']).toContain('Origin')
  for (const line of ['POST /photos?delete', 'PUT /photos?cors', 'PUT /new'])
    expect(await outcome(line, page())).toBe('403 AccessForbidden')
  expect(await outcome('PUT /photos/a', page({ 'x-amz-copy-source': 'others/a' }))).toBe(
    '403 AccessForbidden',
  )
  expect([await outcome('DELETE /photos?cors'), await outcome('GET /photos?cors')]).toEqual([
    '204',
    '404 NoSuchCORSConfiguration',
  ])
})
