// `GET /bucket?scan`: the objects of a bucket as a tar archive, in the order of the disks. docs/design/formats/scan.md has the format.
import {
  type ArchiveFields,
  archivePathOf,
  encodeEntryHead,
  meaningOf,
  paddingOf,
  type ScannedMetadata,
  scanArchiveType,
  tarBlockBytes,
} from '@backpack/protocol'
import { logFailure, noteGarbage, usableMemoryBytes } from '@backpack/system'
import { Readable } from 'node:stream'
import { type Core, type Photo, s3EtagOf, s3ModifiedAtMs, type ScanItem } from '../../../core/index.js'
import { ApiError, asApiError } from '../../common/api-error.js'
import type { ApiResponse } from '../../common/messages.js'
import { allowedBucket, bucketOf, type Call } from '../call.js'

/** A larger object is read twice: to verify it, and to send it. */
const heldBytesMax = 16 * 1024 * 1024
/** So is one that does not fit into this part of the memory, which all scans of the process share. */
const heldMemoryShare = 1 / 16
/** Smaller pieces cost less to copy together than to send separately. */
const joinedBytesMax = 256 * 1024
const knownFoldersMax = 1_000
/** Proxies and clients give up on a silent response. */
const quietMsMax = 2_000
const zeros = Buffer.alloc(2 * tarBlockBytes)
const knownParameter = /^(?:scan|prefix|cursor|shard|x-amz-.*|x-id|AWSAccessKeyId|Expires|Signature)$/i

const runningScans = new WeakMap<Core, Set<AbortController>>()
let spareBytes: number | undefined

type ObjectItem = Extract<ScanItem, { kind: 'object' }>

export async function scanBucket(call: Call): Promise<ApiResponse> {
  const { core, target } = call
  const { query } = target
  const bucket = bucketOf(call)
  // A misspelt filter must not return the whole bucket.
  const unknown = [...query.keys()].find((name) => !knownParameter.test(name))
  if (unknown !== undefined)
    throw new ApiError(
      'InvalidArgument',
      `A scan has the parameters prefix, cursor and shard, but not ${unknown}`,
    )
  if (query.get('scan') === 'shards') {
    const body = Buffer.from(JSON.stringify({ shards: bucket.shardIds() }))
    return { status: 200, headers: { 'Content-Type': 'application/json' }, body }
  }
  if (query.get('scan') !== '')
    throw new ApiError('InvalidArgument', 'The value of scan must be empty, or shards')
  const running = runningScans.get(core) ?? new Set()
  if (running.size >= core.limits.scansMax)
    throw new ApiError('SlowDown', `${running.size} scans are running already: try again later`)
  const ended = new AbortController()
  runningScans.set(core, running.add(ended))
  const items = bucket.scan({
    prefix: query.get('prefix'),
    cursor: query.get('cursor') || undefined,
    shardId: query.get('shard'),
    signal: ended.signal,
  })
  const end = () => {
    running.delete(ended)
    ended.abort()
    items.return().catch(() => undefined)
  }
  try {
    const entries = new ArchiveWriter(call, ended.signal).entries(await items.next(), items)
    ended.signal.throwIfAborted()
    const body = Readable.from(unfinished(entries), { objectMode: false }).once('close', end)
    ended.signal.addEventListener('abort', () => body.destroy(ended.signal.reason as Error))
    // Without this header, nginx would spool the archive to its disk.
    const headers = { 'Content-Type': scanArchiveType, 'X-Accel-Buffering': 'no' }
    return { status: 200, headers, body }
  } catch (error) {
    end()
    throw error
  }
}

/** A scan can last for days, and its client resumes it. So a stop does not wait for it. */
export function endScans(core: Core): void {
  for (const scan of runningScans.get(core) ?? [])
    scan.abort(new ApiError('ServiceUnavailable', 'The server is stopping: resume the scan from its cursor'))
}

/**
 * Holds back the last byte of each piece until the next one. Tar readers accept an archive that ends between two entries. So a stream
 * that is cut, for example by a kill, must end inside an entry. The last piece is the end of the archive, which has spare bytes.
 */
async function* unfinished(
  pieces: AsyncIterable<readonly Buffer[]>,
): AsyncGenerator<Buffer, void, undefined> {
  let held: Buffer = zeros.subarray(0, 0)
  for await (const piece of pieces) {
    const all = [held, ...piece].filter(({ length }) => length > 0)
    const sizeBytes = all.reduce((sum, { length }) => sum + length, 0)
    const isSmall = sizeBytes <= joinedBytesMax
    noteGarbage(sizeBytes)
    const last = isSmall ? Buffer.concat(all) : (all.pop() as Buffer)
    if (!isSmall) yield* all
    held = last.subarray(-1)
    if (last.length > 1) yield last.subarray(0, -1)
  }
}

class ArchiveWriter {
  readonly #call: Call
  readonly #signal: AbortSignal
  /** After the last entry that is complete. */
  #cursor: string | undefined
  #sentAtMs = Number.NEGATIVE_INFINITY
  #isInsideEntry = false
  /** Whether each of the latest folders is also the key of an object. */
  readonly #folders = new Map<string, boolean>()

