// @module-tag python3
// The routes that delete, move, restore and download many objects, and show deleted ones.
import { aclFlags, recordEmptied } from '@backpack/cluster-model'
import type { DeletedBatch, MovedBatch, Restored, TrashPage, Versions } from '@backpack/console'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { hash } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { moveBatch } from '../../src/console/batches.js'
import type { ConsoleCall } from '../../src/console/call.js'
import { anonymous, type Sent, smallS3 } from '../api/s3/small-s3.js'
import { photo, unzip } from './console-page.js'

async function server() {
  const { write, unsigned } = aclFlags
  const buckets = { photos: { wendy: write, rita: 0 }, drop: { wendy: write, '*': write | unsigned } }
  const cluster = await smallS3({ combined: true, lists: true, buckets, nodesPerShard: [2, 2] })
  const send = (route: string, body: object, sent: Sent = {}, bucket = 'photos') =>
    cluster.ask(`POST /-/ui/${route}?bucket=${bucket}`, { ...sent, body: JSON.stringify(body) })
  const post = async <Result>(route: string, body: object) =>
    JSON.parse((await send(route, body)).text) as Result
  const put = (key: string, body: string | Buffer, headers = {}) =>
    cluster.ask(`PUT /photos/${key}`, { body, headers })
  const read = async (key: string) => {
    const { outcome, text } = await cluster.ask(`GET /photos/${key}`)
    return outcome === '200' ? text : undefined
  }
  return { ...cluster, send, post, put, read }
}

test('a move keeps metadata, tags, expiry, ETag and date, and neither it nor its undo replaces anything', async () => {
  const { ask, post, put, read } = await server()
  const headers = {
    'content-type': 'image/x-cat',
    'cache-control': 'max-age=5',
    'x-amz-meta-note': 'purr',
    'x-amz-tagging': 'kind=pet',
    'x-backpack-expires-at': 'Fri, 15 Jun 2035 12:00:00 GMT',
  }
  for (const key of ['a', 'b', 'c', 'taken']) await put(key, key, headers)
  const stateOf = async (key: string) => {
    const { headers: all } = await ask(`HEAD /photos/${key}`)
    const names = [
      'etag',
      'last-modified',
      ...Object.keys(headers).filter((name) => name !== 'x-amz-tagging'),
    ]
    return [
      ...names.map((name) => all[name] ?? 'missing'),
      ...(await ask(`GET /photos/${key}?tagging`)).all('Value'),
    ]
  }
  const before = await stateOf('a')
  expect(before).toEqual([...Array<unknown>(6).fill(expect.not.stringMatching('missing')), 'pet'])
  const pairs = { a: 'x/a', b: 'taken', c: 'x/c', gone: 'x/gone' }
  const moves = Object.entries(pairs).map(([key, to]) => ({ key, to }))
  const { reversals, problems } = await post<MovedBatch>('move', { moves })
  expect(Object.fromEntries(problems.map(({ key, message }) => [key, message]))).toEqual({
    b: 'taken exists already',
    gone: 'It no longer exists',
  })
  expect(await stateOf('x/a')).toEqual(before)
  expect(await Promise.all(['a', 'b', 'taken'].map(read))).toEqual([undefined, 'b', 'taken'])

  await put('x/c', 'c')
  const undone = await post<MovedBatch>('move', { moves: reversals })
  expect(undone.problems).toEqual([{ key: 'x/c', message: 'It was changed after the move' }])
  expect([await stateOf('a'), await read('x/a'), await read('c')]).toEqual([before, undefined, undefined])
})

