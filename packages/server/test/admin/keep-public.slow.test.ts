import { FileTree, treePaths } from '@backpack/cluster-model'
import { isPublicObject } from '@backpack/coordinator/core'
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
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
  const { directory, attempt, run, send, put, putInParts, publicAmong } = await publicSite()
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

  const plan = () => attempt('rewind', 'photos', '--to', 'now', '--from-backup', backup)
  expect((await plan()).stderr).not.toContain('ACLs')
  await run('bucket', 'object-acls', 'photos', '--off', '--force')
  await run('bucket', 'allow', 'photos', '*')
  expect((await plan()).stderr).toContain('private objects can return as public')
  await run(...adopt)
  expect(await publicAmong(...all)).toEqual(expected)
})

test.each([[adopt], [adopt.slice(0, -1)]])(
  'a rewind into a public bucket is refused until the private objects of the backup stay private: %j',
  async (turnOn) => {
    const old = await (turnOn === adopt ? publicSite() : siteWithKey())
    await old.run(...turnOn)
    await old.put('private')
    await old.putInParts('parts')
    await old.put('public', open, Buffer.from('public'))
    const backup = join(temporaryDirectory(), 'backup')
    expect(await runHosted('backpack', ['backup', old.directory, backup])).toMatchObject({ code: 0 })

    const { attempt, run, send, publicAmong } = await publicSite()
    const rewind = ['rewind', 'photos', '--to', 'now', '--from-backup', backup, '--yes']
    const { code, stderr } = await attempt(...rewind)
    expect([code, stderr]).toEqual([1, expect.stringContaining(`backpack ${adopt.join(' ')}`)])
    expect((await send('GET', 'private')).status).toBe(404)
    await run(...adopt)
    expect(await run(...rewind)).toContain('3 restored')
    expect(await publicAmong('private', 'parts')).toEqual([])
    expect(await run(...rewind)).toContain('0 restored, 3 unchanged')
  },
)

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
  const { stderr } = await attempt(...adopt, '--prefix', 'a/', '--prefix', 'b/z/', '--dry-run')
  expect(stderr.match(/begins with ".*?"/g)).toEqual(['begins with "b/z/"'])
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

test('metadata that 1.4.0 has stored under the name of the ACL neither hides nor publishes an object', () => {
  const bucket = { cors: [], objectAcls: { id: '5c1f0e7a9b3d2468' }, keptPublic: ['kept'] }
  for (const acl of ['', 'private', 'public-read', '0'.repeat(16), 'f'.repeat(16)])
    expect(['kept', 'other'].filter((name) => isPublicObject(bucket, { name, attributes: { acl } }))).toEqual(
      ['kept'],
    )
})

test('a configuration from before the adoption comes with a warning, whose advice keeps objects private', async () => {
  const disk = temporaryDirectory()
  const options = { disks: [disk], publicRead: true }
  const first = await siteWithKey(undefined, options)
  await first.put('old')
  await first.server.close()
  const { directory } = first
  const copy = readFileSync(join(disk, 'model.json'))
  const saved = join(temporaryDirectory(), 'saved.json')
  await runHosted('backpack-cluster', ['model', 'save', saved, '--file', directory])
  await first.run(...adopt)
  const second = await siteWithKey(directory, options)
  await second.put('private')
  await second.put('public', open)
  await second.server.close()
  rmSync(directory, { recursive: true })
  writeFileSync(join(disk, 'model.json'), copy)

  const warning = 'If bucket photos got object ACLs after'
  const path = join(temporaryDirectory(), 'empty.json')
  await using empty = await FileTree.open({ path })
  await empty.create(treePaths.serversMap, Buffer.from('{}'))
  const restore = ['model', 'restore', saved, '--file', path, '--dry-run']
  expect((await runHosted('backpack-cluster', restore)).stderr).toContain(warning)
  const { stdout, stderr } = await runHosted('backpack', ['takeover', disk])
  expect(stdout).toContain('Bucket photos is public: anybody may read every object')
  expect(stderr).toContain(warning)
  expect(await runHosted('backpack', [...adopt, '--file', disk])).toMatchObject({ code: 0 })
  const { publicAmong } = await siteWithKey(disk, { publicRead: true })
  expect(await publicAmong('old', 'private', 'public')).toEqual(['old', 'public'])
})
