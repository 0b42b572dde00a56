// Bucket policies and ACLs, and what they let anybody do.
import { addBucket, allowUser, createKey, treePaths } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { expect, test } from 'vitest'
import { sharedFixture } from '../../../helpers/shared-fixture.js'
import { anonymous, type Sent, smallS3 } from '../small-s3.js'
import { allow, arn, downloadPolicy, policyOf } from './policies.js'

const denied = '403 AccessDenied'
const allUsers = 'http://acs.amazonaws.com/groups/global/AllUsers'
const acl = (name: string): Sent => ({ headers: { 'x-amz-acl': name } })

const sharedS3 = sharedFixture(async () => {
  const buckets = { photos: { wendy: 2, rita: 0 }, other: { otto: 2 }, open: {} }
  const s3 = await smallS3({ lists: true, combined: true, buckets })
  for (const key of ['public/a', 'publicity', 'secret']) await s3.ask(`PUT /photos/${key}`, { body: key })
  return s3
})

/** The shared cluster, with this policy or with none. */
async function withPolicy(body?: string) {
  const s3 = await sharedS3()
  await s3.ask('PUT /photos?acl', acl('private'))
  const line = `${body === undefined ? 'DELETE' : 'PUT'} /photos?policy`
  expect(await s3.outcome(line, { body: body ?? '' })).toBe('204')
  return { ...s3, anybody: (each: string) => s3.outcome(each, anonymous) }
}

test('a public prefix opens what its policy names, and nothing else', async () => {
  const { ask, anybody } = await withPolicy(downloadPolicy('public/'))
  const outcomes = {
    'GET /public/a': '200',
    'HEAD /public/a': '200',
    'GET /%70ublic%2Fa': '200',
    'GET ?location': '200',
    'GET ?list-type=2&prefix=public/': '200',
    'GET /public/missing': '404 NoSuchKey',
    'GET /public/../secret': '404 NoSuchKey',
    'GET /public/%2E%2E%2Fsecret': '404 NoSuchKey',
    'GET /public/a?response-content-type=text/html': '400 InvalidRequest',
    'HEAD ': '403',
  }
  const closed = `GET /secret,GET /missing,GET /publicity,GET /public,GET /Public/a,GET //public/a,GET /public%252Fa,GET /secret?prefix=public/,GET ,GET ?prefix=public,GET ?prefix=&prefix=public/,GET ?versions&prefix=public/,GET ?uploads&prefix=public/,GET /public/a?acl,GET /public/a?uploadId=1,GET ?policy,PUT /public/a,DELETE /public/a,DELETE ?policy`
  for (const [line, outcome] of [
    ...Object.entries(outcomes),
    ...closed.split(',').map((each) => [each, denied]),
  ])
    expect(await anybody(line!.replace(' ', ' /photos')), line).toBe(outcome)
  expect((await ask('GET /photos?prefix=public/&marker=a', anonymous)).all('Key')).toEqual(['public/a'])
  expect((await ask('GET /', anonymous)).all('Name')).toEqual(['open'])
  expect((await ask('GET /photos/public/a', anonymous)).headers['cache-control']).toMatch(/max-age/)
  expect((await ask('GET /photos/secret', anonymous)).headers['cache-control']).toMatch(/no-store/)
})

test('the key of another bucket can read and copy public objects, but a wrong key is reported', async () => {
  const { outcome } = await withPolicy(downloadPolicy('public/'))
  const copy = (key: string) =>
    outcome('PUT /other/copy', { user: 'otto', headers: { 'x-amz-copy-source': `photos/${key}` } })
  expect([await copy('public/a'), await copy('secret'), await copy('missing')]).toEqual([
    '200',
    denied,
    denied,
  ])
  expect(await outcome('GET /photos/public/a', { token: 'wrong' })).toBe('403 SignatureDoesNotMatch')
  await withPolicy(policyOf(allow('s3:GetObject', `${arn}/*`)))
  expect([await copy('secret'), await outcome('GET /photos', { user: 'otto' })]).toEqual(['200', denied])
})

test('a policy replaces the previous one, and removing it takes effect at once', async () => {
  const { ask, outcome, anybody, tree } = await withPolicy(downloadPolicy(''))
  const isPublic = async () => (await ask('GET /photos?policyStatus')).all('IsPublic')
  expect([await anybody('GET /photos/secret'), await anybody('GET /photos')]).toEqual(['200', '200'])
  await withPolicy(policyOf(allow('s3:GetObject', `${arn}/publicity`)))
  expect([await anybody('GET /photos/publicity'), await isPublic()]).toEqual(['200', ['true']])
  for (const line of ['GET /photos/secret', 'GET /photos/publicity2', 'GET /photos'])
    expect(await anybody(line)).toBe(denied)
  await withPolicy()
  expect([await anybody('GET /photos/publicity'), await isPublic()]).toEqual([denied, ['false']])
  expect(await outcome('GET /photos?policy')).toBe('404 NoSuchBucketPolicy')
  expect(String((await tree.get(treePaths.bucketsMap))?.data)).not.toMatch(/public-?access/i)
})

test('a refused policy changes nothing', async () => {
  const { ask, outcome } = await withPolicy(downloadPolicy('public/'))
  const before = (await ask('GET /photos?policy')).text
  const put = (body: string | Buffer, sent?: Sent) => outcome('PUT /photos?policy', { body, ...sent })
  const many = Array.from({ length: 101 }, (_, at) => `${arn}/${at}/*`)
  const mixed = policyOf(allow('s3:GetObject', `${arn}/*`), allow('s3:PutObject', `${arn}/*`))
  expect(await put(mixed)).toBe('501 NotImplemented')
  expect(await put(policyOf(allow('s3:GetObject', many)))).toBe('400 InvalidRequest')
  expect(await put(downloadPolicy('') + ' '.repeat(20 * 1024))).toMatch(/^400/)
  expect(await put(Buffer.from(downloadPolicy('é'), 'latin1'))).toBe('400 MalformedPolicy')
  for (const user of ['rita', 'otto']) expect(await put(downloadPolicy(''), { user })).toBe(denied)
  expect((await ask('GET /photos?policy')).text).toBe(before)
})

