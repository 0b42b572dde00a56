// A change of tags or of an ACL keeps the bytes of its photo, so losing that change must not lose them.
import { Store } from '@backpack/store'
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { aclSite, adopt, closed, open, publicSite, siteWithKey } from '../admin/acl-site.js'
import { damage, filesBelow } from '../backup/machine.js'

type Site = Awaited<ReturnType<typeof siteWithKey>>

const tags = '<Tagging><TagSet><Tag><Key>a</Key><Value>1</Value></Tag></TagSet></Tagging>'

/** Returns the function that stops the server, and cuts off what its volume has received since. */
async function markVolume({ directory, server, put }: Site): Promise<() => Promise<void>> {
  await put('mark', {}, Buffer.from('the mark'))
  const path = filesBelow(directory).find(
    (each) => each.endsWith('.volume') && readFileSync(each).includes('the mark'),
  )!
  const { size } = statSync(path)
  return async () => {
    await server.close()
    truncateSync(path, size)
  }
}

async function textsOf({ send }: Site, names: readonly string[]): Promise<string[]> {
  return Promise.all(names.map(async (name) => String((await send('GET', name)).body)))
}

test('photos whose changes are lost return as private, from a backup or despite an emptied trash', async () => {
  const before = await aclSite()
  const { directory } = before
  const names = ['withdrawn', 'twice', 'parts'].flatMap((name) => [`disk/${name}`, `saved/${name}`])
  for (const name of names)
    await before[name.endsWith('parts') ? 'putInParts' : 'put'](name, open, Buffer.from(name))
  await before.put('emptied', open, Buffer.from('emptied bytes'))
  await before.send('DELETE', 'emptied')
  await before.put('damaged', open, Buffer.from('damaged bytes'))
  const backup = join(temporaryDirectory(), 'backup')
  expect(await runHosted('backpack', ['backup', directory, backup])).toMatchObject({ code: 0 })
  await before.send('PUT', 'damaged?tagging', {}, tags)
  await before.run('trash', 'empty', 'photos', '--yes')
  const loseChanges = await markVolume(before)
  for (const name of names) {
    if (name.endsWith('twice')) await before.send('PUT', `${name}?tagging`, {}, tags)
    await before.send('PUT', `${name}?acl`, closed)
  }
  await loseChanges()
  {
    await using store = await Store.open({
      path: join(directory, 'store-1'),
      compactGraceMs: 0,
      reserveBytes: 0,
    })
    await store.compact({ garbageRatioMin: 0 })
  }
  damage(join(directory, 'store-1/volumes'), 'damaged bytes')

  const site = await siteWithKey(directory)
  const rewind = (folder: string) =>
    site.run('rewind', folder, '--to', 'now', '--from-backup', backup, '--yes')
  expect(await site.attempt('lost', 'photos/disk/', '--earlier', '--yes')).toMatchObject({ code: 0 })
  expect(await rewind('photos/saved/')).toContain('3 restored')
  expect(await textsOf(site, names)).toEqual(names)
  await rewind('photos/damaged')
  expect(await textsOf(site, ['damaged', 'damaged?tagging'])).toEqual([
    'damaged bytes',
    expect.stringContaining('<Key>a</Key>'),
  ])
  expect(await site.publicAmong(...names, 'damaged')).toEqual(['damaged'])
})

test.each(['--public', '--keep-public'])(
  'the advice for lost photos names their origin, which undoes no withdrawal: %s',
  async (option) => {
    const before = await (option === '--public' ? aclSite() : publicSite())
    const loseCopies = await markVolume(before)
    const origin = temporaryDirectory()
    const names = ['copied', 'withdrawn']
    for (const name of [...names, 'given-up']) writeFileSync(join(origin, name), name)
    await before.run('bucket', 'origin', 'photos', origin, ...(option === '--public' ? [option] : []))
    await expect.poll(() => before.run('status')).toContain('and verified')
    if (option === '--keep-public') await before.run(...adopt)
    await before.send('PUT', 'withdrawn?acl', closed)
    await loseCopies()

    const site = await siteWithKey(before.directory)
    const advice = 'bucket origin photos --replace-conflicts'
    await expect.poll(async () => (await site.attempt('status')).stdout).toContain(advice)
    expect((await site.attempt('lost')).stderr).toContain(advice)
    await site.run('lost', 'photos/given-up', '--delete', '--yes')
    expect(await site.run(...advice.split(' '))).toContain('left behind, except those')
    expect(await textsOf(site, names)).toEqual(names)
    expect(await site.publicAmong(...names)).toEqual(['copied'])
  },
)
