// Policies, ACLs and operators grant anonymous access independently, and the bucket is reported as public while any grant remains.
import {
  addBucket,
  allowUser,
  changeAnonymousAccess,
  denyUser,
  digestOfBucket,
  noAnonymousAccess,
  noPublicVariants,
  readCluster,
  setBucketSettings,
  treePaths,
} from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { exposureOf } from '../../../../src/settings/describe-access.js'
import { examinePublic } from '../../../../../server/src/admin/doctor/examine-public.js'
import { sharedFixture } from '../../../helpers/shared-fixture.js'
import { tokenOf } from '../signing.js'
import { anonymous, smallS3 } from '../small-s3.js'
import { allow, arn, downloadPolicy, policyOf } from './policies.js'

const readAll = policyOf(allow('s3:GetObject', `${arn}/*`))
const readPublic = policyOf(allow('s3:GetObject', `${arn}/public/*`))
const anybody = { user: '*', token: new Secret('unused'), flags: 1 }
const refused = '400 InvalidRequest'

const sharedS3 = sharedFixture(() => smallS3({ lists: true, buckets: {} }))
let buckets = 0

async function newBucket() {
  const { tree, coordinator, ask, outcome } = await sharedS3()
  const name = `photos${++buckets}`
  const model = async () => (await readCluster(tree)).buckets.get(name)!
  /** Waits until the coordinator has seen an edit. */
  const seen = async (edit: Promise<unknown>) => {
    await edit
    const { modelVersion } = await readCluster(tree)
    await until(() => coordinator.snapshot.modelVersion === modelVersion, 'the edit is known')
  }
  await seen(
    addBucket(tree, { name, acl: [{ user: 'wendy', token: new Secret(tokenOf('wendy')), flags: 2 }] }),
  )
  for (const key of ['public/a', 'secret']) await outcome(`PUT /${name}/${key}`)
  const own = (policy: string) => policy.replaceAll(arn, `arn:aws:s3:::${name}`)
  const probes = {
    'public/a': 'GET /public/a',
    secret: 'GET /secret',
    list: 'GET ',
    write: 'DELETE /missing',
  }
  return {
    ...{ name, tree, seen, model, own },
    putPolicy: (policy: string) => outcome(`PUT /${name}?policy`, { body: own(policy) }),
    deletePolicy: () => outcome(`DELETE /${name}?policy`),
    putAcl: (acl: string) => outcome(`PUT /${name}?acl`, { headers: { 'x-amz-acl': acl } }),
    writeBackAcl: async () => outcome(`PUT /${name}?acl`, { body: (await ask(`GET /${name}?acl`)).text }),
    permissions: async () => (await ask(`GET /${name}?acl`)).all('Permission').slice(1),
    policy: () => ask(`GET /${name}?policy`).then((got) => (got.outcome === '200' ? got.text : got.outcome)),
    async allowed() {
      const allowed: string[] = []
      for (const [what, line] of Object.entries(probes))
        if (!(await outcome(line.replace(' ', ` /${name}`), anonymous)).startsWith('403')) allowed.push(what)
      return allowed
    },
    /** What S3, the bucket list and console, and doctor say. */
    async isPublic() {
      const findings = await examinePublic(await readCluster(tree), tree)
      const reports = [
        (await ask(`GET /${name}?policyStatus`)).all('IsPublic')[0] === 'true',
        exposureOf(await model()) !== 'private',
        findings.some(({ says }) => says.startsWith(`Bucket ${name} is public`)),
      ]
      expect(new Set(reports).size, reports.join()).toBe(1)
      return reports[0]
    },
    /** Edits the entry as version 1.2.0 does, which keeps the fields that it does not know. */
    async editAs120(fields: object, flagsOfAnybody?: number) {
      const { data, version } = (await tree.get(treePaths.bucketsMap))!
      const { buckets: map } = JSON.parse(String(data)) as {
        buckets: Record<string, { acl: { user: string }[] }>
      }
      const acl = map[name]!.acl.filter(({ user }) => user !== '*')
      if (flagsOfAnybody !== undefined)
        acl.push({ user: '*', token: 'unused', flags: flagsOfAnybody } as never)
      map[name] = { ...map[name], acl, ...fields }
      await seen(
        tree.set(treePaths.bucketsMap, Buffer.from(JSON.stringify({ format: 2, buckets: map })), version),
      )
    },
  }
}

