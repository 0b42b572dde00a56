// Needles and index records as a writer makes them, for tests that write bytes themselves.
import { crc32 } from 'node:zlib'
import type { IndexRecord } from '../../src/engine/volume/index-format.js'
import {
  chunkBytes,
  chunkCount,
  encodeNeedlePrefix,
  needleKinds,
  type NeedleFields,
  paddingLength,
} from '../../src/engine/volume/needle-format.js'

/** A JPEG with this data and the name cats/1.jpg, unless `more` says otherwise. */
export function needleFields(data: Buffer, more: Partial<NeedleFields> = {}): NeedleFields {
  return {
    name: Buffer.from('cats/1.jpg'),
    contentType: Buffer.from('image/jpeg'),
    metadata: Buffer.alloc(0),
    expirySeconds: 0,
    version: 0x0001_9012_3456_2a34n,
    tombstone: false,
    kind: needleKinds.blob,
    dataLength: data.length,
    dataChecksum: crc32(data),
    chunkChecksums: Array.from({ length: chunkCount(data.length) }, (_, chunk) =>
      crc32(data.subarray(chunk * chunkBytes, (chunk + 1) * chunkBytes)),
    ),
    ...more,
  }
}

/** The whole needle, valid only at its location. */
export function encodeNeedle(
  fields: NeedleFields,
  data: Buffer,
  place: { seed: number; offsetBytes: number },
): Buffer {
  const prefix = encodeNeedlePrefix(fields, place)
  return Buffer.concat([prefix, data, Buffer.alloc(paddingLength(prefix.length + data.length))])
}

/** What the index says of a small blob, unless `more` says otherwise. */
export function indexRecord(more: Partial<IndexRecord> = {}): IndexRecord {
  return {
    offsetBytes: 64,
    lengthBytes: 72,
    version: 0x0001_9012_3456_2a34n,
    tombstone: false,
    damage: false,
    kind: needleKinds.blob,
    dataLength: 5,
    dataChecksum: crc32('meow!'),
    contentTypeLength: 10,
    expirySeconds: 0,
    detailsChecksum: 0,
    name: Buffer.from('cats/1.jpg'),
    ...more,
  }
}

/** Calls `visit` with every way to flip one bit of the first `lengthBytes`. */
export function flipEachBit(
  bytes: Buffer,
  visit: (flipped: Buffer, bit: number) => void,
  lengthBytes = bytes.length,
): void {
  for (let bit = 0; bit < lengthBytes * 8; bit++) {
    const flipped = Buffer.from(bytes)
    flipped[bit >> 3] = (flipped[bit >> 3] as number) ^ (1 << (bit & 7))
    visit(flipped, bit)
  }
}