test('the canned ACLs of a bucket open and close its listing and its writes, and leave public prefixes alone', async () => {
  const { ask, outcome, anybody } = await withPolicy(downloadPolicy('public/'))
  const lines = ['GET /photos/public/a', 'GET /photos/secret', 'GET /photos', 'DELETE /photos/missing']
  const allowed = async () => (await Promise.all(lines.map(anybody))).filter((each) => each !== denied).length
  const documents: [string, number][] = []
  for (const [name, count] of Object.entries({ 'public-read-write': 3, 'public-read': 2, private: 1 })) {
    expect([await outcome('PUT /photos?acl', acl(name)), await allowed()]).toEqual(['200', count])
    documents.push([(await ask('GET /photos?acl')).text, count])
  }
  for (const [body, count] of documents)
    expect([await outcome('PUT /photos?acl', { body }), await allowed()]).toEqual(['200', count])
  const refused: [Sent, string][] = [
    [acl('authenticated-read'), '501 NotImplemented'],
    [acl('public'), '400 InvalidArgument'],
    [{}, '400 MissingSecurityHeader'],
    [{ headers: { 'x-amz-grant-read': `uri="${allUsers}", id="otto"` } }, '501 NotImplemented'],
    [{ headers: { 'x-amz-grant-write': `uri="${allUsers}"` } }, '501 NotImplemented'],
    [{ body: documents[1]![0].replace('>READ<', '>FULL_CONTROL<') }, '501 NotImplemented'],
    [{ ...acl('private'), body: documents[1]![0] }, '400 InvalidRequest'],
    [{ ...acl('public-read'), user: 'rita' }, denied],
  ]
  for (const [sent, result] of refused) expect(await outcome('PUT /photos?acl', sent)).toBe(result)
  expect(await allowed()).toBe(1)
  await outcome('PUT /photos?acl', { headers: { 'x-amz-grant-read': `uri="${allUsers}"` } })
  expect(await allowed()).toBe(2)
})

test.each([{}, { Condition: { StringEquals: { 's3:prefix': ['', 'public/'] } } }])(
  'writing back the ACL of a bucket that anybody may list opens no object: %j',
  async (condition) => {
    const { ask, outcome, anybody } = await withPolicy(
      policyOf(allow('s3:ListBucket', arn, condition), allow('s3:GetObject', `${arn}/public/*`)),
    )
    expect(await outcome('PUT /photos?acl', { body: (await ask('GET /photos?acl')).text })).toBe('200')
    expect([await anybody('GET /photos/public/a'), await anybody('GET /photos/secret')]).toEqual([
      '200',
      denied,
    ])
  },
)

test('the first user of an open bucket is told what stays public', async () => {
  const { outcome, tree, leaveOpen } = await withPolicy()
  const token = new Secret('the token of a first user')
  const edits = {
    allowed: (name: string) => allowUser(tree, { name, user: 'alma', token, flags: 2 }),
    keyed: (name: string) => createKey(tree, { accessKey: 'kira', secretKey: token, buckets: [name] }),
  }
  for (const [name, edit] of Object.entries(edits)) {
    await addBucket(tree, { name })
    await leaveOpen(name)
    expect(await outcome(`PUT /${name}?acl`, acl('public-read-write'))).toBe('200')
    expect((await edit(name)).warnings.join()).toContain('anybody may still list every object')
  }
})

test('CreateBucket applies its ACL, or creates nothing', async () => {
  const { outcome, anybody } = await withPolicy()
  expect(await outcome('PUT /new', acl('authenticated-read'))).toBe('501 NotImplemented')
  expect(await outcome('PUT /new', acl('public-read'))).toBe('200')
  expect(await outcome('PUT /new', acl('private'))).toBe('409 BucketAlreadyOwnedByYou')
  expect([await anybody('GET /new'), await anybody('PUT /new/a')]).toEqual(['200', denied])
})

test('the ACL of an object follows its bucket, and PutObjectAcl can only confirm it', async () => {
  const { ask, outcome, anybody } = await withPolicy(downloadPolicy('public/'))
  await ask('PUT /photos/public/a', acl('private'))
  await ask('PUT /photos/secret', acl('public-read'))
  expect([await anybody('GET /photos/public/a'), await anybody('GET /photos/secret')]).toEqual([
    '200',
    denied,
  ])
  expect((await ask('GET /photos/public/a?acl')).all('Permission')).toEqual(['FULL_CONTROL', 'READ'])
  const outcomes = {
    'public/a public-read': '200',
    'public/a private': '501 NotImplemented',
    'secret private': '200',
    'secret public-read': '501 NotImplemented',
    'missing private': '404 NoSuchKey',
  }
  for (const [words, result] of Object.entries(outcomes)) {
    const [key, name = ''] = words.split(' ')
    expect(await outcome(`PUT /photos/${key}?acl`, acl(name)), words).toBe(result)
  }
})

test('a policy does not close an open bucket, and an ACL that claims to is refused', async () => {
  const { outcome, anybody } = await withPolicy()
  const body = downloadPolicy('').replaceAll('photos', 'open')
  expect(await outcome('PUT /open?policy', { body })).toBe('204')
  expect(await outcome('PUT /open?acl', acl('private'))).toBe('400 InvalidRequest')
  expect([await anybody('PUT /open/a'), await outcome('GET /open?policy')]).toEqual(['200', '200'])
})
