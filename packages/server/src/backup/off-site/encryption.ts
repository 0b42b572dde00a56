// The encryption of the files of an off-site backup: the STREAM construction with AES-256-GCM, and a key for each file from HKDF.
// docs/design/formats/backup-encryption.md is the specification.
import { createCipheriv, createDecipheriv, createHash, createHmac, hkdfSync, randomBytes } from 'node:crypto'
import type { FileContent } from '../volumes/backup-files.js'

const magic = Buffer.from('BPE1')
const keyIdBytes = 8
const saltBytes = 32
const tagBytes = 16
export const headerBytes = magic.length + keyIdBytes + saltBytes
export const chunkBytes = 64 * 1024
const sealedChunkBytes = chunkBytes + tagBytes

type Bytes = AsyncIterable<Buffer> | Iterable<Buffer>

export class DecryptionError extends Error {
  /** Whether the file names another key. */
  readonly isOtherKey: boolean

  constructor(path: string, isOtherKey = false) {
    super(`${path} cannot be decrypted`)
    this.isOtherKey = isOtherKey
  }
}

export interface SealedChunks {
  readonly header: Buffer
  /** The number of the first chunk in `bytes`, and how many there are. */
  readonly first: number
  readonly count: number
  /** The size of the whole plain text. */
  readonly fileBytes: number
  readonly bytes: ByteReader
}

export class BackupKey {
  readonly #key: Buffer
  readonly #id: Buffer
  readonly #nameKey: Buffer
  readonly #checkKey: Buffer

  /** Takes 32 random bytes. */
  constructor(key: Buffer) {
    this.#key = key
    this.#id = this.#derive('backpack backup key id').subarray(0, keyIdBytes)
    this.#nameKey = this.#derive('backpack backup names')
    this.#checkKey = this.#derive('backpack backup checks')
  }

