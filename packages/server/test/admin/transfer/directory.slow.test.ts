import { setBucketSettings } from '@backpack/cluster-model'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import fs from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { jpegOf } from '../../../../coordinator/test/api/images/small-images.js'
import { contentsOf, makeTree, movingCluster, putOddPhotos } from './moving-cluster.js'

test('a tree is imported with all copies, and the map says where each file is', async () => {
  const { run, move, photos, node } = await movingCluster({ nodesPerShard: [2, 2] })
  const root = makeTree({ 'pets/cat.jpg': 'hello', stats: '', 'film.mp4': Buffer.alloc(3_000_000, 'film') })
  fs.utimesSync(join(root, 'pets/cat.jpg'), 1e9, 1e9)
  const map = join(temporaryDirectory(), 'map.ndjson')
  const readMap = () =>
    fs
      .readFileSync(map, 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as unknown)
  const args = [
    'import',
    root,
    'photos',
    '--prefix',
    'old/',
    '--map',
    map,
    '--header',
    'Cache-Control: max-age=9',
  ]
  const { code, stdout } = await run(...args, '--verify')
  expect(stdout).toMatch(
    /^Imported 3 photos \(2.9 MB\)\nRead back 3 photos: 0 differ.\nEqual on both sides: 3 photos/,
  )
  expect(code).toBe(0)
  const cat = (await photos.head('old/pets/cat.jpg'))!
  expect(cat).toMatchObject({ contentType: 'image/jpeg', headers: { 'cache-control': 'max-age=9' } })
  const stored = await node(`${cat.shardId}1`).store.head(`-/b/photos/${cat.name}`)
  expect(stored?.headers?.['x-amz-meta-backpack-modified']).toMatch(/ 1000000000000$/)
  for (const id of [1, 2])
    expect(String(await node(cat.shardId + id).read(`-/b/photos/${cat.name}`))).toBe('hello')
  const line = {
    file: 'pets/cat.jpg',
    bucket: 'photos',
    name: cat.name,
    shard: cat.shardId,
    sizeBytes: 5,
    crc32: '3610a686',
    reason: null,
  }
  expect(readMap()).toContainEqual({ ...line, outcome: 'imported' })

  const again = await move(...args)
  expect(again.counts).toMatchObject({ imported: 0, present: 3 })
  expect(stdout).toContain(again.equal.checksum)
  expect(readMap()).toContainEqual({ ...line, outcome: 'present' })
  fs.writeFileSync(join(root, 'pets/cat.jpg'), 'HELLO')
  expect((await move(...args, '--keep')).counts).toMatchObject({ imported: 0, kept: 1 })
  const changed = await move(...args)
  expect(changed.counts).toMatchObject({ imported: 1, present: 2 })
  expect(changed.equal.checksum).not.toBe(again.equal.checksum)
})

test('any name, headers, expiry times and multipart photos survive export and import', async () => {
  const { move, photos, copy } = await movingCluster()
  const count = (await putOddPhotos(photos)) + 1
  await photos.put('ends.jpg', Buffer.from('soon'), { expiresAtMs: Date.now() + 86_400_000 })
  const target = join(temporaryDirectory(), 'out')
  const exported = await move('export', 'photos', target, '--verify')
  expect(exported).toMatchObject({ counts: { exported: count }, verified: count })
  expect(fs.readdirSync(dirname(target))).toEqual(['out'])
  expect((await move('import', target, 'copy')).equal).toEqual(exported.equal)
  expect(await contentsOf(copy)).toEqual(await contentsOf(photos))

  await photos.put('cat', Buffer.from('cat'), { headers: { 'x-amz-meta-by': 'you' } })
  expect((await move('export', 'photos', target)).counts).toMatchObject({ exported: 1, present: count - 1 })
})