test('a policy is returned as it was written, also when only its wording changes', async () => {
  const bucket = await newBucket()
  const digests = new Set<string>()
  for (const Sid of ['PublicRead', 'Für alle']) {
    const statement = allow('s3:getobject', `${arn}/*`, { Sid })
    const text = `${JSON.stringify({ Id: 'site', Statement: statement, Version: '2008-10-17' }, null, '\t')}\r\n`
    expect([await bucket.putPolicy(text), await bucket.policy()]).toEqual(['204', bucket.own(text)])
    digests.add(digestOfBucket(await bucket.model()))
  }
  expect(digests.size, 'version 1.2.0 computes the digest without the text').toBe(1)
})

test.each([readAll, downloadPolicy('')])('no ACL changes the policy %s', async (policy) => {
  const bucket = await newBucket()
  await bucket.putPolicy(policy)
  const before = await bucket.allowed()
  expect([before.includes('secret'), await bucket.permissions()]).toEqual([true, []])
  expect(await bucket.writeBackAcl()).toBe('200')
  for (const acl of ['private', 'public-read-write', 'private']) expect(await bucket.putAcl(acl)).toBe('200')
  expect([await bucket.allowed(), await bucket.policy()]).toEqual([before, bucket.own(policy)])
  await bucket.deletePolicy()
  expect([await bucket.allowed(), await bucket.isPublic()]).toEqual([[], false])
})

test('no policy changes the ACL', async () => {
  const bucket = await newBucket()
  await bucket.putAcl('public-read')
  expect([await bucket.policy(), await bucket.deletePolicy()]).toEqual(['404 NoSuchBucketPolicy', '204'])
  for (const policy of [readPublic, downloadPolicy('')]) {
    await bucket.putPolicy(policy)
    await bucket.deletePolicy()
    expect([await bucket.allowed(), await bucket.permissions()]).toEqual([['list'], ['READ']])
  }
  expect(await bucket.isPublic()).toBe(true)
})

test('what an operator has granted outlives policies and ACLs, and a request that cannot end it is refused', async () => {
  const bucket = await newBucket()
  const { tree, name } = bucket
  await bucket.putPolicy(readAll)
  await bucket.seen(allowUser(tree, { name, ...anybody }))
  await bucket.putAcl('public-read')
  expect(await bucket.policy()).toBe(bucket.own(readAll))
  expect([await bucket.deletePolicy(), await bucket.putAcl('private')]).toEqual(['204', '200'])
  expect([
    await bucket.deletePolicy(),
    await bucket.putPolicy(policyOf()),
    await bucket.putAcl('private'),
  ]).toEqual([refused, refused, refused])
  expect([await bucket.writeBackAcl(), await bucket.policy()]).toEqual(['200', '404 NoSuchBucketPolicy'])
  expect([await bucket.allowed(), await bucket.isPublic()]).toEqual([['public/a', 'secret'], true])
  await bucket.seen(allowUser(tree, { name, ...anybody, flags: 3 }))
  expect([await bucket.putAcl('public-read'), await bucket.writeBackAcl()]).toEqual([refused, '200'])
  await bucket.seen(allowUser(tree, { name, ...anybody }))
  expect(await bucket.allowed()).toEqual(['public/a', 'secret'])
})

