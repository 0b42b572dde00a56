// @module-tag release-1-5-0
import { runHosted } from '@backpack/test-cluster/command-host'
import { runCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { releaseFolder } from '../../../../tools/setup/releases.mjs'
import { started } from '../start/started.js'
import { closed, open, siteWithKey } from './acl-site.js'

const adopt = ['bucket', 'object-acls', 'photos', '--keep-public']

async function publicSite() {
  const site = await siteWithKey()
  await site.run('bucket', 'allow', 'photos', '*')
  return site
}

test('two workers fail no read while the bucket adopts ACLs, and neither a restart nor 1.5.0 undoes that', async () => {
  const site = await siteWithKey(undefined, ['--public-read', '--workers', '2'])
  const { directory, server, attempt, put, visit, publicAmong } = site
  await put('old')
  expect((await attempt('bucket', 'object-acls', 'photos')).stderr).toContain(`backpack ${adopt.join(' ')}`)
  const statuses = new Set<number>()
  let isAdopted = false
  const readers = ['old', 'old?w=4'].map(async (name) => {
    do statuses.add((await visit(name)).status)
    while (!isAdopted)
  })
  const { code, stderr } = await attempt(...adopt).finally(() => (isAdopted = true))
  const names = ['a', 'b', 'c', 'd']
  await Promise.all([...readers, ...names.map((name) => put(name))])
  expect([code, ...statuses]).toEqual([0, 200])
  expect(stderr).toContain('private was ignored stay public')
  expect(stderr).not.toContain('repeat')
  expect(await publicAmong('old', 'old?w=4', 'a?w=4', ...names)).toEqual(['old', 'old?w=4'])
  await server.close()

  const program = join(releaseFolder('1.5.0'), 'packages/store/bin/backpack.cjs')
  const released = (...words: string[]) => runCommand(program, [...words, '--file', directory])
  const refused = await released('list', 'photos')
  expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('kept-public')])
  expect(await released('bucket', 'add', 'other')).toMatchObject({ code: 0 })
  const { url } = await started({ directory, publicRead: true })
  for (const [name, status] of Object.entries({ old: 200, a: 403 }))
    expect((await fetch(`${url}/photos/${name}`, { method: 'HEAD' })).status).toBe(status)
})

test('a kept object stays public until it is withdrawn or overwritten, also after a rewind and a restore', async () => {
  const { directory, run, send, put, putInParts, publicAmong } = await publicSite()
  const names = ['kept', 'tagged', 'deleted', 'undeleted', 'replaced', 'withdrawn', 'erased', 'overwritten']
  for (const name of names) await put(name, closed, Buffer.from(name))
  const backup = join(temporaryDirectory(), 'backup')
  const before = new Date().toISOString()
  await run(...adopt)
  expect(await publicAmong(...names)).toEqual(names)
  expect((await send('HEAD', 'kept')).headers.get('x-backpack-acl')).toBe('public-read')
  await send('PUT', 'kept?acl', open)
  expect(await run('trash', 'list', 'photos')).not.toContain('kept')

  const tags = '<Tagging><TagSet><Tag><Key>a</Key><Value>1</Value></Tag></TagSet></Tagging>'
  for (const name of ['withdrawn', 'erased']) await send('PUT', `${name}?acl`, closed)
  for (const name of ['tagged', 'withdrawn'])
    expect((await send('PUT', `${name}?tagging`, {}, tags)).status).toBe(200)
  for (const name of ['deleted', 'undeleted', 'erased']) await send('DELETE', name)
  await run('undelete', 'photos/undeleted')
  await put('replaced', open)
  await put('overwritten')
  await put('large', {}, Buffer.alloc(3e6))
  await putInParts('parts')
  await send('PUT', 'copy', { 'x-amz-copy-source': '/photos/kept' })
  const all = [...names, 'large', 'parts', 'copy']
  expect(await publicAmong(...all)).toEqual(['kept', 'tagged', 'undeleted', 'replaced'])

  await run('rewind', 'photos', '--to', before, '--yes')
  const expected = names.slice(0, 5)
  expect(await publicAmong(...all)).toEqual(expected)
  expect(JSON.parse(await run('rewind', 'photos', '--to', before, '--json'))).toMatchObject({
    restored: 0,
    reverted: 0,
  })
  const restored = join(temporaryDirectory(), 'data')
  expect(await runHosted('backpack', ['backup', directory, backup])).toMatchObject({ code: 0 })
  expect(await runHosted('backpack', ['restore', backup, restored])).toMatchObject({ code: 0 })
  expect(await (await siteWithKey(restored)).publicAmong(...all)).toEqual(expected)

  await run('bucket', 'object-acls', 'photos', '--off', '--force')
  await run('bucket', 'allow', 'photos', '*')
  await run(...adopt)
  expect(await publicAmong(...all)).toEqual(expected)
})

test('only what is public is kept, a repeat can only narrow that, and metadata is no ACL', async () => {
  const { attempt, run, send, put, publicAmong } = await siteWithKey()
  const header = 'x-amz-meta-backpack-acl'
  const names = ['a/x/1', 'a/y/1', 'b/x/1', 'b/y/1', 'c']
  for (const name of names) await put(name, { [header]: name === 'c' ? 'public-read' : 'private' })
  expect((await send('HEAD', 'c')).headers.get(header)).toBe('public-read')
  expect((await send('PUT', 'd', { [header]: '0'.repeat(16) }, 'x')).status).toBe(400)
  expect(await attempt(...adopt)).toMatchObject({ code: 1 })
  await run('bucket', 'allow', 'photos', '*', '--prefix', 'a/x/', '--prefix', 'b/')
  expect(await attempt(...adopt, '--prefix', 'c')).toMatchObject({ code: 1 })
  await run(...adopt, '--prefix', 'a/', '--prefix', 'b/x/')
  await run(...adopt)
  await run('bucket', 'object-acls', 'photos')
  expect((await send('PUT', 'b/x/2', { 'x-amz-copy-source': '/photos/c' })).status).toBe(200)
  expect(await publicAmong(...names, 'b/x/2')).toEqual(['a/x/1', 'b/x/1'])
  await run(...adopt, '--prefix', 'b/')
  expect(await publicAmong(...names)).toEqual(['b/x/1'])
  await run('bucket', 'object-acls', 'photos', '--off', '--force')
  await run('bucket', 'object-acls', 'photos')
  expect(await attempt(...adopt)).toMatchObject({ code: 1 })
  expect(await publicAmong(...names)).toEqual([])
})

test('the files of a running move stay public, and those of a later one are private', async () => {
  const { run, send, visit, publicAmong } = await publicSite()
  const [running, later] = [temporaryDirectory(), temporaryDirectory()]
  // At this rate, the copy does not get past the first files.
  for (let index = 0; index < 40; index++) writeFileSync(join(running, `a${index}`), Buffer.alloc(50_000))
  await run('bucket', 'origin', 'photos', running, '--rate', '1kb')
  await run(...adopt)
  writeFileSync(join(running, 'cat'), 'cat')
  expect(await visit('cat')).toMatchObject({ status: 200, text: 'cat' })
  await run('bucket', 'origin', 'photos', '--off', '--force')
  writeFileSync(join(later, 'dog'), 'dog')
  await run('bucket', 'origin', 'photos', later)
  expect((await send('GET', 'dog')).status).toBe(200)
  expect(await publicAmong('cat', 'dog')).toEqual(['cat'])
})