  constructor(call: Call, signal: AbortSignal) {
    this.#call = call
    this.#signal = signal
  }

  async *entries(
    first: IteratorResult<ScanItem, void>,
    items: AsyncIterator<ScanItem, void>,
  ): AsyncGenerator<readonly Buffer[], void, undefined> {
    const { core, target } = this.#call
    try {
      for (let next = first; next.done !== true; next = await items.next()) {
        // The key may have been revoked, or have expired.
        allowedBucket(this.#call)
        const item = next.value
        if (item.kind === 'object') yield* this.#object(item)
        this.#cursor = item.cursor
        if (item.kind === 'lost') yield [this.#head({ type: 'lost', key: item.name, message: item.reason })]
        else if (item.kind === 'restart') yield [this.#head({ type: 'restart', shard: item.shardId })]
        else if (this.#isQuiet) yield [this.#head({ type: 'progress' })]
      }
      yield [this.#head({ type: 'end' }), zeros, zeros.subarray(0, 1)]
    } catch (error) {
      if (this.#isInsideEntry || this.#signal.aborted) throw error
      if (meaningOf(error).status >= 500)
        logFailure(core.log, error, { bucket: target.bucket }, 'a scan has failed')
      const { apiCode: code, message } = asApiError(error)
      // The data of this entry never comes, so that every tar reader fails.
      yield [this.#head({ type: 'error', code, message }, { sizeBytes: tarBlockBytes }), zeros.subarray(0, 1)]
    }
  }

  get #isQuiet(): boolean {
    return performance.now() - this.#sentAtMs >= quietMsMax
  }

  async *#object(item: ObjectItem): AsyncGenerator<readonly Buffer[], void, undefined> {
    const { sizeBytes } = item.photo
    spareBytes ??= Math.floor(usableMemoryBytes() * heldMemoryShare)
    const fits = sizeBytes <= Math.min(heldBytesMax, spareBytes)
    if (fits) spareBytes -= sizeBytes
    try {
      yield* this.#verified(item, fits || item.data !== undefined)
    } finally {
      if (fits) spareBytes += sizeBytes
    }
  }

  /** No file system has both a file `album` and a file `album/a.jpg`. Only objects that the scan selects count. */
  async #isBelowObject(key: string): Promise<boolean> {
    if (archivePathOf(key) !== key) return false
    const prefix = this.#call.target.query.get('prefix') ?? ''
    for (let end = key.indexOf('/', prefix.length); end !== -1; end = key.indexOf('/', end + 1)) {
      const folder = key.slice(0, end)
      let isObject = this.#folders.get(folder)
      // An object that is damaged must not end the scan here, and an escaped path is always safe.
      isObject ??= await bucketOf(this.#call)
        .head(folder)
        .then(
          (photo) => photo !== undefined,
          () => true,
        )
      if (this.#folders.size >= knownFoldersMax) this.#folders.clear()
      this.#folders.set(folder, isObject)
      if (isObject) return true
    }
    return false
  }

  /** A header cannot be withdrawn, so the object is verified first. */
  async *#verified(item: ObjectItem, isHeld: boolean): AsyncGenerator<readonly Buffer[], void, undefined> {
    const { photo, data } = item
    const { sizeBytes } = photo
    const isEscaped = await this.#isBelowObject(photo.name)
    const held = data === undefined ? [] : [data]
    try {
      for await (const chunk of data === undefined ? (item.open() as AsyncIterable<Buffer>) : []) {
        if (isHeld) held.push(chunk)
        else noteGarbage(chunk.length)
        if (this.#isQuiet) yield [this.#head({ type: 'progress' })]
      }
    } catch (error) {
      const lost = await item.explainFailure(error)
      this.#cursor = item.cursor
      if (lost !== undefined) yield [this.#head({ type: 'lost', key: lost.name, message: lost.reason })]
      return
    }
    const metadata = metadataOf(photo)
    const head = this.#head(
      {
        type: 'object',
        cursor: item.cursor,
        key: photo.name,
        shard: photo.shardId,
        metadata: JSON.stringify(metadata),
      },
      { sizeBytes, modifiedAtMs: metadata.modifiedAtMs, isEscaped },
    )
    const padding = zeros.subarray(0, paddingOf(sizeBytes))
    if (isHeld) return yield [head, ...held, padding]
    this.#isInsideEntry = true
    yield [head]
    for await (const chunk of item.open() as AsyncIterable<Buffer>) yield [chunk]
    yield [padding]
    this.#isInsideEntry = false
  }

  #head(fields: ArchiveFields, file: Parameters<typeof encodeEntryHead>[1] = {}): Buffer {
    this.#sentAtMs = performance.now()
    return encodeEntryHead({ cursor: this.#cursor, ...fields }, { modifiedAtMs: Date.now(), ...file })
  }
}

function metadataOf(photo: Photo): ScannedMetadata {
  const { checksum, contentType, expiresAtMs, headers = {} } = photo
  const tags = photo.attributes?.tags ?? {}
  return {
    etag: s3EtagOf(photo),
    checksum,
    contentType,
    modifiedAtMs: s3ModifiedAtMs(photo),
    expiresAtMs,
    headers,
    tags,
  }
}
