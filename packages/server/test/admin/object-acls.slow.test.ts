import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { aclSite, closed, open } from './acl-site.js'

test('a stranger gets exactly the public objects, and cannot tell a private one from a missing one', async () => {
  const { server, sign, send, put, putInParts, visit, publicAmong } = await aclSite()
  await put('public', open)
  await put('large', open, Buffer.alloc(3e6))
  await put('granted', { 'x-amz-grant-read': 'uri="http://acs.amazonaws.com/groups/global/AllUsers"' })
  await put('owner', { 'x-amz-acl': 'bucket-owner-full-control' })
  await put('private', { 'x-amz-meta-acl': 'public-read' })
  await putInParts('parts')
  await send('PUT', 'copy', { 'x-amz-copy-source': '/photos/public' })
  expect(await publicAmong('public', 'large', 'granted', 'owner', 'private', 'copy')).toEqual([
    'public',
    'large',
    'granted',
  ])
  expect(String((await send('GET', 'public?acl')).body)).toContain('AllUsers')
  expect(String((await send('GET', 'private?acl')).body)).not.toContain('AllUsers')

  for (const [query, headers, status, method] of [
    ['', {}, 200, 'HEAD'],
    ['', { range: 'bytes=0-1' }, 206],
    ['', { range: 'bytes=9999-' }, 416],
    ['', { 'if-none-match': '*' }, 304],
    ['', { 'if-match': '"other"' }, 412],
    ['?partNumber=1', {}, 206],
    ['?w=4', {}, 200],
    ['?fm=json', {}, 200],
    ['?acl', {}, 403],
    ['?tagging', {}, 403],
    ['?attributes', {}, 403],
    ['', {}, 403, 'DELETE'],
    ['?acl', open, 403, 'PUT'],
  ] as const) {
    const [shown, missing, ...hidden] = await Promise.all(
      ['public', 'missing', 'private', 'parts'].map((name) => visit(name + query, headers, method)),
    )
    expect([shown!.status, missing!.status, ...hidden], query).toEqual([status, 403, missing, missing])
  }
  expect((await visit('?list-type=2')).status).toBe(403)
  expect((await send('GET', 'private?w=4')).status).toBe(200)

  for (const acl of ['public-read-write', 'authenticated-read', 'public'])
    expect((await send('PUT', 'refused', { 'x-amz-acl': acl }, 'x')).status).toBe(
      acl === 'public' ? 400 : 501,
    )
  expect((await send('PUT', 'refused', { 'x-amz-meta-backpack-acl': 'public-read' }, 'x')).status).toBe(400)
  // The holder of a link for an upload cannot add an ACL.
  const link = server.url + sign('PUT', 'linked', { signQuery: true }).path!
  expect((await fetch(link, { method: 'PUT', body: 'x' })).status).toBe(200)
  await fetch(link, { method: 'PUT', headers: open, body: 'x' })
  expect(await publicAmong('refused', 'linked')).toEqual([])
})

test('the setting and other public access refuse each other', async () => {
  const { attempt, run, send, put, publicAmong } = await aclSite()
  await put('cat', open)
  const grants = [
    ['allow', 'photos', '*'],
    ['allow', 'photos', '*', '--prefix', 'a/'],
    ['variants', 'photos', 'w=4'],
  ]
  for (const words of grants) expect((await attempt('bucket', ...words)).stderr).toContain('has object ACLs')
  expect((await send('PUT', '?acl', open)).status).toBe(400)
  expect((await attempt('doctor')).stdout).toContain('objects with the ACL public-read')
  expect(await attempt('bucket', 'object-acls', 'photos', '--off')).toMatchObject({ code: 1 })
  await run('bucket', 'object-acls', 'photos')
  expect(await publicAmong('cat')).toEqual(['cat'])

  await run('bucket', 'object-acls', 'photos', '--off', '--force')
  for (const words of grants) {
    await run('bucket', ...words)
    expect((await attempt('bucket', 'object-acls', 'photos')).stderr).toMatch(/first run.*backpack bucket/)
    await run('bucket', 'deny', 'photos', '*')
  }
  await run('bucket', 'variants', 'photos', '--off')
  await run('bucket', 'object-acls', 'photos')
  // Its stored ACL is from before the setting.
  expect(await publicAmong('cat')).toEqual([])
})

test('an import and a move take ACLs along only if the owner asks', async () => {
  const [old, site] = [await aclSite(), await aclSite()]
  const names = ['public', 'private', 'withdrawn']
  for (const name of names) await old.put(name, name === 'private' ? closed : open)
  const exported = join(temporaryDirectory(), 'export')
  await old.run('export', 'photos', exported)
  await old.send('PUT', 'withdrawn?acl', closed)
  await old.run('export', 'photos', exported)
  const publicIn = (prefix: string) => site.publicAmong(...names.map((name) => prefix + name))
  const endpoint = ['--s3-endpoint', old.server.url]
  for (const [prefix, ...source] of [
    ['a/', exported, 'photos'],
    ['b/', 's3://photos', 'photos', ...endpoint],
  ] as const) {
    await site.run('import', ...source, '--prefix', prefix)
    expect(await publicIn(prefix)).toEqual([])
    await site.run('import', ...source, '--prefix', prefix, '--acls', '--verify')
    expect(await publicIn(prefix)).toEqual([`${prefix}public`])
  }
  for (const [prefix, expected, ...source] of [
    ['c/', [], exported],
    ['d/', ['d/public'], 's3://photos', ...endpoint, '--acls'],
  ] as const) {
    await site.run('bucket', 'origin', 'photos', ...source, '--prefix', prefix, '--force')
    expect((await site.send('GET', `${prefix}public`)).status).toBe(200)
    expect(await publicIn(prefix)).toEqual(expected)
  }
})

