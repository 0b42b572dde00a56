// Exports to a service that speaks S3, with one request for each photo.
import { CliError } from '@backpack/command-line'
import { checksumOfBytes, crc32, formatChecksum } from '@backpack/protocol'
import { createHash } from 'node:crypto'
import { readFrom } from '../sources/listed-source.js'
import { checksumHeader, type S3Photos } from '../sources/s3-photos.js'
import { TransferError } from '../transfer-error.js'
import type { BlobTarget, StoredBlob, TargetBlob, TargetPut } from './target.js'

const putBytesMax = 5 * 1024 ** 3
/** The next photo would be refused, too. */
const permanent = new Set(['AccessDenied', 'ExpiredToken', 'InvalidAccessKeyId', 'NoSuchBucket'])

export class S3Target implements BlobTarget {
  readonly smallInFlightMax: number
  readonly #photos: S3Photos

  /** Takes ownership of the photos: close() closes them. */
  constructor(photos: S3Photos, smallInFlightMax: number) {
    this.#photos = photos
    this.smallInFlightMax = smallInFlightMax
  }

  /** Reads the object if the service stores no CRC-32 of it. */
  async head(name: string): Promise<TargetBlob | undefined> {
    const properties = (await this.#photos.get(name, undefined, 'HEAD'))?.properties
    if (properties === undefined) return undefined
    const checksum = properties.checksum ?? (await this.#readChecksum(name))
    return { ...properties, checksum, modifiedAtMs: properties.modifiedAtMs ?? 0 }
  }

  /** The checksums come before the first byte, so a large photo is read twice. If the response confirms neither, it is read back. */
  async put(put: TargetPut): Promise<StoredBlob> {
    const { name, sizeBytes, contentType, onlyNew, signal, open } = put
    if (sizeBytes > putBytesMax) {
      throw new TransferError(
        'BLOB_TOO_LARGE',
        'S3 accepts at most 5 GiB in one PUT; copy this object with rclone',
      )
    }
    const bytes = open()
    const md5 = createHash('md5')
    let checksum = 0
    for await (const chunk of Buffer.isBuffer(bytes) ? [bytes] : bytes) {
      md5.update(chunk)
      checksum = crc32(chunk, checksum)
    }
    const digest = md5.digest()
    const headers = {
      ...put.headers,
      ...(contentType !== undefined && { 'content-type': contentType }),
      ...(onlyNew && { 'if-none-match': '*' }),
      'content-md5': digest.toString('base64'),
      [checksumHeader]: Buffer.from(formatChecksum(checksum), 'hex').toString('base64'),
    }
    try {
      const stored = await this.#photos.put(name, { headers, body: { sizeBytes, open }, signal })
      if (stored.md5 === digest.toString('hex')) return { checksum }
      return { checksum: stored.checksum ?? (await this.#readChecksum(name)) }
    } catch (error) {
      if (!(error instanceof TransferError && permanent.has(error.code))) throw error
      throw new CliError(`${error.message} (${error.code})`, { cause: error })
    }
  }

  read(name: string): AsyncIterable<Buffer> {
    return readFrom(this.#photos, name)
  }

  close(): Promise<void> {
    return this.#photos.close()
  }

  async #readChecksum(name: string): Promise<number> {
    return Number.parseInt(await checksumOfBytes(this.read(name)), 16)
  }
}
