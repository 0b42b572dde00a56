// The requests for the history of a store. history-messages.ts describes their fields.
import { detailOf, versionPattern } from '@backpack/protocol'
import { parseJson } from '@backpack/system'
import * as z from 'zod'
import { batchedBytesMax, BatchedRequests, type FencedRecord, sameTurn } from '../batches/batched-requests.js'
import { requestBatched } from '../batches/send-batch.js'
import { WholeBody } from '../dispatch/handlers.js'
import type { StoreFences } from '../dispatch/store-fences.js'
import type { StoreRequests } from '../dispatch/store-requests.js'
import type {
  HistoryEnd,
  HistoryPage,
  HistoryQuery,
  NameHistory,
  VersionAddress,
  WantedBytes,
} from '../history-messages.js'
import type { NodeResponse, StoreNode } from '../node-client.js'
import { errorResponseOf, notAStore, readBytes } from '../node-responses.js'

export const historyTargets = {
  page: '/-/history',
  read: '/-/history/read',
  readBatch: '/-/blobs/history',
  find: '/-/history/find',
} as const
/** The most that a store allows for `bytesMax`. */
export const historyPageBytesMax = 48 * 1024 * 1024
/** A page ends with the name that exceeds its limit, which may have 2,000 versions with large headers. */
const responseBytesMax = historyPageBytesMax + 64 * 1024 * 1024

const version = z.string().regex(versionPattern)
const blobSchema = z.object({
  etag: z.string(),
  sizeBytes: z.number(),
  contentType: z.string().optional(),
  headers: z.record(z.string(), z.string()).optional(),
  expiresAtMs: z.number().optional(),
  hint: z.string(),
})
const nameSchema = z.object({
  name: z.string(),
  versions: z.array(
    z.object({
      version,
      writtenAtMs: z.number(),
      deleted: z.literal(true).optional(),
      blob: blobSchema.optional(),
    }),
  ),
  gapBefore: version.optional(),
  erasedBefore: version.optional(),
}) satisfies z.ZodType<NameHistory>
const endSchema = z.object({
  next: z.string().optional(),
  older: z.number().optional(),
  omittedUntilMs: z.number().optional(),
  keepDeletedMs: z.number().optional(),
  dueUntilMs: z.number().optional(),
  isDamaged: z.boolean(),
}) satisfies z.ZodType<HistoryEnd>
const foundSchema = z.object({ hint: z.string().optional() })
const lineFeed = 0x0a

type VersionBytes = AsyncIterable<Buffer> | Iterable<Buffer> | undefined

/** Every call throws NODE_AWAY, NODE_REFUSED, MODEL_OUTDATED and the signal's reason. */
export class StoreHistoryClient {
  readonly #requests: StoreRequests
  readonly #fences: StoreFences
  readonly #batched = new BatchedRequests((node, records) => this.#readBatch(node, records), {
    linger: sameTurn,
  })

  constructor(requests: StoreRequests, fences: StoreFences) {
    this.#requests = requests
    this.#fences = fences
  }

  /** The page is read at once, so that a slow caller holds nothing in the store. */
  async page(node: StoreNode, query: HistoryQuery, signal?: AbortSignal): Promise<HistoryPage> {
    const { prefix, after, sinceMs: since, bytesMax: bytes, countsOlder, newest } = query
    const parameters = { prefix, after, since, bytes, newest, count: countsOlder === true ? 1 : undefined }
    const { limit, sample, latest, untilMs: until, beforeMs: before, isTrashOnly } = query
    const selection = { limit, sample, latest, until, before, trash: isTrashOnly === true ? 1 : undefined }
    const target = targetOf(historyTargets.page, { ...parameters, ...selection })
    const { body } = await this.#post(node, target, signal)
    const lines = await readBytes(body, responseBytesMax)
    const endAt = lines.lastIndexOf(lineFeed, -2) + 1
    return {
      ...parseLine(endSchema, node, lines.subarray(endAt)),
      names: namesIn(node, lines.subarray(0, endAt)),
    }
  }

  /**
   * The bytes from `start` on, which the store has verified. Read them to the end, or leave the loop. Undefined if the version is not at
   * that location, or is damaged there.
   */
  async read(node: StoreNode, wanted: WantedBytes, signal?: AbortSignal): Promise<VersionBytes> {
    const { name, version, hint, start, sizeBytes = Number.POSITIVE_INFINITY } = wanted
    const alone = () => this.#readAlone(node, wanted, signal)
    if (hint === undefined || start > 0 || sizeBytes > batchedBytesMax) return alone()
    const fence = this.#fences.ofRead(historyTargets.read)
    const record = {
      name,
      version: BigInt(`0x${version}`),
      contentType: hint,
      responseBytes: sizeBytes,
      fence,
    }
    const request = { recordOf: () => record, alone: () => Promise.resolve(undefined), signal }
    const data = await this.#batched.request(node, request)
    return data === undefined ? alone() : [data]
  }

  /** The data of each version, or undefined for one that must be requested on its own. */
  async #readBatch(node: StoreNode, records: readonly FencedRecord[]) {
    const results = await requestBatched(this.#requests, node, { target: historyTargets.readBatch, records })
    return results?.map(({ status, data }) => (status === 200 ? data : undefined))
  }

  async #readAlone(
    node: StoreNode,
    { name, version, hint, start }: WantedBytes,
    signal: AbortSignal | undefined,
  ): Promise<VersionBytes> {
    try {
      const target = targetOf(historyTargets.read, { name, version, hint, start })
      const { body } = await this.#post(node, target, signal, 'freely')
      return body instanceof WholeBody ? [body.copyOut()] : body
    } catch (error) {
      const code = detailOf(error, 'code')
      if (code === 'VERSION_GONE' || code === 'BLOB_DAMAGED') return undefined
      throw error
    }
  }

  /** Searches for a version whose hint is stale. Returns a new hint, or undefined if it is gone. */
  async find(
    node: StoreNode,
    { name, version, hint }: VersionAddress,
    signal?: AbortSignal,
  ): Promise<string | undefined> {
    const { body } = await this.#post(node, targetOf(historyTargets.find, { name, version, hint }), signal)
    return parseLine(foundSchema, node, await readBytes(body, responseBytesMax)).hint
  }

  async #post(
    node: StoreNode,
    path: string,
    signal: AbortSignal | undefined,
    mayRepeat?: 'freely',
  ): Promise<NodeResponse> {
    const fence = this.#fences.ofRead(path)
    const headers = { 'Content-Length': '0' }
    const response = await this.#requests.request(node, {
      method: 'POST',
      path,
      headers,
      signal,
      fence,
      mayRepeat,
    })
    if (response.status === 200) return response
    throw await errorResponseOf(node, response)
  }
}

function targetOf(path: string, parameters: Record<string, string | number | undefined>): string {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined)
  return `${path}?${given.map(([name, value = '']) => `${name}=${encodeURIComponent(value)}`).join('&')}`
}

/** Skips the empty lines with which a store shows that it is still working. */
function* namesIn(node: StoreNode, lines: Buffer): Generator<NameHistory, undefined> {
  for (let start = 0; start < lines.length;) {
    const end = lines.indexOf(lineFeed, start)
    if (end > start) yield parseLine(nameSchema, node, lines.subarray(start, end))
    start = end + 1
  }
}

function parseLine<Schema extends z.ZodType>(
  schema: Schema,
  node: StoreNode,
  line: Buffer,
): z.output<Schema> {
  const { success, data } = schema.safeParse(parseJson(line.toString('utf8')))
  if (!success) throw notAStore(node, 200, 'unexpected JSON')
  return data
}
