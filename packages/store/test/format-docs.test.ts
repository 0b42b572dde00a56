// The worked examples in docs/design/formats are what the code writes, in both formats of volumes, and reads.
import { encodeBatch } from '@backpack/protocol'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { encodeMetadata } from '../src/engine/volume/blob-metadata.js'
import { encodeErasedPrefix, readAnyHeader } from '../src/engine/volume/erased-needle.js'
import { encodeBlock, encodeIndexHeader, encodeRecord } from '../src/engine/volume/index-format.js'
import {
  detailsChecksum,
  metadataIn,
  readNeedleHeader,
  volumeSeed,
} from '../src/engine/volume/needle-format.js'
import { decodeSuperblock, encodeSuperblock, superblockBytes } from '../src/engine/volume/superblock.js'
import { digestOf } from './helpers/digest-of.js'
import { encodeNeedle, indexRecord, needleFields } from './helpers/needles.js'

const superblock = {
  volumeId: 1,
  salt: Buffer.from('000102030405060708090a0b0c0d0e0f', 'hex'),
  createdAtMs: Date.UTC(2026, 0, 2, 3, 4, 5),
  storeId: 7,
}
const data = Buffer.from('hello')
const needle = needleFields(data, {
  name: Buffer.from('hi.txt'),
  contentType: Buffer.from('text/plain'),
  metadata: encodeMetadata({ 'Cache-Control': 'max-age=3600' }),
  expirySeconds: Date.UTC(2026, 1, 1) / 1000,
  version: (BigInt(superblock.createdAtMs + 1000) << 16n) | 7n,
})
const place = { seed: volumeSeed(superblock.salt), offsetBytes: superblockBytes }
const record = indexRecord({
  ...needle,
  name: needle.name as Buffer,
  contentTypeLength: needle.contentType.length,
  detailsChecksum: detailsChecksum(needle.metadata, needle.expirySeconds),
})

function pageText(page: string): string {
  return readFileSync(new URL(`../../../docs/design/formats/${page}`, import.meta.url), 'utf8')
}

/** The bytes of each code block of a page that is a dump. */
function workedExamples(page: string): string[] {
  const blocks = [...pageText(page).matchAll(/^```\n(0000 {2}[^]*?)^```/gm)]
  return blocks.map(([, dump = '']) => {
    const lines = [...dump.matchAll(/^[0-9a-f]{4} {2}((?:[0-9a-f]{2} ?)+) {2}/gm)]
    return lines.map(([, hex = '']) => hex.replaceAll(' ', '')).join('')
  })
}

test('the first volume in docs/design/formats/volume.md is byte for byte what the code writes', () => {
  const written = [
    encodeSuperblock({ ...superblock, format: 2, writer: 'small' }),
    encodeNeedle(needle, data, place),
  ]
  expect(workedExamples('volume.md')[0]).toBe(Buffer.concat(written).toString('hex'))
})

test('the second volume in docs/design/formats/volume.md has format 1 and is read', () => {
  const bytes = Buffer.from(workedExamples('volume.md')[1] ?? '', 'hex')
  expect(decodeSuperblock(bytes)).toEqual({ ...superblock, format: 1 })
  const header = readNeedleHeader(bytes, superblockBytes, place)
  if (typeof header === 'string') throw new Error(header)
  const { dataLength, dataChecksum } = needle
  expect(header).toMatchObject({ dataLength, dataChecksum, expirySeconds: 0, lengthBytes: 56 })
  expect(metadataIn(bytes, superblockBytes, header)).toHaveLength(0)
  const nameAt = superblockBytes + header.nameAt
  expect(bytes.toString('utf8', nameAt, nameAt + header.nameLength)).toBe('hi.txt')
  expect(bytes).toHaveLength(superblockBytes + header.lengthBytes)
})

test('the third volume in docs/design/formats/volume.md is the first one after its blob was erased', () => {
  const bytes = Buffer.from(workedExamples('volume.md')[2] ?? '', 'hex')
  const erased = encodeErasedPrefix({ ...needle, lengthBytes: 96 }, place)
  const written = [encodeSuperblock({ ...superblock, format: 2, writer: 'small' }), erased]
  expect(bytes.toString('hex')).toBe(Buffer.concat(written, superblockBytes + 96).toString('hex'))
  expect(readAnyHeader(bytes, superblockBytes, place)).toMatchObject({
    kind: 1,
    dataLength: 0,
    lengthBytes: 96,
  })
})

test.each([
  { format: 2, lengthBytes: 96 },
  { format: 1, lengthBytes: 56 },
] as const)(
  'the index log of format $format in docs/design/formats/index.md is byte for byte what the code writes',
  ({ format, lengthBytes }) => {
    const written = Buffer.concat([
      encodeIndexHeader({ ...superblock, format }),
      encodeBlock([encodeRecord({ ...record, lengthBytes }, format)], superblockBytes + lengthBytes),
    ])
    expect(workedExamples('index.md')[2 - format]).toBe(written.toString('hex'))
  },
)

test('the batch in docs/design/formats/batch.md is byte for byte what the code writes', () => {
  const texts = { name: 'hi.txt', contentType: 'text/plain', metadata: needle.metadata as Buffer }
  const { version, expirySeconds } = needle
  expect(workedExamples('batch.md')).toEqual([
    encodeBatch([{ ...texts, version, expirySeconds, data }]).bytes.toString('hex'),
  ])
})

test('the sums in docs/design/formats/digest.md are those of the needles that the page names', () => {
  const version = 0x0196_f0a1_b2c3_0001n
  const cat = indexRecord({ version, dataChecksum: 0x89ab_cdef, name: Buffer.from('pets/cat.jpg') })
  const deleted = { ...cat, tombstone: true, dataChecksum: 0 }
  const [, line = ''] = /^({"bucket":.*})$/m.exec(pageText('digest.md')) ?? []
  expect([JSON.parse(line)]).toEqual(digestOf([cat, deleted]))
  const [, sum] = /The live sum is then `([0-9a-f]+)`/.exec(pageText('digest.md')) ?? []
  expect(sum).toBe(digestOf([{ ...cat, detailsChecksum: record.detailsChecksum }])[0]?.live.sum)
  expect(pageText('digest.md')).toContain(`"details":"${record.detailsChecksum.toString(16)}"`)
})
