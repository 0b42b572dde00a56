import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { started } from '../start/started.js'
import { adopt, publicSite, siteWithKey } from './acl-site.js'

test('two workers fail no read while the bucket adopts ACLs', async () => {
  const site = await siteWithKey(undefined, ['--public-read', '--workers', '2'])
  const { attempt, put, visit, publicAmong } = site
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
})

test('the advice leads a bucket without a key to ACLs, and its photo is public at every step', async () => {
  const directory = join(temporaryDirectory(), 'data')
  const { url } = await started({ directory })
  const attempt = (...words: string[]) => runHosted('backpack', [...words, '--file', directory])
  await fetch(`${url}/photos/old`, { method: 'PUT', body: 'old' })
  for (const advised of [
    ["bucket allow photos '*' --write", 'key create NAME --bucket photos'],
    ["bucket allow photos '*'"],
    [adopt.join(' ')],
  ]) {
    const { stderr } = await attempt('bucket', 'object-acls', 'photos')
    for (const command of advised) {
      expect(stderr).toContain(`\`backpack ${command}\``)
      expect(await attempt(...command.replaceAll("'", '').split(' '))).toMatchObject({ code: 0 })
      expect(await (await fetch(`${url}/photos/old`)).text()).toBe('old')
    }
  }
})

test('a start with --public-read does not undo the adoption', async () => {
  const { directory, server, run, put } = await publicSite()
  await put('old')
  await run(...adopt)
  await put('a')
  await server.close()

  const { url } = await started({ directory, bucket: 'photos', publicRead: true })
  for (const [name, status] of Object.entries({ old: 200, a: 403 }))
    expect((await fetch(`${url}/photos/${name}`, { method: 'HEAD' })).status).toBe(status)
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
  const plan = await run('bucket', 'origin', 'photos', running, '--dry-run', '--json')
  expect(JSON.parse(plan)).toMatchObject({ comparison: { privateCount: 0 } })
  await run('bucket', 'origin', 'photos', '--off', '--force')
  writeFileSync(join(later, 'dog'), 'dog')
  await run('bucket', 'origin', 'photos', later)
  expect((await send('GET', 'dog')).status).toBe(200)
  expect(await publicAmong('cat', 'dog')).toEqual(['cat'])
})
