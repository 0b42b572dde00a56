// The metadata of photos survives an export and an import.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { PutOptions, Store } from '../../src/index.js'
import { runDaemon } from '../helpers/daemon.js'
import { openStore } from '../helpers/open-store.js'
import { backpack } from './backpack.js'

const taken = Date.parse('2019-05-04T03:02:01.234Z')
const tomorrow = Math.ceil(Date.now() / 1000) * 1000 + 86_400_000
/** HTTP returns the bytes of UTF-8 one by one. The last one of à is a space in other character sets. */
const fileName = Buffer.from('attachment; filename=Fähre 日本 à').toString('latin1')

const photos: Readonly<Record<string, { data: string | Buffer } & PutOptions>> = {
  'plain.jpg': { data: 'plain', contentType: 'image/jpeg' },
  'pets/cat.jpg': {
    data: 'cat',
    contentType: 'image/x-own; a="b"',
    headers: { 'content-disposition': fileName },
  },
  pets: { data: 'beside a folder', headers: { 'cache-control': 'max-age=31536000, immutable' } },
  '../out "x",\\ ü\u2028\u{1F600}': {
    data: 'o',
    expiresAtMs: tomorrow,
    headers: { 'x-amz-meta-place': 'a:b, "c"' },
  },
  ['y'.repeat(300)]: { data: 'long', contentType: 'text/html' },
  'map.svg': {
    data: Buffer.from([31, 139, 8]),
    contentType: 'image/svg+xml',
    headers: { 'content-encoding': 'gzip', 'content-language': 'de, fr' },
  },
  'film.mp4': {
    data: Buffer.alloc(3_000_001, 'film'),
    expiresAtMs: tomorrow + 1_000,
    contentType: 'video/mp4',
  },
  'no-extension': {
    data: 'photo',
    contentType: 'image/png',
    headers: { expires: 'Sun, 06 Nov 2044 08:49:37 GMT' },
  },
  'empty.txt': { data: '', contentType: 'text/plain' },
  'all/empty': { data: '', headers: { 'x-amz-meta-note': 'nothing to see' }, expiresAtMs: tomorrow },
}

async function makeStore(): Promise<string> {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  for (const [name, { data, ...options }] of Object.entries(photos))
    await store.put(name, Buffer.from(data), { version: BigInt(taken) << 16n, ...options })
  await store.put('over', Buffer.from('over'), { expiresAtMs: Date.now() - 10_000 })
  await store.close()
  return path
}

async function expectAll(store: Store): Promise<void> {
  const found: Record<string, unknown> = {}
  for await (const { info } of store.scan({ withData: true })) {
    const { name, contentType, headers, expiresAtMs, modifiedAtMs } = info
    const data = (await store.get(name))?.data
    found[name] = { data: data?.toString('latin1'), contentType, headers, expiresAtMs, modifiedAtMs }
  }
  const expected = Object.entries(photos).map(([name, { data, contentType, headers, expiresAtMs }]) => {
    return [
      name,
      { data: Buffer.from(data).toString('latin1'), contentType, headers, expiresAtMs, modifiedAtMs: taken },
    ]
  })
  expect(found).toEqual(Object.fromEntries(expected))
}

const forms = [
  { form: 'a directory', target: () => temporaryDirectory(), options: [] },
  {
    form: 'lines of JSON',
    target: () => join(temporaryDirectory(), 'all.ndjson'),
    options: ['--format', 'ndjson'],
  },
]

test.each(forms)('all metadata of photos survives $form', async ({ target, options }) => {
  const exported = target()
  const result = await backpack(['export', await makeStore(), exported, ...options])
  expect(result).toMatchObject({ code: 0, stderr: expect.stringContaining('Exported 10 blobs') as string })
  const directory = temporaryDirectory()
  const imported = await backpack(['import', '--store', exported, directory, '--verify'])
  expect(imported).toMatchObject({ code: 0, stdout: expect.stringContaining('Imported 10 blobs') as string })
  const again = await backpack(['import', exported, directory])
  expect(again.stdout).toContain('Imported 0 blobs (0 B), 10 already present')
  await expectAll(await openStore({ path: directory, readOnly: true }))

  const { store, url } = await runDaemon()
  const uploaded = await backpack(['import', exported, '--url', url, '--verify'])
  expect(uploaded).toMatchObject({ code: 0, stdout: expect.stringContaining('Imported 10 blobs') as string })
  expect((await backpack(['import', exported, '--url', url])).stdout).toContain('10 already present')
  await expectAll(store)
})

test.each(forms)('the bucket data of a store survives $form', async ({ target, options }) => {
  const inBucket = ['cat.jpg', 'zero\0byte', 'a\0/b', 'new\nline\u007f', 'folder/', '../up', 'x'.repeat(1024)]
  const names = [...inBucket.map((name) => `-/b/photos/${name}`), '-/u/photos/film\0id', '-/p/photos/id/1']
  const path = temporaryDirectory()
  const first = await openStore({ path })
  for (const name of names) await first.put(name, Buffer.from(name))
  await first.close()
  const [exported, directory, daemon] = [target(), temporaryDirectory(), await runDaemon()]
  expect(await backpack(['export', path, exported, ...options])).toMatchObject({ code: 0 })
  for (const to of [
    [directory, '--store'],
    ['--url', daemon.url],
  ])
    expect(await backpack(['import', exported, ...to, '--verify'])).toMatchObject({ code: 0 })
  for (const store of [await openStore({ path: directory, readOnly: true }), daemon.store])
    for (const name of names) expect((await store.get(name))?.data.toString()).toBe(name)
})