test('an export repairs a damaged file that it wrote, and replaces any other only if told to', async () => {
  const { move, photos } = await movingCluster()
  for (const name of ['a.jpg', 'b.jpg']) await photos.put(name, Buffer.from('photo'))
  const target = makeTree({ 'a.jpg': 'yours' })
  const [path, args] = [join(target, 'a.jpg'), ['export', 'photos', target, '--prefix', 'a']]
  expect(await move(...args, '--keep')).toMatchObject({ counts: { kept: 1 }, equal: { photos: 0 } })
  expect(fs.readFileSync(path, 'utf8')).toBe('yours')
  await move(...args, '--replace')
  const { mtime } = fs.statSync(path)
  fs.writeFileSync(path, 'phot0')
  fs.utimesSync(path, mtime, mtime)
  await move(...args)
  expect([fs.readdirSync(target), fs.readFileSync(path, 'utf8')]).toEqual([
    ['.backpack-export', 'a.jpg'],
    'photo',
  ])
})

test('a file that cannot be stored is reported, and the others are stored', async () => {
  const { run } = await movingCluster()
  const root = makeTree({ 'a.jpg': 'a', [`${'deep/'.repeat(210)}b.jpg`]: 'b' })
  const { code, stdout, stderr } = await run('import', root, 'photos')
  expect(stdout).toContain('Imported 1 photo (1 B), 1 failed')
  expect(stderr).toMatch(/^failed: deep.*1024 bytes/)
  expect(code).toBe(1)
})

test('without a queue it stops if a copy cannot be made', async () => {
  const { run, node } = await movingCluster()
  await node('12').stop()
  const { code, stderr } = await run('import', makeTree({ 'a.jpg': 'a' }), 'photos', '--wait', '0.2s')
  expect(stderr).toMatch(/^Stopped[^]*backpack-cluster status/)
  expect(code).toBe(1)
})

test('it stops at once in a full bucket', async () => {
  const { run } = await movingCluster({ capacityBytes: 1_000 })
  const { code, stderr } = await run(
    'import',
    makeTree({ 'a.jpg': Buffer.alloc(50_000) }),
    'photos',
    '--wait',
    '1h',
  )
  expect(stderr).toMatch(/^Stopped/)
  expect(code).toBe(1)
})

test('stores with a secret need it', async () => {
  const secret = { clusterSecret: 'a secret of the whole cluster' }
  const { run, move, env } = await movingCluster({ options: secret, daemonOptions: secret })
  const root = makeTree({ 'a.jpg': 'a' })
  for (const args of [
    ['import', root, 'photos'],
    ['export', 'photos', temporaryDirectory()],
  ]) {
    const { code, stderr } = await run(...args, '--wait', '0')
    expect([code, stderr]).toEqual([1, expect.stringContaining('--cluster-secret-file')])
  }
  env['BACKPACK_CLUSTER_SECRET'] = secret.clusterSecret
  expect((await move('import', root, 'photos')).counts).toMatchObject({ imported: 1 })
})

test('mistakes are refused before anything is copied', async () => {
  const { run, node, treeFile, photos } = await movingCluster()
  const root = makeTree({ 'a.jpg': 'a' })
  const mistakes: [string[], number, string][] = [
    [['import', root, 'fotos'], 1, 'There is no bucket fotos'],
    [['import', 'photos', root], 2, 'the source comes first'],
    [['import', join(root, 'a.jpg'), 'photos'], 1, 'not a directory'],
    [['import', node('11').path, 'photos'], 1, 'is a store'],
    [['import', dirname(treeFile), 'photos'], 1, 'into itself'],
    [['import', root, 'photos', '--map', join(root, 'map')], 1, 'somewhere else'],
    [['import', 's3://old', 'photos'], 2, 's3-endpoint'],
    [['export', 'fotos', join(root, 'new')], 1, 'There is no bucket fotos'],
    [['export', 'photos', node('11').path], 1, 'a separate directory'],
  ]
  for (const [args, code, says] of mistakes)
    expect(await run(...args)).toEqual({ code, stdout: '', stderr: expect.stringContaining(says) as string })
  expect([fs.readdirSync(root), await contentsOf(photos)]).toEqual([['a.jpg'], {}])
})

