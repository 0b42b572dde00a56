// Uploads that ask for an ACL that their bucket ignores.
import { noPublicVariants, readCluster, readIgnoredAcls, setBucketSettings } from '@backpack/cluster-model'
import { until } from '@backpack/test-cluster/until'
import { pino } from 'pino'
import { expect, test } from 'vitest'
import { examinePublic } from '../../../../../server/src/admin/doctor/examine-public.js'
import { allUsers } from '../../../../src/api/s3/public-access/canned-acl.js'
import { formOf, formType, signPolicy } from '../forms.js'
import { smallS3 } from '../small-s3.js'
import { allow, arn, policyOf } from './policies.js'

test('each kind of upload is accepted, and the log and doctor warn once for each bucket while it ignores the ACL', async () => {
  const logged: { bucket?: string; key?: string; msg: string }[] = []
  const log = pino({ level: 'warn' }, { write: (line) => void logged.push(JSON.parse(line) as never) })
  const own = { wendy: 2 }
  const open = { ...own, '*': 1 }
  const buckets = { photos: own, copies: open, parts: open, forms: open, sized: own, quiet: open }
  const { outcome, tree, coordinator } = await smallS3({ buckets, options: { log } })
  const publicVariants = { ...noPublicVariants, widths: [100] }
  await setBucketSettings(tree, { name: 'sized', settings: { publicVariants } })
  await until(() => coordinator.snapshot.buckets.get('sized')?.publicVariants !== undefined, 'it is known')
  await outcome('PUT /photos?policy', { body: policyOf(allow('s3:GetObject', `${arn}/public/*`)) })
  const headers = { 'x-amz-acl': 'private' }
  const fields = { key: 'a', acl: 'private' }
  const form = formOf([
    ...Object.entries({ ...fields, ...signPolicy([{ bucket: 'forms', ...fields }]) }),
    ['file', 'a', 'a'],
  ])
  expect([
    await outcome('PUT /quiet/a'),
    await outcome('PUT /quiet/b', { headers: { 'x-amz-acl': 'public-read' } }),
    await outcome('PUT /quiet/refused', { headers, user: undefined }),
    await outcome('PUT /photos/secret', { headers }),
    await outcome('PUT /photos/public/a', { headers }),
    await outcome('PUT /photos/public/b', { headers }),
    await outcome('PUT /copies/a', { headers: { ...headers, 'x-amz-copy-source': 'photos/secret' } }),
    await outcome('POST /parts/a?uploads', { headers }),
    await outcome('POST /forms', { user: undefined, body: form, headers: { 'content-type': formType } }),
    await outcome('PUT /sized/a', { headers }),
  ]).toEqual(['200', '200', '403 AccessDenied', '200', '200', '200', '200', '200', '204', '200'])
  expect(
    logged.filter(({ msg }) => msg.includes('private ACL')).map(({ bucket, key }) => `${bucket}/${key}`),
  ).toEqual(['photos/public/a', 'copies/a', 'parts/a', 'forms/a', 'sized/a'])
  expect(await outcome('PUT /sized/a?acl', { headers })).toBe('501 NotImplemented')
  const warned = async () =>
    (await examinePublic(await readCluster(tree), tree)).flatMap(
      ({ says }) => /^Uploads to bucket (\w+)/.exec(says)?.[1] ?? [],
    )
  await expect.poll(warned).toEqual(['photos', 'copies', 'parts', 'forms', 'sized'])
  await outcome('DELETE /photos?policy')
  expect(await warned()).not.toContain('photos')
  expect(await readIgnoredAcls(tree, Date.now() + 31 * 86_400_000)).toEqual([])
  await outcome('DELETE /sized?policy')
  await outcome('PUT /quiet?policy', { body: policyOf(allow('s3:GetObject', 'arn:aws:s3:::quiet/a/*')) })
  expect(logged.filter(({ msg }) => msg.includes('still public'))).toMatchObject([
    { bucket: 'sized' },
    { bucket: 'quiet' },
  ])

  await outcome('PUT /photos/avatar', { headers: { 'x-amz-acl': 'public-read' } })
  await outcome('PUT /sized/b', { headers: { 'x-amz-grant-read': `uri="${allUsers}"` } })
  expect(logged.filter(({ msg }) => /public ACL.*bucket object-acls/.test(msg))).toMatchObject([
    { key: 'avatar' },
    { key: 'b' },
  ])
  await expect.poll(warned).toEqual(['photos', 'copies', 'parts', 'forms', 'sized', 'sized'])
})
