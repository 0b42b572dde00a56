// Who may do what with objects and buckets, and which pages may.
import { treePaths } from '@backpack/cluster-model'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { tokenOf } from './signing.js'
import { anonymous, type Sent, smallS3 } from './small-s3.js'
import { sharedFixture } from '../helpers/shared-fixture.js'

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

test('anybody makes and deletes buckets while the cluster has no access list', async () => {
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

test('writers make buckets for themselves until there are admins', async () => {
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
  const allowed = { 'access-control-allow-origin': origin, 'access-control-expose-headers': 'ETag' }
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
