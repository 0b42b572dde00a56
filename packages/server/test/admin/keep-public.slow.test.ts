import { FileTree } from '@backpack/cluster-model'
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { snapshotSource } from '../../src/backup/backup-source.js'
import { adopt, closed, open, publicSite, siteWithKey } from './acl-site.js'

test('a backup during the adoption does not combine the public grant with later volumes', async () => {
  const { directory, run } = await publicSite()
  // The backup closes the configuration just before it looks at the volumes.
  using close = vi.spyOn(FileTree.prototype, 'close')
  close.mockImplementationOnce(async function (this: FileTree) {
    await this.close()
    await run(...adopt)
  })
  const { signal } = new AbortController()
  const { model } = await snapshotSource(directory, {
    preferred: new Set(),
    suspect: new Set(),
    waitMs: 0,
    wantsBest: false,
    onWait() {},
    signal,
  })
  expect(JSON.stringify(model)).toContain('keptPublic')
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
