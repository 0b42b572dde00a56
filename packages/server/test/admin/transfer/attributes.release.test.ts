// Dates, ETags and tags in imports and exports.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { hash, randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type Exchange, intact, listedDate, opaque, refuse, type S3Object, serviceWith } from './mock-s3.js'
import { makeTree, movingCluster, untilListed } from './moving-cluster.js'

const cat = Buffer.from('a cat')
const large = randomBytes(1_500_000)
const partsEtag = `${hash('md5', 'parts')}-2`
const tags = { kind: 'Kätzchen + co', empty: '' }

async function clusterWithS3() {
  const cluster = await movingCluster({}, { areNew: true })
  const { url } = await cluster.coordinator.listenS3({ host: '127.0.0.1', port: 0 })
  /** What an S3 client sees of an object. */
  const seen = async (path: string) => {
    const { headers } = await fetch(`${url}${path}`, { method: 'HEAD' })
    const tagging = await (await fetch(`${url}${path}?tagging`)).text()
    const pairs = [...tagging.matchAll(/<Key>([^<]*)<\/Key><Value>([^<]*)/g)].map(([, key, value]) => [
      key,
      value,
    ])
    return {
      etag: headers.get('etag')?.slice(1, -1),
      date: headers.get('last-modified'),
      by: headers.get('x-amz-meta-by'),
      tags: Object.fromEntries(pairs) as object,
    }
  }
  return { ...cluster, s3Url: url, seen }
}

test('an import keeps dates, ETags and tags, and so does an export to a directory or S3', async () => {
  const { move, photos, seen, s3Url } = await clusterWithS3()
  const objects: Record<string, S3Object> = {
    cat: intact(cat),
    parts: { body: large, etag: partsEtag, tags },
    tagged: { ...intact(cat), tags },
  }
  const { args, tagReads, downloads } = await serviceWith(objects)
  const startedAtMs = Date.now()
  await move('import', 's3://old', 'photos', ...args)
  expect(tagReads.sort()).toEqual(['parts', 'tagged'])
  expect((await photos.head('cat'))?.modifiedAtMs).toBeGreaterThanOrEqual(startedAtMs)
  await untilListed(photos)
  expect(await (await fetch(`${s3Url}photos?list-type=2`)).text()).toContain(listedDate)
  downloads.length = 0
  expect((await move('import', 's3://old', 'photos', ...args)).counts).toMatchObject({ present: 3 })
  expect(downloads).toEqual([])

  const directory = temporaryDirectory()
  await move('export', 'photos', directory, '--verify')
  await move('import', directory, 'copy', '--verify')
  await move('export', 'photos', 's3://old/back', '--verify', ...args)
  for (const key of ['cat', 'parts', 'tagged']) {
    const { etag, tags: kept = {} } = objects[key]!
    const expected = { etag, date: new Date(listedDate).toUTCString(), by: null, tags: kept }
    expect([await seen(`photos/${key}`), await seen(`copy/${key}`)]).toEqual([expected, expected])
    expect(objects[`back/${key}`]?.tags).toEqual(kept)
  }

  const edited = Buffer.alloc(large.length)
  const { mtime } = fs.statSync(join(directory, 'parts'))
  fs.writeFileSync(join(directory, 'parts'), edited)
  fs.utimesSync(join(directory, 'parts'), mtime, mtime)
  await move('import', directory, 'copy')
  expect(await seen('copy/parts')).toMatchObject({ etag: hash('md5', edited), tags })
  fs.rmSync(join(directory, '.backpack-export'), { recursive: true })
  expect((await move('export', 'photos', directory, '--verify')).counts).toMatchObject({ exported: 3 })
})

test('a file keeps its date, and is not stored again when only that changes', async () => {
  const { move, seen } = await clusterWithS3()
  const root = makeTree({ cat })
  fs.utimesSync(join(root, 'cat'), 1e9, 1e9)
  await move('import', root, 'photos')
  fs.utimesSync(join(root, 'cat'), 1.5e9, 1.5e9)
  expect((await move('import', root, 'photos', '--verify')).counts).toMatchObject({ present: 1 })
  expect((await seen('photos/cat')).date).toBe(new Date(1e12).toUTCString())
})

test('an ETag that only looks like an MD5 is replaced by the true one', async () => {
  const { move, seen } = await clusterWithS3()
  const kms = { ...opaque(cat), headers: { 'x-amz-server-side-encryption': 'aws:kms' } }
  const sources = {
    kms: { 'kms/a': kms, 'kms/b': intact(cat) },
    // No small object has shown that the ETags are opaque when the first large one begins.
    large: Object.fromEntries(['a', 'b', 'c'].map((key) => [`large/${key}`, opaque(large)])),
  }
  for (const objects of Object.values(sources)) {
    const { args } = await serviceWith(objects)
    await move('import', 's3://old', 'photos', ...args)
    expect((await move('import', 's3://old', 'photos', '--verify', ...args)).counts).toMatchObject({
      imported: 0,
    })
    for (const [key, { body }] of Object.entries(objects))
      expect((await seen(`photos/${key}`)).etag, key).toBe(hash('md5', body))
  }
})

test('--verify reports metadata that differs, and another import repairs it', async () => {
  const { run, move, seen } = await clusterWithS3()
  const object = (): S3Object => ({ ...intact(cat), headers: { 'x-amz-meta-by': 'me' }, tags })
  const objects = {
    changed: object(),
    removed: object(),
    retagged: object(),
    untagged: object(),
    dated: object(),
  }
  const command = ['import', 's3://old', 'photos', ...(await serviceWith(objects)).args]
  await move(...command, '--header', 'Cache-Control: max-age=9')
  expect((await move(...command, '--verify')).counts).toMatchObject({ present: 5 })
  objects.changed.headers = { 'x-amz-meta-by': 'you' }
  objects.removed.headers = {}
  objects.retagged.tags = { kind: 'dog' }
  objects.untagged.tags = {}
  objects.dated.modifiedAt = '2021-01-01T00:00:00.000Z'
  const { code, stdout, stderr } = await run(...command, '--keep', '--verify')
  expect([code, stdout]).toEqual([1, expect.stringContaining('5 differ')])
  expect(stderr).toContain('failed: retagged: read back, it differs from its source in: tags')
  expect((await move(...command, '--verify')).counts).toMatchObject({ imported: 5 })
  expect(await Promise.all(Object.keys(objects).map((key) => seen(`photos/${key}`)))).toMatchObject([
    { by: 'you', tags },
    { by: null },
    { tags: { kind: 'dog' } },
    { by: 'me' },
    { date: 'Fri, 01 Jan 2021 00:00:00 GMT' },
  ])
  expect((await seen('photos/untagged')).tags).toEqual({})
})

test('a service without tagging is reported, and is no error', async () => {
  const { run, move } = await movingCluster()
  const objects = { cat: { ...intact(cat), tags } }
  const intercept = ({ isTagging, request, response }: Exchange) =>
    (isTagging || 'x-amz-tagging' in request.headers) && refuse(response, 501, 'NotImplemented')
  const { args } = await serviceWith(objects, { intercept })
  const saysTags = { code: 0, stderr: expect.stringMatching(/cat: .*tags/) as string }
  expect(await run('import', 's3://old', 'photos', '--verify', ...args)).toMatchObject(saysTags)
  await move('import', 's3://old', 'photos', '--verify', ...(await serviceWith(objects)).args)
  expect(await run('export', 'photos', 's3://old/back', '--verify', ...args)).toMatchObject(saysTags)
})
