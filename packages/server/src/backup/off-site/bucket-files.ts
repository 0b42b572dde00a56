// The files of a backup as encrypted objects in a folder of an S3 bucket.
import { detailOf } from '@backpack/protocol'
import { hasCode, type S3Photos, TransferError } from '@backpack/transfer'
import type { BackupFiles, FileContent } from '../volumes/backup-files.js'
import { encryptedFiles, type StoredFiles } from './encrypted-files.js'
import { type BackupKey, DecryptionError } from './encryption.js'
import { DamagedObject, type ObjectReader } from './object-reader.js'

const checkHeader = 'x-amz-meta-backpack-check'

export interface OffSitePlace {
  readonly objects: S3Photos
  readonly reader: ObjectReader
  /** Empty, or ends with a slash. */
  readonly folder: string
  /** The URL of the folder, with a slash. */
  readonly name: string
  readonly signal: AbortSignal
}

export function storedObjects({ objects, reader, folder, name, signal }: OffSitePlace): StoredFiles {
  return {
    nameOf: (path) => name + path,
    async list(below) {
      const sizes = new Map<string, number>()
      for await (const entry of objects.list(`${folder}${below}/`, signal))
        if ('sizeBytes' in entry) sizes.set(entry.name.slice(folder.length), entry.sizeBytes)
      return sizes
    },
    async open(path, range) {
      const found = await reader.get(path, { range })
      if (found === undefined) throw Object.assign(new Error(`${name}${path} is missing`), { code: 'ENOENT' })
      return { body: found.body, sizeBytes: found.properties.sizeBytes }
    },
    isUnreadable: (error) =>
      error instanceof DamagedObject || hasCode(error, 'ENOENT') || detailOf(error, 'status') === 416,
  }
}

/** sync() does nothing, because a service acknowledges only what is durable. */
export function bucketFiles(place: OffSitePlace, key: BackupKey): BackupFiles {
  const { objects, reader, folder } = place
  const files = encryptedFiles(storedObjects(place), key)
  return {
    ...files,
    async write(path, content) {
      if (await upload(place, key, { path, content })) return
      try {
        for await (const _chunk of files.read(path));
      } catch (error) {
        if (!(error instanceof DecryptionError || error instanceof DamagedObject)) throw error
        await objects.delete(folder + path)
        throw new TransferError('WRITE_FAILED', `${path} differs from what was uploaded`)
      }
    },
    remove: (path) => objects.delete(folder + path),
    async checkWithoutReading(path) {
      const response = await reader.get(path, { method: 'HEAD' }).catch((error: unknown) => {
        if (!(error instanceof DamagedObject)) throw error
      })
      const found = response?.properties
      if (found === undefined) return 'damaged'
      const check = found.headers?.[checkHeader]
      if (check === undefined || found.md5 === undefined) return 'unknown'
      if (check === key.checkOf(path, found.md5)) return 'intact'
      // The ETags of some services only look like an MD5.
      return objects.hasMd5Etags && found.hasOpaqueEtag !== true ? 'damaged' : 'unknown'
    },
  }
}

/** Returns whether the response confirms the MD5. */
async function upload(
  { objects, folder, name, signal }: OffSitePlace,
  key: BackupKey,
  { path, content }: { path: string; content: FileContent },
): Promise<boolean> {
  const { md5, sizeBytes, open } = await key.prepareUpload(path, content)
  let sourceError: { readonly error: unknown } | undefined
  async function* openWatched() {
    try {
      yield* open()
    } catch (error) {
      sourceError = { error }
      throw error
    }
  }
  const headers = { 'content-type': 'application/octet-stream', [checkHeader]: key.checkOf(path, md5) }
  try {
    const body = { sizeBytes, open: openWatched }
    return (await objects.put(folder + path, { headers, body, md5, signal })).md5 === md5
  } catch (error) {
    if (detailOf(error, 'isFull') !== true) throw sourceError?.error ?? error
    throw Object.assign(new Error(`${name} is full`, { cause: error }), { code: 'EDQUOT' })
  }
}