test('a move calls an object copied only if its metadata is equal too', async () => {
  const [old, site] = [await aclSite(), await aclSite()]
  const source = ['--s3-endpoint', old.server.url, '--acls']
  const origin = (...words: string[]) => site.attempt('bucket', 'origin', 'photos', ...words)
  const usual = { 'content-type': 'image/png', 'cache-control': 'max-age=5', 'x-amz-tagging': 'a=1' }
  await old.put('expiring', usual)
  await site.run('import', 's3://photos', 'photos', ...source, '--expire-after', '1d')
  for (const name of ['same', 'withdrawn', 'closed-here']) await old.put(name, { ...usual, ...open })
  for (const name of ['published', 'uploaded-here', 'changed']) await old.put(name, usual)
  await site.run('import', 's3://photos', 'photos', ...source)
  await old.send('PUT', 'withdrawn?acl', closed)
  await old.send('PUT', 'published?acl', open)
  await old.put('changed', { 'content-type': 'image/x-own', 'x-amz-meta-by': 'me' })
  await site.send('PUT', 'closed-here?acl', closed)
  for (const name of ['fetched', 'fetched-closed-here']) await old.put(name, open)
  await origin('s3://photos', ...source)
  await expect.poll(() => site.run('status')).toMatch(/has left|and verified/)
  expect(await site.run('status')).toContain('has left 5 files behind')

  await old.send('PUT', 'fetched?acl', closed)
  await site.send('PUT', 'fetched-closed-here?acl', closed)
  await site.put('uploaded-here')
  expect((await origin('--list')).stdout.replaceAll(/: .* differs| +(?= )/g, '').match(/.+/g)).toEqual([
    'conflict changed (tags, content type, headers)',
    'bucket-changed closed-here (ACL)',
    'conflict expiring (expiry)',
    'conflict fetched (ACL)',
    'conflict published (ACL)',
    'conflict withdrawn (ACL)',
  ])
  expect(await origin('--off')).toMatchObject({ code: 1 })
  await origin('--replace-conflicts')
  const names = ['same', 'published', 'withdrawn', 'fetched', 'closed-here', 'fetched-closed-here']
  expect(await site.publicAmong(...names)).toEqual(['same', 'published'])
  await site.put('closed-here')
  expect(await origin('--off')).toMatchObject({ code: 0 })

  const exported = join(temporaryDirectory(), 'export')
  await site.run('export', 'photos', exported)
  await site.send('PUT', 'same?acl', closed)
  expect((await origin(exported, '--acls', '--dry-run')).stdout).toMatch(/ same: .*\(ACL\)\n.*: 8 copied/)
})

test('a rewind from a backup keeps an object private if its latest version is no longer known', async () => {
  const { directory, run, send, put, publicAmong } = await aclSite()
  const backup = join(temporaryDirectory(), 'backup')
  await put('cat', open)
  expect(await runHosted('backpack', ['backup', directory, backup])).toMatchObject({ code: 0 })
  const before = new Date().toISOString()
  await send('PUT', 'cat?acl', closed)
  await send('DELETE', 'cat')
  await run('trash', 'empty', 'photos', '--yes')
  expect(await run('rewind', 'photos', '--to', before, '--from-backup', backup, '--yes')).toContain(
    '1 public or formerly public object',
  )
  expect([(await send('GET', 'cat')).status, await publicAmong('cat')]).toEqual([200, []])
})

test('a public replacement does not let a rewind publish the content that was made private', async () => {
  const { run, send, put, publicAmong } = await aclSite()
  const names = ['withdrawn', 'replaced']
  for (const name of names) await put(name, open)
  const before = new Date().toISOString()
  await send('PUT', 'withdrawn?acl', closed)
  for (const name of names) await put(name, open, Buffer.from('another'))
  await run('rewind', 'photos', '--to', before, '--yes')
  expect(await publicAmong(...names)).toEqual(['replaced'])
})

test('a backup has the ACL of a lost object, unless its deletion may have been forgotten', async () => {
  const site = await aclSite()
  const [earlier, backup] = [join(temporaryDirectory(), 'earlier'), join(temporaryDirectory(), 'backup')]
  const run = async (...words: string[]) =>
    expect(await runHosted('backpack', words)).toMatchObject({ code: 0 })
  await site.put('other')
  await run('backup', site.directory, earlier)
  await site.put('cat', open)
  await run('backup', site.directory, backup)
  for (const safeBeforeMs of [0, Date.now()]) {
    const directory = join(temporaryDirectory(), 'data')
    await run('restore', earlier, directory)
    writeFileSync(join(directory, 'store-1/tombstones.json'), JSON.stringify({ safeBeforeMs }))
    const lacking = await aclSite(directory)
    await lacking.run('rewind', 'photos', '--to', 'now', '--from-backup', backup, '--yes')
    expect((await lacking.send('GET', 'cat')).status).toBe(200)
    expect(await lacking.publicAmong('cat')).toEqual(safeBeforeMs === 0 ? ['cat'] : [])
  }
})