test('a replaced file that the export has not recorded is set aside, and is not imported', async () => {
  const { move, photos } = await movingCluster()
  await photos.put('a/IMG_1.jpg', Buffer.from('photo'))
  const target = makeTree({ 'a/IMG_1.jpg': 'yours' })
  fs.utimesSync(join(target, 'a/IMG_1.jpg'), 1_700_000_000.25, 1_700_000_000.25)
  await move('export', 'photos', target)
  await photos.put('a/IMG_1.jpg', Buffer.from('edited'))
  await move('export', 'photos', target)
  const aside = join(target, '.backpack-export', 'replaced')
  const texts = fs.readdirSync(aside).map((run) => fs.readFileSync(join(aside, run, 'a/IMG_1.jpg'), 'utf8'))
  expect(texts).toEqual(['yours'])
  expect((await move('import', target, 'copy')).counts).toMatchObject({ imported: 1, skipped: 2 })
})

test('an import leaves hidden files out and names them, unless an export has written them', async () => {
  const { run, move, photos, copy } = await movingCluster()
  const site = makeTree({ 'a.jpg': 'photo', '.env': 'secret', '.git/config': 'secret' })
  const { code, stderr } = await run('import', site, 'photos')
  expect([code, Object.keys(await contentsOf(photos))]).toEqual([0, ['a.jpg']])
  expect(stderr).toContain('Left out 2 hidden or system files: .env, .git/config.')
  await move('import', site, 'photos', '--no-exclude-hidden')
  const target = makeTree({ '.htpasswd': 'secret' })
  await move('export', 'photos', target)
  await move('import', target, 'copy')
  expect(Object.keys(await contentsOf(copy))).toEqual(['.env', '.git/config', 'a.jpg'])
})

test('--keep applies to names that cannot be paths', async () => {
  const { move, photos, copy } = await movingCluster()
  const target = temporaryDirectory()
  for (const text of ['old', 'newer']) {
    await photos.put('../a', Buffer.from(text))
    await move('export', 'photos', target, '--keep')
  }
  await move('import', target, 'copy')
  expect(await copy.head('../a')).toMatchObject({ sizeBytes: 3 })
})

test('a photo that has lost a part is reported, and the others are exported', async () => {
  const { run, photos, nodes } = await movingCluster()
  const upload = await photos.uploads.begin('a.mp4')
  await photos.uploads.complete(upload, [
    await photos.uploads.putPart({ ...upload, number: 1 }, Buffer.from('x')),
  ])
  await photos.put('b.jpg', Buffer.from('photo'))
  for (const { store } of nodes.values())
    for (const entry of await store.list({ prefix: '-/p/' }))
      if ('name' in entry) await store.delete(entry.name)
  const { code, stdout, stderr } = await run('export', 'photos', temporaryDirectory(), '--wait', '20s')
  expect(stderr).toContain('failed: a.mp4')
  expect([code, stdout]).toEqual([1, expect.stringContaining('1 photo (5 B), 1 failed')])
})

test('a bucket that accepts only images gets those with their true type, and the other files are reported', async () => {
  const { run, photos, tree } = await movingCluster({ nodesPerShard: [1] })
  const acceptedImages = { types: ['image/jpeg'], bytesMax: 10_000, pixelsMax: 10_000 }
  await setBucketSettings(tree, { name: 'photos', settings: { acceptedImages } })
  const root = makeTree({ 'cat.png': await jpegOf(8, 8), 'page.jpg': '<html>' })
  const { code, stdout, stderr } = await run('import', root, 'photos', '--verify')
  expect(code).not.toBe(0)
  expect(stdout + stderr).toMatch(/page.jpg.*accepts only image\/jpeg/)
  expect((await photos.head('cat.png'))?.contentType).toBe('image/jpeg')
  expect(await photos.head('page.jpg')).toBeUndefined()
})