test('a source that is written between the copy and the delete stays, even with the same bytes', async () => {
  const { coordinator, put, read } = await server()
  await put('a', 'same')
  const photos = coordinator.bucket('photos')
  const bucket = {
    name: 'photos',
    model: () => ({ name: 'photos', access: 'open' }),
    versionTimeMs: () => Date.now(),
    open: (key: string) => photos.get(key),
    delete: (key: string, conditions: object) => photos.delete(key, conditions),
    async put(key: string, body: AsyncIterable<Buffer>) {
      const copy = await photos.put(key, body)
      await put('a', 'same')
      return copy
    },
  }
  const snapshot = () => ({ buckets: new Map([['photos', { name: 'photos', access: 'open' }]]) })
  const call = {
    core: { snapshot, bucket: () => bucket },
    keylessRules: { s3Domains: [] },
    passedChecks: new Map(),
    request: { headers: new Map() },
    query: new Map([['bucket', 'photos']]),
    body: { moves: [{ key: 'a', to: 'b' }] },
  }
  const { problems } = await moveBatch(call as unknown as ConsoleCall)
  expect(problems).toEqual([
    { key: 'a', message: expect.stringContaining('changed during the move') as string },
  ])
  expect([await read('a'), await read('b')]).toEqual(['same', 'same'])
})

test('an undo restores what its delete has removed, and nothing that was deleted or written at another time', async () => {
  const { ask, post, put, read } = await server()
  const keys = ['f/earlier', 'f/one', 'f/two', 'f/rewritten', 'f/later', 'outside']
  for (const key of keys) await put(key, key)
  await ask('DELETE /photos/f/earlier')
  const deletedAtMs = Date.now()
  await until(() => Date.now() > deletedAtMs + 1, 'the clock has advanced')
  const { count, fromMs, untilMs } = await post<DeletedBatch>('delete', {
    keys: ['f/one', 'f/two', 'f/rewritten', 'outside'],
  })
  await until(() => Date.now() > untilMs + 1, 'the clock has advanced')
  await put('f/rewritten', 'new')
  await ask('DELETE /photos/f/later')
  const selection = { folder: '', keys: [], prefixes: ['f/'] }
  const problems = [{ key: 'f/rewritten', message: 'It was written again meanwhile' }]
  expect([count, await post<Restored>('restore', { selection, fromMs, untilMs })]).toMatchObject([
    4,
    { count: 2, isComplete: true, problems },
  ])
  expect(await Promise.all(keys.map(read))).toEqual([
    undefined,
    'f/one',
    'f/two',
    'new',
    undefined,
    undefined,
  ])
  expect(await post('restore', { selection, fromMs, untilMs })).toMatchObject({ count: 0, problems })
})

test('an earlier version is restored only over the version that was shown', async () => {
  const { post, send, put, read } = await server()
  for (const text of ['first', 'second', 'third']) await put('a', text)
  await put('a2', 'another name')
  const { current, earlier } = await post<Versions>('versions', { name: 'a' })
  expect(earlier.map(({ sizeBytes }) => sizeBytes)).toEqual([6, 5])
  const { name, version, replacedAtMs } = earlier[1]!
  const restore = async (more = {}) =>
    (await send('restore-version', { name, version, replacedAtMs, current, ...more })).outcome
  await put('a', 'fourth')
  expect([await restore(), await restore({ version: '0'.repeat(16) }), await read('a')]).toEqual([
    '409',
    '404',
    'fourth',
  ])
  const shown = await post<Versions>('versions', { name: 'a' })
  expect([await restore({ current: shown.current }), await read('a')]).toEqual(['200', 'first'])
})