test('an operator overrides a policy and an ACL, and the policy then says what remains', async () => {
  const bucket = await newBucket()
  const { tree, name } = bucket
  const keepOnly = (...objects: string[]) =>
    bucket.seen(changeAnonymousAccess(tree, { name, change: () => ({ ...noAnonymousAccess, objects }) }))
  await bucket.putPolicy(readPublic)
  await bucket.putAcl('public-read')
  await keepOnly('public/*', 'secret')
  expect([await bucket.policy(), await bucket.permissions()]).toEqual([bucket.own(readPublic), []])
  await bucket.deletePolicy()
  expect(await bucket.allowed()).toEqual(['secret'])
  await bucket.putPolicy(policyOf(allow('s3:GetObject', [`${arn}/public/*`, `${arn}/other/*`])))
  await keepOnly('public/*')
  expect(JSON.parse(await bucket.policy())).toMatchObject({
    Statement: [{ Resource: [bucket.own(`${arn}/public/*`)] }],
  })
  await bucket.putAcl('public-read-write')
  await bucket.seen(denyUser(tree, { name, user: '*' }))
  expect([await bucket.allowed(), await bucket.policy(), await bucket.isPublic()]).toEqual([
    [],
    '404 NoSuchBucketPolicy',
    false,
  ])
})

test('public variants, a user without a signature and a public region each make a bucket public', async () => {
  const bucket = await newBucket()
  const { tree, name } = bucket
  const publish = (widths: number[]) =>
    bucket.seen(
      setBucketSettings(tree, { name, settings: { publicVariants: { ...noPublicVariants, widths } } }),
    )
  await bucket.putPolicy(policyOf(allow('s3:GetBucketLocation', arn)))
  expect(await bucket.isPublic()).toBe(true)
  await bucket.deletePolicy()
  await bucket.seen(allowUser(tree, { name, ...anybody, user: 'guest' }))
  expect(await bucket.isPublic()).toBe(true)
  await bucket.seen(denyUser(tree, { name, user: 'guest' }))
  await publish([100])
  expect([await bucket.deletePolicy(), await bucket.putAcl('private'), await bucket.isPublic()]).toEqual([
    '204',
    '200',
    true,
  ])
  await publish([])
  expect(await bucket.isPublic()).toBe(false)
})

test('a public listing and private originals exclude each other, and doctor warns where 1.2.0 has combined them', async () => {
  const bucket = await newBucket()
  const { tree, name } = bucket
  const listing = policyOf(allow('s3:ListBucket', arn))
  const separate = () => setBucketSettings(tree, { name, settings: { publicVariants: noPublicVariants } })
  await bucket.putPolicy(listing)
  await expect(separate()).rejects.toThrow(/Anybody can list the originals.*bucket deny/)
  await bucket.deletePolicy()
  await bucket.seen(separate())
  expect([await bucket.putPolicy(listing), await bucket.allowed()]).toEqual([refused, []])
  await bucket.editAs120({ publicAccess: { objects: [], listings: ['*'], location: false } })
  const warnings = async () =>
    (await examinePublic(await readCluster(tree), tree)).filter(({ state }) => state === 'warn')
  expect([await bucket.allowed(), await bucket.isPublic()]).toEqual([['list'], true])
  expect(await warnings()).toMatchObject([{ says: expect.stringContaining('anybody can list') as unknown }])
  expect([await bucket.deletePolicy(), await warnings()]).toEqual(['204', []])
})

test('what 1.2.0 has granted counts as a policy, and also as an ACL if it may be one', async () => {
  const bucket = await newBucket()
  const whole = { publicAccess: { objects: ['*', 'public/*'], listings: ['*'], location: true } }
  await bucket.editAs120({ publicAccess: { objects: ['*'], listings: [], location: false } }, 1)
  expect([await bucket.writeBackAcl(), await bucket.putAcl('private')]).toEqual(['200', '200'])
  expect(JSON.parse(await bucket.policy())).toMatchObject({ Statement: [{ Action: ['s3:GetObject'] }] })
  expect([await bucket.deletePolicy(), await bucket.allowed()]).toEqual(['204', []])
  await bucket.editAs120(whole, 1)
  expect([await bucket.deletePolicy(), await bucket.allowed()]).toEqual(['204', []])
  await bucket.editAs120(whole, 1)
  expect([await bucket.permissions(), await bucket.writeBackAcl()]).toEqual([['READ'], '200'])
  expect([await bucket.putAcl('private'), await bucket.allowed()]).toEqual(['200', ['public/a']])
  await bucket.editAs120({ publicAccess: { objects: ['*'], listings: [], location: false } }, 3)
  expect([await bucket.putAcl('public-read'), await bucket.allowed()]).toEqual(['200', ['list']])
})

