// Reads the scan of a bucket, and resumes it after failures. docs/design/formats/scan.md has the archive.
import {
  ClusterError,
  codeOf,
  crc32,
  detailOf,
  formatChecksum,
  paddingOf,
  parseHeader,
  parseRecords,
  type ScannedMetadata,
  scanArchiveType,
  tarBlockBytes,
} from '@backpack/protocol'
import { Backoff, parseJson, parseOptions, Sequence } from '@backpack/system'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import * as z from 'zod'
import {
  accessSchema,
  type BucketAccess,
  requestBucket,
  type ParsedAccess,
  refusal,
  type ResponseReader,
} from './s3-connection.js'

/** A larger object stays in the archive until it is read. */
const heldBytesMax = 16 * 1024 * 1024
const recordsBytesMax = 1024 * 1024
const passingCodes: ReadonlySet<unknown> = new Set(['ServiceUnavailable', 'SlowDown', 'InternalError'])

export interface ScanBucketOptions extends BucketAccess {
  /** Only keys that begin with this. */
  readonly prefix?: string | undefined
  /** Only this shard, one of those that bucketShards() returns. Default: all, one after the other. */
  readonly shard?: string | undefined
  /** Continue after the entry that had this cursor. The bucket, the prefix and the shard must be the same. */
  readonly cursor?: string | undefined
  /** How long a scan that has begun may keep failing before it throws. Default: 5 minutes. */
  readonly retryForMs?: number | undefined
}

export interface ScannedObject extends ScannedMetadata {
  readonly type: 'object'
  readonly key: string
  readonly sizeBytes: number
  readonly shard: string
  readonly cursor: string
  /** The verified bytes. An object above 16 MiB may be downloaded again, which fails if it has changed meanwhile. */
  bytes(): Promise<Buffer>
  /** Like bytes(), for objects that should not be held in memory. A stream that ends without an error was verified. */
  stream(): Readable
}

/** No reachable copy can supply this object. */
export interface LostObject {
  readonly type: 'lost'
  readonly key: string
  readonly message: string
  readonly cursor: string
}

/** The scan has to continue on another copy, so the objects of this shard arrive again. */
export interface ShardRestart {
  readonly type: 'restart'
  readonly shard: string
  readonly cursor: string
}

export type BucketScanEntry = ScannedObject | LostObject | ShardRestart

const text = z.string().refine((value) => value.isWellFormed(), 'must be well-formed Unicode')
const optionsSchema = accessSchema.extend({
  prefix: text.optional(),
  shard: text.optional(),
  cursor: text.optional(),
  retryForMs: z.number().min(0).or(z.literal(Number.POSITIVE_INFINITY)).default(300_000),
})
const texts = z.record(z.string(), z.string())
const metadataSchema = z.object({
  etag: z.string(),
  checksum: z.string(),
  contentType: z.string(),
  modifiedAtMs: z.number(),
  expiresAtMs: z.number().optional(),
  headers: texts,
  tags: texts,
})

type Options = z.output<typeof optionsSchema>

/** The ids of the shards of a bucket, for processes that scan one each. Throws like scanBucket(), but does not retry. */
export async function bucketShards(options: BucketAccess): Promise<string[]> {
  const access = parseOptions(accessSchema, options, ClusterError)
  const reader = await requestBucket(access, { query: { scan: 'shards' } })
  const json = parseJson(await reader.text(recordsBytesMax))
  const parsed = z.object({ shards: z.array(z.string()) }).safeParse(json)
  if (!parsed.success) throw noScan(access)
  return parsed.data.shards
}

/**
 * Yields the objects of a bucket in the order in which they lie on the disks. Every object that stays unchanged throughout arrives at
 * least once, or is named as lost. The iteration ends only when the scan is complete. Throws INVALID_OPTIONS, GATEWAY_AWAY,
 * REQUEST_REFUSED with the code of S3 in `details.code`, and the reason of `signal`.
 */
export async function* scanBucket(
  given: ScanBucketOptions,
): AsyncGenerator<BucketScanEntry, void, undefined> {
  const options = parseOptions(optionsSchema, given, ClusterError)
  const { prefix, shard, signal } = options
  let { cursor } = options
  let backoff = backoffOf(options)
  let hasConnected = false
  while (true) {
    let reader: ResponseReader | undefined
    try {
      reader = await requestBucket(options, { query: { cursor, prefix, scan: '', shard } })
      if (reader.response.headers['content-type'] !== scanArchiveType) throw noScan(options)
      hasConnected = true
      for await (const entry of entriesIn(reader, options)) {
        signal?.throwIfAborted()
        if (entry.cursor !== cursor) backoff = backoffOf(options)
        cursor = entry.cursor
        if (entry.type !== 'progress') yield entry
      }
      return
    } catch (error) {
      // A wrong address is reported at once.
      const isWorthRetrying = isPassing(error) && (hasConnected || codeOf(error) === 'REQUEST_REFUSED')
      reader?.close()
      if (!isWorthRetrying || !(await backoff.pause())) throw error
    } finally {
      reader?.close()
    }
  }
}

function backoffOf({ retryForMs, signal }: Options): Backoff {
  return new Backoff({ withinMs: retryForMs, signal })
}

function isPassing(error: unknown): boolean {
  const status = Number(detailOf(error, 'status'))
  return codeOf(error) === 'GATEWAY_AWAY' || status === 429 || (status >= 500 && status !== 501)
}

