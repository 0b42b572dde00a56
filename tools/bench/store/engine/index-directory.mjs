// Writes a data directory of millions of blobs without their data: complete index logs beside sparse volumes of the right size.
// The engine's own code writes the formats. To recovery it looks like a store that was closed properly.
import { closeSync, ftruncateSync, mkdirSync, openSync, writeSync } from 'node:fs'
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { blobBytes, blobName } from '../blobs.mjs'
/** @import * as Parts from './engine-parts.js' */

const volumeBytesMax = 3500 * 2 ** 20
const blockPayloadBytesMax = 2 ** 20
const storeId = 1
const nothing = Buffer.alloc(0)

/**
 * Writes blobs 0 … count − 1 of 20 KB, whose names begin with `prefix`.
 * @param {typeof Parts} parts @param {string} directory @param {number} count
 */
export function writeIndexDirectory(parts, directory, count, prefix = '') {
  mkdirSync(join(directory, 'volumes'), { recursive: true })
  for (let first = 0, volumeId = 1; first < count; volumeId++)
    first = writeVolume(parts, { directory, volumeId, first, count, prefix })
}

/** @param {typeof Parts} parts @param {{ directory: string, volumeId: number, first: number, count: number, prefix: string }} volume */
function writeVolume(parts, { directory, volumeId, first, count, prefix }) {
  const format = /** @type {const} */ (2)
  const superblock = { format, volumeId, storeId, salt: randomBytes(16), createdAtMs: Date.now() }
  const indexFile = openSync(join(directory, 'volumes', parts.indexFileName(volumeId)), 'w')
  writeSync(indexFile, parts.encodeIndexHeader(superblock))
  /** @type {Buffer[]} */
  let block = []
  let payloadBytes = 0
  let endBytes = parts.superblockBytes
  let number = first
  const flush = () => {
    if (block.length > 0) writeSync(indexFile, parts.encodeBlock(block, endBytes))
    block = []
    payloadBytes = 0
  }
  for (; number < count; number++) {
    const name = Buffer.from(prefix + blobName(number), 'latin1')
    const lengthBytes = parts.needleLength({
      name,
      contentType: nothing,
      metadata: nothing,
      dataLength: blobBytes,
    })
    if (endBytes + lengthBytes > volumeBytesMax) break
    // Field by field: V8 makes slow objects of spreads.
    const record = parts.encodeRecord(
      {
        name,
        offsetBytes: endBytes,
        lengthBytes,
        dataLength: blobBytes,
        dataChecksum: number,
        version: (BigInt(Date.now()) << 16n) | BigInt(storeId),
        tombstone: false,
        damage: false,
        kind: 0,
        contentTypeLength: 0,
        expirySeconds: 0,
        detailsChecksum: 0,
      },
      format,
    )
    if (payloadBytes + record.length > blockPayloadBytesMax) flush()
    block.push(record)
    payloadBytes += record.length
    endBytes += lengthBytes
  }
  flush()
  closeSync(indexFile)
  const volumeFile = openSync(join(directory, 'volumes', parts.volumeFileName(volumeId)), 'w')
  writeSync(volumeFile, parts.encodeSuperblock(superblock))
  ftruncateSync(volumeFile, endBytes)
  closeSync(volumeFile)
  return number
}