  /** With plain hashes as names, the service could confirm a guess of a segment's content. */
  nameOfHash(sha256: string): string {
    return createHmac('sha256', this.#nameKey).update(sha256).digest('hex')
  }

  /** Proves that the holder of the key has uploaded an object with this MD5 to this path. */
  checkOf(path: string, md5: string): string {
    return createHmac('sha256', this.#checkKey).update(`${md5} ${path}`).digest('hex')
  }

  /**
   * An upload states its MD5 before its first byte, so the content is encrypted once for that, and again for each attempt. All use the same
   * salt. Other bytes under the same nonce would break the encryption, so open() yields a chunk only if it has the tag of the first pass.
   */
  async prepareUpload(
    path: string,
    content: FileContent,
  ): Promise<{ md5: string; sizeBytes: number; open: () => AsyncGenerator<Buffer> }> {
    const salt = randomBytes(saltBytes)
    const encrypt = () => this.#encrypt(path, salt, content)
    const tagOf = (chunk: Buffer) => chunk.subarray(-tagBytes).toString('latin1')
    const digest = createHash('md5')
    const tags: string[] = []
    for await (const chunk of encrypt()) {
      digest.update(chunk)
      tags.push(tagOf(chunk))
    }
    async function* open(): AsyncGenerator<Buffer> {
      let isSame = true
      let at = 0
      // After a difference the rest is still read, because the content may then throw an error that its caller handles.
      for await (const chunk of encrypt()) {
        isSame &&= tagOf(chunk) === tags[at++]
        if (isSame) yield chunk
      }
      if (!isSame) throw new Error(`The content of ${path} has changed during its upload`)
    }
    return { md5: digest.digest('hex'), sizeBytes: encryptedSizeOf(content.sizeBytes), open }
  }

  async *#encrypt(path: string, salt: Buffer, { sizeBytes, open }: FileContent): AsyncGenerator<Buffer> {
    const key = this.#fileKey(path, salt)
    const reader = new ByteReader(open())
    try {
      yield Buffer.concat([magic, this.#id, salt])
      for (let number = 0; number < chunkCountOf(sizeBytes); number++) {
        const cipher = createCipheriv('aes-256-gcm', key, nonceOf(number, sizeBytes))
        const sealed = cipher.update(await reader.take(plainBytesOf(number, sizeBytes)))
        yield Buffer.concat([sealed, cipher.final(), cipher.getAuthTag()])
      }
    } finally {
      await reader.close()
    }
  }

  /**
   * Yields only authenticated bytes. A chunk that fails is replaced by zeros, so that a restore can still save the photos after it, and
   * DecryptionError is then thrown at the end.
   */
  async *decrypt(
    path: string,
    { header, first, count, fileBytes, bytes }: SealedChunks,
  ): AsyncGenerator<Buffer> {
    if (header.length < headerBytes || !isEncrypted(header)) throw new DecryptionError(path)
    if (!header.subarray(magic.length, -saltBytes).equals(this.#id)) throw new DecryptionError(path, true)
    const key = this.#fileKey(path, header.subarray(-saltBytes))
    let isIntact = true
    for (let number = first; number < first + count; number++) {
      const plainBytes = plainBytesOf(number, fileBytes)
      const sealed = await bytes.take(plainBytes + tagBytes)
      if (sealed.length < plainBytes + tagBytes) throw new DecryptionError(path)
      const plain = openChunk(key, nonceOf(number, fileBytes), sealed)
      isIntact &&= plain !== undefined
      yield plain ?? Buffer.alloc(plainBytes)
    }
    if (!isIntact) throw new DecryptionError(path)
  }

  /** The path is part of it, so a file that was moved to another name does not decrypt. */
  #fileKey(path: string, salt: Buffer): Buffer {
    return this.#derive(`backpack backup file ${path}`, salt)
  }

  #derive(info: string, salt: Buffer = Buffer.alloc(0)): Buffer {
    return Buffer.from(hkdfSync('sha256', this.#key, salt, info, 32))
  }
}

export function isEncrypted(header: Buffer): boolean {
  return header.subarray(0, magic.length).equals(magic)
}

/** An empty file has one empty chunk. */
export function chunkCountOf(plainBytes: number): number {
  return Math.max(1, Math.ceil(plainBytes / chunkBytes))
}

export function encryptedSizeOf(plainBytes: number): number {
  return headerBytes + plainBytes + chunkCountOf(plainBytes) * tagBytes
}

export function plainSizeOf(encryptedBytes: number): number {
  const sealedBytes = encryptedBytes - headerBytes
  return Math.max(0, sealedBytes - Math.ceil(sealedBytes / sealedChunkBytes) * tagBytes)
}

export function offsetOfChunk(number: number): number {
  return headerBytes + number * sealedChunkBytes
}

function plainBytesOf(number: number, fileBytes: number): number {
  return Math.min(chunkBytes, fileBytes - number * chunkBytes)
}

/** The last byte marks the last chunk, so a file cannot be cut at the end of another one. */
function nonceOf(number: number, fileBytes: number): Buffer {
  const nonce = Buffer.alloc(12)
  nonce.writeUInt32BE(number, 7)
  nonce[11] = Number(number === chunkCountOf(fileBytes) - 1)
  return nonce
}

function openChunk(key: Buffer, nonce: Buffer, sealed: Buffer): Buffer | undefined {
  const decipher = createDecipheriv('aes-256-gcm', key, nonce, { authTagLength: tagBytes })
  const plain = decipher.setAuthTag(sealed.subarray(-tagBytes)).update(sealed.subarray(0, -tagBytes))
  try {
    decipher.final()
    return plain
  } catch {
    return undefined
  }
}

/** Cuts a stream of bytes into pieces of any size. */
export class ByteReader {
  readonly #chunks: AsyncIterator<Buffer> | Iterator<Buffer>
  #rest: Buffer = Buffer.alloc(0)

  constructor(bytes: Bytes) {
    this.#chunks = Symbol.asyncIterator in bytes ? bytes[Symbol.asyncIterator]() : bytes[Symbol.iterator]()
  }

  /** Returns fewer bytes only at the end. */
  async take(lengthBytes: number): Promise<Buffer> {
    const pieces = [this.#rest]
    for (let heldBytes = this.#rest.length; heldBytes < lengthBytes;) {
      const next = await this.#chunks.next()
      if (next.done === true) break
      pieces.push(next.value)
      heldBytes += next.value.length
    }
    const held = pieces.length === 1 ? this.#rest : Buffer.concat(pieces)
    this.#rest = held.subarray(lengthBytes)
    return held.subarray(0, lengthBytes)
  }

  async close(): Promise<void> {
    await this.#chunks.return?.()
  }
}
