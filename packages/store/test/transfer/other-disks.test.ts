// Exports to disks that do not accept every name, and into folders that have files.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Store } from '../../src/index.js'
import { DirectoryTarget, type DirectoryTargetOptions, escapedSegments } from '@backpack/transfer'
import { exportStore } from '../../src/transfer/export-store.js'
import { openStore } from '../helpers/open-store.js'
import { foldingDisk } from './folding-disk.js'

async function exportTo(target: string, store: Store, options: DirectoryTargetOptions = {}) {
  const sink = await DirectoryTarget.open(target, options)
  const signal = new AbortController().signal
  try {
    const { summary, failure } = await exportStore(store, sink, { signal })
    expect(failure).toBeUndefined()
    return { ...summary, ...sink.counts }
  } finally {
    await sink.close()
  }
}

async function storeWith(...names: string[]): Promise<Store> {
  const store = await openStore()
  for (const name of names) await store.put(name, Buffer.from(name))
  return store
}

test('on a disk that treats different names as equal, every blob has a file of its own', async () => {
  const names = ['IMG.jpg', 'img.JPG', 'Pets/a', 'pets/b', 'caf\u00e9', 'cafe\u0301', 'at 12:30.png', 'end.']
  const store = await storeWith(...names)
  const target = temporaryDirectory()
  const files = foldingDisk(target)
  const escaped = ['img.JPG', 'pets/b', 'cafe\u0301', 'at 12:30.png', 'end.']
  const expected = new Map(
    names.map((name) => [escaped.includes(name) ? escapedSegments(name).join('/') : name, name]),
  )
  // The second run finds the files of the first one.
  for (let run = 1; run <= 2; run++) {
    const summary = await exportTo(target, store, { files })
    expect(summary).toMatchObject({ blobs: 8, escaped: 5, replaced: 0, left: 0 })
    const texts = await files.texts()
    const listed = texts.get('.backpack-export/escaped.ndjson') ?? ''
    texts.delete('.backpack-export/escaped.ndjson')
    expect(texts).toEqual(expected)
    for (const name of escaped) expect(listed).toContain(JSON.stringify(name))
  }
})

test('existing files are kept, and files of an earlier export are updated', async () => {
  const store = await storeWith('note.txt', 'photo', 'same')
  const target = temporaryDirectory()
  fs.writeFileSync(join(target, 'note.txt'), 'precious')
  fs.writeFileSync(join(target, 'same'), 'same')
  const later = new Date(Date.now() + 3_600_000)
  for (const name of ['note.txt', 'same']) fs.utimesSync(join(target, name), later, later)
  expect(await exportTo(target, store)).toMatchObject({ blobs: 3, escaped: 1, replaced: 0, left: 1 })
  const read = (name: string) => fs.readFileSync(join(target, name), 'utf8')
  expect(read('note.txt')).toBe('precious')
  expect(read(escapedSegments('note.txt').join('/'))).toBe('note.txt')
  await store.put('photo', Buffer.from('new photo'))
  fs.utimesSync(join(target, 'photo'), 1_700_000_000, 1_700_000_000)
  expect(await exportTo(target, store, { replace: 'keep' })).toMatchObject({ escaped: 0, left: 3 })
  expect(read('photo')).toBe('photo')
  expect(await exportTo(target, store)).toMatchObject({ escaped: 1, replaced: 1, left: 1 })
  expect(read('photo')).toBe('new photo')
  expect(await exportTo(target, store, { replace: 'all' })).toMatchObject({ escaped: 0, left: 0 })
  expect(read('note.txt')).toBe('note.txt')
  // The copy beside it would be out of date from now on.
  expect(fs.existsSync(join(target, ...escapedSegments('note.txt')))).toBe(false)
})
