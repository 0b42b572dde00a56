import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { aclSite } from './acl-site.js'

const linesIn = (text: string) => text.match(/.+/g)?.map((line): unknown => JSON.parse(line))

test('acl shows and changes an object, a folder and a list of names', async () => {
  const { attempt, run, put, putInParts, publicAmong } = await aclSite()
  const names = ['shop', 'shop/a', 'shop/b', 'shopping']
  for (const name of names) await (name === 'shop/b' ? putInParts : put)(name)
  expect(await run('acl', 'photos/shop/', '--public')).toMatch(/^opens {2}shop\/a\n.*Nothing was changed/s)
  expect(await run('acl', 'photos/shop', '--public')).toContain('opened  shop\nMade 1 object public.')
  expect(await publicAmong(...names)).toEqual(['shop'])
  await run('acl', 'photos/shop/', '--public', '--yes')
  expect(await run('acl', 'photos')).toBe(
    'public  shop\npublic  shop/a\npublic  shop/b\n3 public, 1 private.\n',
  )
  expect(linesIn(await run('list', 'photos', '--long', '--json'))).toMatchObject(
    names.map((name) => ({ name, isPublic: name !== 'shopping' })),
  )

  const file = join(temporaryDirectory(), 'names')
  const closed = await run('acl', 'photos', '--private', '--yes', '--json')
  writeFileSync(file, `${closed}shopping\n`)
  expect((await attempt('acl', 'photos', '--names', file, '--public')).stderr).toContain(
    'line 4 must be JSON',
  )
  expect(await publicAmong(...names)).toEqual([])
  writeFileSync(file, `${closed}{"name":"missing"}`)
  await put('shop/a', {}, Buffer.from('secret'))
  const { code, stderr } = await attempt('acl', 'photos', '--names', file, '--public')
  expect([code, stderr]).toEqual([
    1,
    expect.stringMatching(/shop\/a: Its content has changed.*2 objects failed/s),
  ])
  expect(await publicAmong(...names)).toEqual(['shop', 'shop/b'])
  expect(await run('audit')).toContain('object-acls-set')

  expect(await attempt('acl', 'photos', '--public', '--private')).toMatchObject({ code: 2 })
  await run('bucket', 'object-acls', 'photos', '--off', '--force')
  expect((await attempt('acl', 'photos/shop', '--private')).stderr).toContain('has no object ACLs')
})
