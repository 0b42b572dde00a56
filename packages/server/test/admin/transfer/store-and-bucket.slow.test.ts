import { StoreNode } from '@backpack/test-cluster/store-node'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { makeTree, movingCluster } from './moving-cluster.js'

test('a store is imported without its bucket data, and exported to again', async () => {
  const { move, photos } = await movingCluster()
  const { store, url } = await StoreNode.start()
  const names = ['+ first?', '-0', '7.jpg']
  await Promise.all(
    [...names, '-/b/other/a', '-/u/other/b\0c'].map((name) => store.put(name, Buffer.from(name))),
  )
  const said = {
    contentType: 'video/x-own',
    headers: { 'cache-control': 'max-age=5' },
    expiresAtMs: 4_000_000_000_000,
  }
  await store.put('films/one', Buffer.alloc(2_000_000, 'film'), said)
  expect((await move('import', url, 'photos')).counts).toMatchObject({ imported: 4, skipped: 1 })
  expect(await photos.head('films/one')).toMatchObject(said)
  await store.put('7.jpg', Buffer.from('7.JPG'))
  expect((await move('import', url, 'photos')).counts).toMatchObject({ imported: 1, present: 3 })

  await move('export', 'photos', `${url}/back`, '--prefix', 'films/', '--verify')
  expect(await store.head('back/films/one')).toMatchObject(said)

  await store.put('films/one', Buffer.alloc(2_000_000, 'film'), { ...said, expiresAtMs: undefined })
  expect((await move('import', url, 'photos')).counts).toMatchObject({ imported: 2 })
  expect((await photos.head('films/one'))?.expiresAtMs).toBeUndefined()
})

test('an export to a store writes into no bucket there', async () => {
  const { run, photos } = await movingCluster()
  const other = await StoreNode.start()
  await photos.put('-/b/other/a', Buffer.from('a'))
  expect((await run('export', 'photos', other.url)).code).toBe(1)
  expect(await other.read('-/b/other/a')).toBeUndefined()
})

test('it prints a remedy for a store with a secret, a stopped store, and a coordinator', async () => {
  const { run, move, url } = await movingCluster()
  const clusterSecret = 'the secret of the old store'
  const old = await StoreNode.start({ daemon: { clusterSecret } })
  const rejection = (says: string) => ({ code: 1, stderr: expect.stringContaining(says) as string })
  expect(await run('import', old.url, 'photos')).toMatchObject(rejection('--store-secret-file'))
  await move(
    'import',
    old.url,
    'photos',
    '--store-secret-file',
    join(makeTree({ clusterSecret }), 'clusterSecret'),
  )
  await old.stop()
  expect(await run('import', old.url, 'photos')).toMatchObject(rejection('cannot be reached'))
  expect(await run('import', url, 'photos')).toMatchObject(rejection('s3://<bucket>'))
})

test('a content type corrected at the source is copied, and a generic one is not', async () => {
  const { move, photos } = await movingCluster()
  const { store, url } = await StoreNode.start()
  const types = []
  for (const contentType of ['text/plain', 'image/png', 'application/octet-stream']) {
    await store.put('a', Buffer.from('photo'), { contentType })
    await move('import', url, 'photos')
    types.push((await photos.head('a'))?.contentType)
  }
  expect(types).toEqual(['text/plain', 'image/png', 'image/png'])
})
