// The decisions of an export in the order of the disks. The source is a list, so that the scan can be as untidy as its contract allows.
import { crc32 } from '@backpack/protocol'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import {
  copy,
  type CopyResult,
  DirectoryTarget,
  type DirectoryTargetOptions,
  escapedSegments,
  inDiskOrder,
  ListedSource,
  type PhotoService,
  type ScannedPhoto,
} from '@backpack/transfer'
import fs from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { foldingDisk } from './folding-disk.js'

function photoOf(name: string, version = 1n): ScannedPhoto {
  const data = Buffer.from(`${name} ${version}`)
  const facts = {
    sizeBytes: data.length,
    checksum: crc32(data),
    modifiedAtMs: 1_700_000_000_123 + Number(version),
  }
  return { name, version, data, ...facts, etag: `${version}`, contentType: undefined, attributes: {} }
}

const fillers = Array.from({ length: 200 }, (_, at) => photoOf(`m/${at}`))

interface Run extends DirectoryTargetOptions {
  readonly scanned?: readonly ScannedPhoto[]
  readonly stopAfter?: number
}

async function exportTo(folder: string, photos: readonly ScannedPhoto[], run: Run = {}) {
  const stop = new AbortController()
  const { signal } = stop
  const [byName, results] = [new Set<string>(), [] as CopyResult[]]
  let scannedCount = 0
  const listed = photos.map(({ data: _, ...rest }) => rest)
  const service: PhotoService = {
    list: () => Readable.from(listed.toSorted((a, b) => Buffer.from(a.name).compare(Buffer.from(b.name)))),
    async get(name) {
      byName.add(name)
      const { data, ...properties } = photos.find((each) => each.name === name)!
      return { properties, body: Readable.from([data]) }
    },
    close: async () => {},
  }
  async function* scan() {
    for (const photo of run.scanned ?? photos.toReversed()) {
      if (scannedCount++ === run.stopAfter) stop.abort()
      yield photo
    }
  }
  const rename = (name: string) => name
  const source = new ListedSource(service, { prefix: '', rename, signal })
  const target = await DirectoryTarget.open(folder, run)
  const shortcut = inDiskOrder({ source, scan, rename, target, spoolDirectory: folder })
  const { counts } = await copy(source, target, { shortcut, signal, onResult: (each) => results.push(each) })
  await target.close()
  expect(new Set(results.map(({ name }) => name)).size).toBe(results.length)
  return { counts, results, byName: [...byName].sort(), scannedCount }
}

test('each name counts once, and the listing fetches what the scan has missed or has in another version', async () => {
  const folder = temporaryDirectory()
  const [twice, newer, overtaken] = [photoOf('twice'), photoOf('newer', 2n), photoOf('overtaken', 2n)]
  const damaged = photoOf('damaged')
  const scanned = [
    ...[
      twice,
      photoOf('newer'),
      overtaken,
      photoOf('deleted'),
      { ...damaged, data: Buffer.from('damaged 2') },
    ],
    ...[...fillers, twice, photoOf('overtaken')],
  ]
  const photos = [...fillers, twice, newer, overtaken, damaged, photoOf('missed')]
  const { counts, byName } = await exportTo(folder, photos, { scanned })
  expect(byName).toEqual(['damaged', 'missed', 'newer', 'overtaken'])
  expect(counts).toMatchObject({ imported: 206, present: 0, failed: 0 })
  for (const { name, data } of photos) expect(fs.readFileSync(join(folder, name))).toEqual(data)
})

test('an interrupted export reports its files and scans again, but a finished one does not', async () => {
  const folder = temporaryDirectory()
  const first = await exportTo(folder, fillers, { stopAfter: 198 })
  expect(first.counts.imported).toBe(fs.readdirSync(join(folder, 'm')).length)
  const counts = { imported: 200 - first.counts.imported, present: first.counts.imported }
  expect(await exportTo(folder, fillers)).toMatchObject({ counts, byName: [] })
  expect(fs.readdirSync(folder)).toEqual(['m'])
  expect(await exportTo(folder, [photoOf('a'), ...fillers])).toMatchObject({
    counts: { imported: 1, present: 200 },
    scannedCount: 0,
  })
})

test('of names that compete for a path, the first in the listing gets it', async () => {
  const folder = temporaryDirectory()
  const files = foldingDisk(folder)
  const plain = ['A.jpg', 'Pets/a', 'Pets/b', 'cafe\u0301', 'x', 'x.jpg']
  const escaped = ['a.jpg', 'pets/a', 'pets/c', 'caf\u00e9', 'x/1', 'x/2/3']
  const photos = [...[...plain, ...escaped].map((name) => photoOf(name)), ...fillers]
  const { counts, byName } = await exportTo(folder, photos, { files })
  expect([counts.imported, byName.length]).toEqual([212, 8])
  const texts = await files.texts()
  for (const name of plain) expect(texts.get(name)).toBe(`${name} 1`)
  for (const name of escaped) expect(texts.get(escapedSegments(name).join('/'))).toBe(`${name} 1`)
})