test('a new ACL lets nobody read, and a stored one that does stays until another replaces it', async () => {
  const bucket = await newBucket()
  const { outcome } = await sharedS3()
  await outcome(`PUT /${bucket.name}/secret`, { headers: { 'x-amz-acl': 'private' } })
  const read = () => outcome(`GET /${bucket.name}/secret`, anonymous)
  await bucket.putAcl('public-read-write')
  expect([await read(), await bucket.permissions()]).toEqual(['403 AccessDenied', ['READ', 'WRITE']])
  expect(await outcome(`PUT /${bucket.name}/new`, anonymous)).toBe('200')
  const copy = { ...anonymous, headers: { 'x-amz-copy-source': `${bucket.name}/secret` } }
  expect(await outcome(`PUT /${bucket.name}/new`, copy)).toBe('403 AccessDenied')
  expect(await outcome(`GET /${bucket.name}/missing`, anonymous)).toBe('404 NoSuchKey')
  await bucket.seen(allowUser(bucket.tree, { name: bucket.name, ...anybody }))
  expect(await bucket.allowed()).not.toContain('write')

  const publicAccess = { objects: ['*'], listings: ['*'], location: true }
  await bucket.editAs120({ publicAccess, grants: { format: 1, acl: 'public-read' } }, 1)
  expect([await bucket.putAcl('public-read'), await bucket.writeBackAcl(), await read()]).toEqual([
    '200',
    '200',
    '200',
  ])
  await bucket.putAcl('private')
  await bucket.putAcl('public-read')
  expect([await read(), await bucket.permissions()]).toEqual(['403 AccessDenied', ['READ']])
})

test('a record that an edit of 1.2.0 has outdated, or that is unreadable, is ignored', async () => {
  const bucket = await newBucket()
  await bucket.putPolicy(readPublic)
  await bucket.editAs120({ tags: [{ key: 'team', value: 'web' }] })
  expect(await bucket.policy()).toBe(bucket.own(readPublic))
  const other = { publicAccess: { objects: ['secret'], listings: [], location: false } }
  for (const fields of [other, { grants: { format: 3 } }, { grants: 'text' }]) {
    await bucket.editAs120(fields)
    expect(JSON.parse(await bucket.policy())).toMatchObject({
      Statement: [{ Resource: [bucket.own(`${arn}/secret`)] }],
    })
  }
  await bucket.putPolicy(readPublic)
  await bucket.putAcl('public-read')
  await bucket.editAs120({ publicAccess: undefined })
  expect([await bucket.policy(), await bucket.permissions(), await bucket.isPublic()]).toEqual([
    '404 NoSuchBucketPolicy',
    [],
    false,
  ])
  await bucket.putPolicy(readPublic)
  expect(await bucket.allowed()).toEqual(['public/a'])
})

test('a bucket has no block of public access, so removing it before a policy succeeds', async () => {
  const { name } = await newBucket()
  const { outcome } = await sharedS3()
  const outcomes = ['DELETE', 'GET', 'PUT'].map((method) => outcome(`${method} /${name}?publicAccessBlock`))
  expect(await Promise.all(outcomes)).toEqual([
    '204',
    '404 NoSuchPublicAccessBlockConfiguration',
    '501 NotImplemented',
  ])
})