test('thumbnails of deleted photos, multipart ones too, need a key that may restore, are not stored, and end with the trash', async () => {
  const { ask, post, send, put, coordinator, tree, nodes } = await server()
  const body = await photo(800, 600)
  await put('whole.jpg', body)
  const { uploads } = coordinator.bucket('photos')
  const upload = await uploads.begin('parts.jpg')
  const halves = [body.subarray(0, 999), body.subarray(999)]
  await uploads.complete(
    upload,
    await Promise.all(halves.map((half, at) => uploads.putPart({ ...upload, number: at + 1 }, half))),
  )
  await post('delete', { keys: ['whole.jpg', 'parts.jpg'] })
  const wanted = (await post<TrashPage>('trash', {})).entries.map(({ name, version, replacedAtMs }) => ({
    name,
    version,
    replacedAtMs,
  }))
  expect(wanted).toHaveLength(2)
  // The room depends on the free space of the disk.
  const storedVariants = async () =>
    (
      await Promise.all(
        [...nodes.values()].map(async ({ store }) =>
          JSON.stringify({ ...(await store.stats()).sizes, room: undefined }),
        ),
      )
    ).join()
  const before = await storedVariants()
  for (const each of wanted) {
    const { text, headers } = await send('preview', each)
    const { width, format } = await sharp(Buffer.from(text.split(',')[1]!, 'base64')).metadata()
    expect([width, format, headers['cache-control']]).toEqual([
      400,
      'webp',
      expect.stringContaining('no-store'),
    ])
    expect((await send('preview', each, { user: 'rita' })).outcome).toBe('403')
    expect((await send('preview', each, anonymous, 'drop')).outcome).toBe('403')
    expect((await send('preview', each, {}, 'drop')).outcome).toBe('404')
    expect((await ask(`GET /photos/${each.name}?w=400`)).outcome).toMatch(/^404/)
  }
  expect(await storedVariants()).toBe(before)
  await recordEmptied(tree, {
    namespace: coordinator.snapshot.buckets.get('photos')!.namespace,
    atMs: Date.now(),
  })
  for (const each of wanted)
    await until(async () => (await send('preview', each)).outcome === '404', 'the thumbnail is gone')
})

test('a ZIP file has the selection under safe names, and its signature covers the selection', async () => {
  const { ask, put } = await server()
  const large = 'x'.repeat(3_000_000)
  const keys = [
    't/a.txt',
    't/sub/A.txt',
    't/sub/a.txt',
    't/sub/..%2F..%2F..%2Fup',
    't/sub/c:%5Cx',
    't/sub/%E7%8C%AB',
    't/not',
  ]
  for (const key of keys) await put(key, key)
  await put('t/sub/empty/', '')
  await put('t/sub/large', large)
  const selection = JSON.stringify({ folder: 't/', keys: ['a.txt', 'deleted meanwhile'], prefixes: ['sub/'] })
  const download = (sent: string) =>
    ask(`POST /-/ui/archive?bucket=photos&sha256=${hash('sha256', selection)}&zone=Asia%2FTokyo`, {
      user: 'rita',
      expiresIn: 60,
      body: new URLSearchParams({ selection: sent }).toString(),
    })
  expect((await download(selection.replace('a.txt', 'not'))).outcome).toBe('400')
  // More than may run at once, so each must have given its turn back.
  for (let count = 0; count < 5; count++) expect((await download(selection)).outcome).toBe('200')
  const { body, headers } = await download(selection)
  expect(headers['content-disposition']).toBe("attachment; filename*=UTF-8''t.zip")
  // The first header has the time in UTC after the name, and the local time at byte 10.
  const hourInTokyo = (new Date(body.readUInt32LE(30 + 'a.txt'.length + 5) * 1_000).getUTCHours() + 9) % 24
  expect(body.readUInt16LE(10) >> 11).toBe(hourInTokyo)
  const file = join(temporaryDirectory(), 't.zip')
  writeFileSync(file, body)
  expect(unzip(file)).toEqual({
    'a.txt': keys[0],
    'sub/A.txt': keys[1],
    'sub/a (2).txt': keys[2],
    'sub/._/._/._/up': keys[3],
    'sub/c__x': keys[4],
    'sub/猫': keys[5],
    'sub/empty/': '',
    'sub/large': large,
  })
})

test('the conditions that web pages send are checked by an upload, and refused by a change of tags', async () => {
  const { outcome, put, read } = await server()
  await put('a', 'first')
  for (const headers of [{ 'x-backpack-if-none-match': '*' }, { 'x-backpack-if-match': '"other"' }]) {
    expect((await put('a', 'second', headers)).outcome).toBe('412 PreconditionFailed')
    expect(await outcome('DELETE /photos/a?tagging', { headers })).toBe('501 NotImplemented')
  }
  expect(await read('a')).toBe('first')
})
