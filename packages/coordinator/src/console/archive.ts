// Streams a selection as a ZIP file. Only a navigation lets the browser save it without holding it in memory, and a navigation has no
// headers. So the page submits a form to a presigned address, whose signed query has the hash of the selection.
import { parseArguments } from '@backpack/command-line'
import type { Selection } from '@backpack/console'
import { percentEncode, uncached } from '@backpack/protocol'
import { Readable } from 'node:stream'
import { ApiError } from '../api/common/api-error.js'
import type { ApiResponse } from '../api/common/messages.js'
import { type Core, type CoreBucket, s3ModifiedAtMs } from '../core/index.js'
import { ArchiveNames } from './archive-names.js'
import { allowedBucket, type ConsoleCall, logObject } from './call.js'
import { matcherOf, prefixOf, selectionSchema } from './selection.js'
import { type ZipEntry, zipStream } from './zip-stream.js'

/** A ZIP file ends with a directory of its entries, which stays in memory until then. */
const objectsMax = 250_000
const archivesAtOnceMax = 4

const openArchives = new WeakMap<Core, Set<object>>()

export async function sendArchive(call: ConsoleCall): Promise<ApiResponse> {
  const bucket = call.core.bucket(allowedBucket(call, 'list').name)
  const selection = parseArguments(selectionSchema, call.body)
  const open = openArchives.get(call.core) ?? new Set()
  if (open.size >= archivesAtOnceMax)
    throw new ApiError('SlowDown', `${archivesAtOnceMax} downloads are running already: try again later`)
  openArchives.set(call.core, open.add(call))
  try {
    const body = zipOf(call, bucket, { folder: selection.folder, keys: await listKeys(bucket, selection) })
    body.once('close', () => open.delete(call))
    const folderName = prefixOf(selection).split('/').slice(0, -1).at(-1) || bucket.name
    const fileName = new ArchiveNames().pathOf(`${folderName}.zip`, false)
    const headers = {
      'Content-Type': 'application/zip',
      'Content-Disposition': `attachment; filename*=UTF-8''${percentEncode(fileName)}`,
      'Cache-Control': uncached,
    }
    return { status: 200, headers, body, subject: { bucket: bucket.name } }
  } catch (error) {
    open.delete(call)
    throw error
  }
}

/** It lists everything first, so that a refusal comes before the response has begun. */
async function listKeys(bucket: CoreBucket, selection: Selection): Promise<Set<string>> {
  const { folder, keys, prefixes } = selection
  const isSelected = matcherOf(selection)
  const found = new Set(keys.map((key) => folder + key))
  for (const key of found) bucket.storedName(key)
  let listed = found.size
  for (const prefix of prefixes) {
    let after: string | undefined
    do {
      const { photos, next } = await bucket.list({ prefix: folder + prefix, after })
      for (const { name } of photos) if (isSelected(name)) found.add(name)
      if ((listed += photos.length) > objectsMax)
        throw new ApiError(
          'InvalidRequest',
          `A ZIP file takes at most ${objectsMax} objects: select fewer, or use the command \`export\``,
        )
      after = next
    } while (after !== undefined)
  }
  return found
}

/** If an object cannot be read, the stream fails, and the browser reports a failed download. One that was deleted meanwhile is left out. */
function zipOf(
  call: ConsoleCall,
  bucket: CoreBucket,
  { folder, keys }: { folder: string; keys: ReadonlySet<string> },
): Readable {
  const names = new ArchiveNames()
  let current: Readable | undefined
  async function* entries(): AsyncGenerator<ZipEntry> {
    for (const key of keys) {
      // A revoked key ends the download.
      allowedBucket(call, 'list')
      const open = await bucket.open(key)
      if (open === undefined) continue
      current = open.body.on('error', () => undefined)
      if (zip.destroyed) return void current.destroy()
      logObject(call, { operation: 'GetObject', name: key, status: 200 })
      const { sizeBytes } = open.photo
      const path = names.pathOf(key.slice(folder.length), sizeBytes === 0)
      yield { path, modifiedAtMs: s3ModifiedAtMs(open.photo), sizeBytes, body: current }
    }
  }
  const chunks = zipStream(entries(), call.query.get('zone'))
  // Readable.from() would not close until the generator had returned, which may be waiting for a store.
  const zip: Readable = new Readable({
    read() {
      chunks.next().then(
        (next) => zip.push(next.done === true ? null : next.value),
        (error: unknown) => zip.destroy(error as Error),
      )
    },
  })
  return zip.once('close', () => current?.destroy())
}
