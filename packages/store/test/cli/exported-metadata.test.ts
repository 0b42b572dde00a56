// What happens to the list of an export when photos, files or the export itself change.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { BlobInfo, Store } from '../../src/index.js'
import { openStore } from '../helpers/open-store.js'
import { backpack } from './backpack.js'

const listFile = join('.backpack-export', 'escaped.ndjson')
const yearly = { 'cache-control': 'max-age=31536000' }

async function exportTo(target: string, path: string, ...options: string[]): Promise<string> {
  const { code, stderr } = await backpack(['export', path, target, ...options])
  expect(code).toBe(0)
  return stderr
}

async function importedFrom(target: string): Promise<{ stderr: string; store: Store }> {
  const path = temporaryDirectory()
  const { code, stderr } = await backpack(['import', '--store', target, path])
  expect(code).toBe(0)
  return { stderr, store: await openStore({ path, readOnly: true }) }
}

async function headOf(store: Store, name: string): Promise<BlobInfo> {
  const info = await store.head(name)
  if (info === undefined) throw new Error(`${name} is missing`)
  return info
}

test('a later export brings the list up to date, and repeats nothing', async () => {
  const path = temporaryDirectory()
  const target = temporaryDirectory()
  const store = await openStore({ path })
  const tomorrow = Date.now() + 86_400_000
  await store.put('temporary', Buffer.from('same bytes'), { expiresAtMs: tomorrow })
  await store.put('yearly', Buffer.from('same'), { headers: yearly })
  await store.put('plain', Buffer.from('plain'))
  expect(await exportTo(target, path)).toContain('2 blobs with headers, an expiry or a content type')
  const first = fs.readFileSync(join(target, listFile), 'utf8')
  await exportTo(target, path)
  expect(fs.readFileSync(join(target, listFile), 'utf8')).toBe(first)
  // The photo no longer expires, and somebody has removed its file.
  await store.put('temporary', Buffer.from('same bytes'))
  fs.rmSync(join(target, 'temporary'))
  await exportTo(target, path)
  const { store: copy } = await importedFrom(target)
  expect((await headOf(copy, 'temporary')).expiresAtMs).toBeUndefined()
  expect((await headOf(copy, 'yearly')).headers).toEqual(yearly)
})

test('a resumed export continues its list', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  for (const name of ['a', 'b', 'c']) await store.put(name, Buffer.from(name), { headers: yearly })
  const cursors: string[] = []
  for await (const { cursor } of store.scan()) cursors.push(cursor)
  const target = temporaryDirectory()
  await exportTo(target, path, '--after', cursors[1] as string)
  await exportTo(target, path, '--after', cursors[0] as string)
  const { store: copy } = await importedFrom(target)
  expect(await copy.head('a')).toBeUndefined()
  for (const name of ['b', 'c']) expect((await headOf(copy, name)).headers).toEqual(yearly)
  expect(fs.readFileSync(join(target, listFile), 'utf8').trimEnd().split('\n')).toHaveLength(2)
})

test('files that were edited or copied are still the same photos', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  const zipped = { 'content-encoding': 'gzip', ...yearly }
  for (const name of ['edited', 'copied', 'touched']) {
    await store.put(name, Buffer.from('packed'), { contentType: 'image/svg+xml', headers: zipped })
  }
  await store.put('photo', Buffer.from('photo'), { contentType: 'image/jpeg', headers: yearly })
  const target = temporaryDirectory()
  await exportTo(target, path)
  fs.writeFileSync(join(target, 'edited'), 'unpacked')
  fs.writeFileSync(join(target, 'photo'), 'a smaller photo')
  fs.utimesSync(join(target, 'touched'), 1_500_000_000, 1_500_000_000)
  const copies = temporaryDirectory()
  fs.cpSync(target, copies, { recursive: true })
  const { stderr, store: copy } = await importedFrom(copies)
  expect(stderr.split('\n').filter((line) => line.startsWith('imported'))).toEqual([
    'imported: edited: it was changed since the export, and is stored without its Content-Encoding: gzip',
  ])
  for (const [name, headers] of [
    ['edited', yearly],
    ['copied', zipped],
    ['touched', zipped],
  ] as const) {
    expect(await headOf(copy, name)).toMatchObject({ contentType: 'image/svg+xml', headers })
  }
  expect(await headOf(copy, 'photo')).toMatchObject({ contentType: 'image/jpeg', headers: yearly })
})

test('what a killed export leaves behind is not taken for photos', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  await store.put('a', Buffer.from('a'), { headers: yearly })
  await store.put('b', Buffer.from('b'), { headers: yearly })
  const target = temporaryDirectory()
  await exportTo(target, path)
  // As if it had been killed between the line and the file.
  fs.renameSync(join(target, 'b'), join(target, '.backpack-export', 'part-1'))
  const { stderr, store: copy } = await importedFrom(target)
  expect(stderr).toContain('skipped: .backpack-export/part-1: ')
  const names: string[] = []
  for await (const { info } of copy.scan()) names.push(info.name)
  expect(names).toEqual(['a'])

  const lines = join(temporaryDirectory(), 'all.ndjson')
  await exportTo(lines, path, '--format', 'ndjson')
  const cursors: string[] = []
  for await (const { cursor } of store.scan()) cursors.push(cursor)
  fs.truncateSync(lines, fs.statSync(lines).size - 10)
  await exportTo(lines, path, '--format', 'ndjson', '--after', cursors[0] as string)
  const { store: whole } = await importedFrom(lines)
  for (const name of ['a', 'b']) expect((await headOf(whole, name)).headers).toEqual(yearly)
})

test('a photo that has expired since the export is not imported, unless it gets a new expiry', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  await store.put('short', Buffer.from('short'), { expiresAtMs: Date.now() + 86_400_000 })
  const target = temporaryDirectory()
  await exportTo(target, path)
  const list = join(target, listFile)
  fs.writeFileSync(list, fs.readFileSync(list, 'utf8').replace(/"expiresAt":"\d{4}/, '"expiresAt":"2020'))
  const { stderr, store: copy } = await importedFrom(target)
  expect(stderr).toMatch(/skipped: short: it expired at 2020-/)
  expect(await copy.head('short')).toBeUndefined()
  const other = temporaryDirectory()
  expect(
    (await backpack(['import', '--store', target, other, '--expire-after', '1h', '--verify'])).stdout,
  ).toContain('Imported 1 blob')
  const end = (await headOf(await openStore({ path: other, readOnly: true }), 'short')).expiresAtMs ?? 0
  expect(end).toBeGreaterThan(Date.now())
  expect(end).toBeLessThanOrEqual(Date.now() + 3_601_000)
})
