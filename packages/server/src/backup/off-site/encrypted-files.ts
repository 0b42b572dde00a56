// The files of a backup as encrypted objects in a folder of an S3 bucket.
import { codeOf, detailOf } from '@backpack/protocol'
import { hasCode, type S3Photos, TransferError } from '@backpack/transfer'
import { createHash } from 'node:crypto'
import {
  type BackupKey,
  ByteReader,
  chunkBytes,
  chunkCountOf,
  DecryptionError,
  encryptedSizeOf,
  headerBytes,
  offsetOfChunk,
  plainSizeOf,
} from './encryption.js'
import type { BackupFiles } from '../volumes/backup-files.js'

/** How services refuse an upload for lack of space, apart from status 507. */
const quotaCodes = /Quota|StorageFull|^InsufficientStorage$|^cap_exceeded$/i

export interface OffSitePlace {
  readonly objects: S3Photos
  /** Empty, or ends with a slash. */
  readonly folder: string
  /** The URL of the folder, with a slash. */
  readonly name: string
  readonly signal: AbortSignal
}

type Slice = Parameters<BackupFiles['read']>[1]
type Content = Parameters<BackupFiles['write']>[1]

export function encryptedFiles(place: OffSitePlace, key: BackupKey): BackupFiles {
  const { objects, folder, name, signal } = place
  return {
    nameOf: (path) => name + path,
    nameOfHash: (sha256) => key.nameOfHash(sha256),
    async list(below) {
      const sizes = new Map<string, number>()
      for await (const entry of objects.list(`${folder}${below}/`, signal))
        if ('sizeBytes' in entry) sizes.set(entry.name.slice(folder.length), plainSizeOf(entry.sizeBytes))
      return sizes
    },
    read: (path, slice) => readFile(place, key, { path, slice }),
    write: (path, content) => writeFile(place, key, { path, content }),
    remove: (path) => objects.delete(folder + path),
    // A service acknowledges only what is durable.
    sync: () => Promise.resolve(),
    isUnreadable: (error) =>
      error instanceof DecryptionError || hasCode(error, 'ENOENT') || detailOf(error, 'status') === 416,
  }
}

async function* readFile(
  place: OffSitePlace,
  key: BackupKey,
  { path, slice }: { path: string; slice: Slice },
): AsyncGenerator<Buffer> {
  if (slice?.lengthBytes === 0) return
  const startBytes = slice?.offsetBytes ?? 0
  const first = Math.floor(startBytes / chunkBytes)
  const endOf = ({ offsetBytes, lengthBytes, fileBytes }: NonNullable<Slice>) =>
    Math.min(offsetOfChunk(chunkCountOf(offsetBytes + lengthBytes)), encryptedSizeOf(fileBytes))
  const range = slice && { start: first === 0 ? 0 : offsetOfChunk(first), end: endOf(slice) - 1 }
  const separateHeader = first === 0 ? undefined : await readHeader(place, path)
  const { bytes, sizeBytes } = await openObject(place, path, range)
  try {
    const fileBytes = slice?.fileBytes ?? plainSizeOf(sizeBytes)
    const endBytes = startBytes + (slice?.lengthBytes ?? fileBytes)
    const header = separateHeader ?? (await bytes.take(headerBytes))
    const count = chunkCountOf(endBytes) - first
    let atBytes = first * chunkBytes
    for await (const plain of key.decrypt(path, { header, first, count, fileBytes, bytes })) {
      yield plain.subarray(Math.max(0, startBytes - atBytes), endBytes - atBytes)
      atBytes += plain.length
    }
    // A response that was read to its end leaves its connection open for the next request.
    await bytes.take(1)
  } finally {
    await bytes.close()
  }
}

async function readHeader(place: OffSitePlace, path: string): Promise<Buffer> {
  const { bytes } = await openObject(place, path, { start: 0, end: headerBytes - 1 })
  try {
    return (await bytes.take(headerBytes + 1)).subarray(0, headerBytes)
  } finally {
    await bytes.close()
  }
}

async function openObject(
  { objects, folder, name }: OffSitePlace,
  path: string,
  range?: { start: number; end: number },
): Promise<{ bytes: ByteReader; sizeBytes: number }> {
  const found = await objects.get(folder + path, { range })
  if (found === undefined) throw Object.assign(new Error(`${name}${path} is missing`), { code: 'ENOENT' })
  return { bytes: new ByteReader(found.body), sizeBytes: found.properties.sizeBytes }
}

/** If the response does not confirm the MD5, the object is read back. */
async function writeFile(
  place: OffSitePlace,
  key: BackupKey,
  { path, content }: { path: string; content: Content },
): Promise<void> {
  const { objects, folder, signal } = place
  let md5 = ''
  let sourceError: { readonly error: unknown } | undefined
  async function* open() {
    const digest = createHash('md5')
    try {
      for await (const chunk of key.encrypt(path, content.sizeBytes, content.open())) {
        digest.update(chunk)
        yield chunk
      }
    } catch (error) {
      sourceError = { error }
      throw error
    }
    md5 = digest.digest('hex')
  }
  const body = { sizeBytes: encryptedSizeOf(content.sizeBytes), open }
  const headers = { 'content-type': 'application/octet-stream' }
  const stored = await objects.put(folder + path, { headers, body, signal }).catch((error: unknown) => {
    const isFull = detailOf(error, 'status') === 507 || quotaCodes.test(codeOf(error) ?? '')
    if (!isFull) throw sourceError?.error ?? error
    throw Object.assign(new Error(`${place.name} is full`, { cause: error }), { code: 'EDQUOT' })
  })
  if (stored.md5 === md5) return
  try {
    for await (const _chunk of readFile(place, key, { path, slice: undefined }));
  } catch (error) {
    if (!(error instanceof DecryptionError)) throw error
    await objects.delete(folder + path)
    throw new TransferError('WRITE_FAILED', `${path} differs from what was uploaded`)
  }
}