async function* entriesIn(
  reader: ResponseReader,
  options: Options,
): AsyncGenerator<BucketScanEntry | { type: 'progress'; cursor: string }, void, undefined> {
  while (true) {
    const { records, sizeBytes } = await readHead(reader)
    const field = (name: string) => records.get(name) ?? fail(`An entry lacks its ${name}`)
    const type = field('type')
    if (type === 'end') return
    if (type === 'error') {
      const code = field('code')
      throw refusal({ status: passingCodes.has(code) ? 503 : 400, code, message: field('message') })
    }
    const cursor = field('cursor')
    const body = new ArchivedBody(reader, sizeBytes)
    if (type === 'lost') yield { type, key: field('key'), message: field('message'), cursor }
    else if (type === 'restart') yield { type, shard: field('shard'), cursor }
    else if (type !== 'object') yield { type: 'progress', cursor }
    else {
      const metadata = metadataSchema.safeParse(parseJson(field('metadata'))).data
      const object = { ...(metadata ?? fail('Some metadata is malformed')), key: field('key'), sizeBytes }
      const data = sizeBytes <= heldBytesMax ? await body.all() : undefined
      if (data !== undefined && formatChecksum(crc32(data)) !== object.checksum) fail('An object is damaged')
      const stream = () =>
        Readable.from(data ? [data] : readLarge(object, body, options), { objectMode: false })
      const bytes = async () => data ?? buffer(stream())
      yield { ...object, type, shard: field('shard'), cursor, bytes, stream }
    }
    await body.skipRest()
  }
}

async function readHead(
  reader: ResponseReader,
): Promise<{ records: Map<string, string>; sizeBytes: number }> {
  const extended = parseHeader(await reader.exactly(tarBlockBytes))
  if (extended?.isExtended !== true || extended.sizeBytes > recordsBytesMax) fail('A header is damaged')
  const bytes = await reader.exactly(extended.sizeBytes + paddingOf(extended.sizeBytes) + tarBlockBytes)
  const records = parseRecords(bytes.subarray(0, extended.sizeBytes))
  const header = parseHeader(bytes.subarray(-tarBlockBytes))
  const sizeBytes = Number(records?.get('size') ?? header?.sizeBytes)
  if (records === undefined || !Number.isSafeInteger(sizeBytes) || sizeBytes < 0) fail('A header is damaged')
  return { records, sizeBytes }
}

/** The data of one entry. The scan and a stream of the object may read it at the same time. */
class ArchivedBody {
  readonly #reader: ResponseReader
  readonly #sizeBytes: number
  readonly #reads = new Sequence()
  #readBytes = 0

  constructor(reader: ResponseReader, sizeBytes: number) {
    this.#reader = reader
    this.#sizeBytes = sizeBytes
  }

  async all(): Promise<Buffer> {
    this.#readBytes = this.#sizeBytes
    return this.#reader.exactly(this.#sizeBytes)
  }

  /** Undefined if the archive is past this offset, or has failed. */
  at(offsetBytes: number): Promise<Buffer | undefined> {
    return this.#reads.run(async () =>
      offsetBytes === this.#readBytes ? this.#next().catch(() => undefined) : undefined,
    )
  }

  skipRest(): Promise<void> {
    return this.#reads.run(async () => {
      while (this.#readBytes < this.#sizeBytes) await this.#next()
      await this.#reader.exactly(paddingOf(this.#sizeBytes))
    })
  }

  async #next(): Promise<Buffer> {
    const bytes = await this.#reader.some(this.#sizeBytes - this.#readBytes)
    this.#readBytes += bytes.length
    return bytes
  }
}

/** What the archive no longer has comes from a GetObject. The last chunk waits until the checksum has been compared. */
async function* readLarge(
  { key, etag, checksum, sizeBytes }: Pick<ScannedObject, 'key' | 'etag' | 'checksum' | 'sizeBytes'>,
  body: ArchivedBody,
  options: Options,
): AsyncGenerator<Buffer, void, undefined> {
  let download: ResponseReader | undefined
  let backoff: Backoff | undefined
  const chunkAt = async (start: number): Promise<Buffer> => {
    while (true) {
      try {
        const archived = download === undefined ? await body.at(start) : undefined
        if (archived !== undefined) return archived
        download ??= await requestBucket(options, {
          key,
          headers: { 'if-match': etag, range: `bytes=${start}-` },
        })
        return await download.some(sizeBytes - start)
      } catch (error) {
        download?.close()
        download = undefined
        if (!isPassing(error) || !(await (backoff ??= backoffOf(options)).pause())) throw error
      }
    }
  }
  try {
    for (let start = 0, sum = 0; start < sizeBytes; backoff = undefined) {
      const chunk = await chunkAt(start)
      start += chunk.length
      sum = crc32(chunk, sum)
      if (start === sizeBytes && formatChecksum(sum) !== checksum) fail('An object is damaged')
      yield chunk
    }
  } finally {
    download?.close()
  }
}

/** A repetition can succeed, because the server has verified what it sent. */
function fail(fault: string): never {
  throw new ClusterError(
    'GATEWAY_AWAY',
    `${fault} in the archive of the scan. Check the network and the proxy`,
  )
}

function noScan({ endpoint }: ParsedAccess): ClusterError {
  const message = `${endpoint.origin} has not responded with a scan. It must be the S3 port of Backpack`
  return new ClusterError('REQUEST_REFUSED', message, { status: 200 })
}
