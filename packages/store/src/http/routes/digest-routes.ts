// Serves digests to the other nodes of the shard as NDJSON: all buckets in order, or every needle of a range of buckets. A replicator
// that has compared them all reports here which tombstones may be dropped.
import { endUnread } from '@backpack/http-server'
import { replacedNamesTarget } from '@backpack/protocol'
import { ThreadSlices } from '@backpack/system'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { nameGroupCount } from '../../replication/digest/bucket.js'
import type { DigestOptions, DigestPage } from '../../replication/digest/store-digests.js'
import type { Store } from '../../store.js'
import { parsedQuery } from './read-options.js'
import { sendLines, withHeartbeat } from './send-lines.js'
import type { ServerResponse } from 'node:http'
import { StoreError } from '../../errors.js'
import * as z from 'zod'

const linesBytes = 16 * 1024
/** Each of them may hold some megabytes. */
const responsesMax = 16
const partsMax = 65_536
/** A response ends after this many heartbeats, of a second each, during which no scan of the store has made progress. */
const idleBeatsMax = 120

const wholeNumber = z
  .string()
  .regex(/^\d{1,15}$/, 'must be a whole number')
  .transform(Number)

const digestQuery = z.strictObject({
  /** ms since 1970 */
  before: wholeNumber,
  tombstonesFrom: wholeNumber.optional(),
  /** One line for all buckets together. */
  total: z.literal('1').optional(),
  id: z.string().min(1).max(64).optional(),
  by: z.literal('name').optional(),
})

const tombstonesQuery = z.strictObject({
  /** ms since 1970 */
  safeBefore: wholeNumber,
})

const clockQuery = z.strictObject({
  /** ms since 1970 */
  now: wholeNumber,
})

const replacedQuery = z.strictObject({ step: z.enum(['begin', 'end']), id: z.string().min(1).max(64) })

const filter = z
  .base64url()
  .transform((text) => Buffer.from(text, 'base64url'))
  .refine(({ length }) => length * 8 === nameGroupCount, `must have ${nameGroupCount} bits`)

const listQuery = z
  .strictObject({
    before: wholeNumber,
    to: z.string().optional(),
    names: filter.optional(),
    buckets: filter.optional(),
    after: z.string().optional(),
    part: wholeNumber.optional(),
    parts: wholeNumber.pipe(z.int().min(1).max(partsMax)).optional(),
  })
  .refine(({ part = 0, parts = 1 }) => part < parts, 'part must be less than parts')

export function registerDigestRoutes(app: FastifyInstance, { store }: { store: Store }): void {
  const responses = new OpenResponses(responsesMax)
  app.get('/-/digest', (request, reply) => {
    const query = parsedQuery(digestQuery, request)
    const { before: beforeMs, tombstonesFrom: tombstonesFromMs, id, by } = query
    responses.add(reply.raw)
    return sendLines(
      reply,
      whileScanning(store.digests, (signal) => {
        const options = { beforeMs, tombstonesFromMs, id, by, signal }
        return linesOfBuckets(query.total === undefined ? store.digest(options) : totalOf(store, options))
      }),
    )
  })

  app.get('/-/digest/:bucket', (request: FastifyRequest<{ Params: { bucket: string } }>, reply) => {
    const { before, ...range } = parsedQuery(listQuery, request)
    const { bucket } = request.params
    responses.add(reply.raw)
    return sendLines(
      reply,
      whileScanning(store.digests, (signal) => {
        const options = { ...range, bucket, beforeMs: before, signal }
        return linesOfPages(
          range.after === undefined ? store.digestBucket(options) : withCursors(store.digests.pages(options)),
        )
      }),
    )
  })

  app.post(replacedNamesTarget, (request, reply) => {
    const { step, id } = parsedQuery(replacedQuery, request)
    endUnread(request.raw, reply.raw)
    if (step === 'end') return { names: store.leases.replaced.end(id) }
    store.leases.replaced.begin(id)
    return {}
  })

  app.post('/-/tombstones', async (request, reply) => {
    await store.tombstones.raise(parsedQuery(tombstonesQuery, request).safeBefore)
    endUnread(request.raw, reply.raw)
    return { safeBeforeMs: store.tombstones.safeBeforeMs }
  })

  app.post('/-/clock', async (request, reply) => {
    const { now } = parsedQuery(clockQuery, request)
    await store.clock.confirm(now)
    await store.historyBounds.confirmTime(now)
    endUnread(request.raw, reply.raw)
    return { passedMs: store.clock.passedMs }
  })
}

/** A request may wait for other scans, and take any time. But heartbeats must not keep a client waiting for a disk that hangs. */
export async function* whileScanning(
  digests: { readonly steps: number },
  make: (signal: AbortSignal) => AsyncGenerator<Buffer, void, undefined>,
  beatsMax = idleBeatsMax,
): AsyncGenerator<Buffer, void, undefined> {
  let { steps } = digests
  let idleBeats = 0
  for await (const chunk of withHeartbeat(make)) {
    idleBeats = chunk.length === 1 && steps === digests.steps ? idleBeats + 1 : 0
    steps = digests.steps
    if (idleBeats > beatsMax)
      throw new StoreError('STORE_BUSY', 'The scan of the index logs makes no progress')
    yield chunk
  }
}

async function* withCursors(pages: AsyncIterable<DigestPage>): AsyncGenerator<unknown[], void, undefined> {
  for await (const { entries, after } of pages) yield [...entries, { after }]
}

async function* totalOf(store: Store, options: DigestOptions): AsyncGenerator<unknown, void, undefined> {
  yield await store.digests.total(options)
}

async function* linesOfBuckets(
  buckets: AsyncGenerator<unknown, void, undefined>,
): AsyncGenerator<Buffer, void, undefined> {
  const slices = new ThreadSlices()
  let lines = ''
  for await (const bucket of buckets) {
    lines += `${JSON.stringify(bucket)}\n`
    if (lines.length < linesBytes) continue
    yield Buffer.from(lines)
    lines = ''
    if (slices.isOver) await slices.next()
  }
  if (lines !== '') yield Buffer.from(lines)
}

async function* linesOfPages(
  pages: AsyncGenerator<readonly unknown[], void, undefined>,
): AsyncGenerator<Buffer, void, undefined> {
  for await (const page of pages) {
    yield Buffer.from(page.map((entry) => `${JSON.stringify(entry)}\n`).join(''))
  }
}

/**
 * Limits the responses that hold memory until they are read. A slow reader cannot block others: it is evicted to make room for
 * them.
 */
export class OpenResponses {
  readonly #responsesMax: number
  readonly #refusal: string
  /** In the order in which they began. */
  readonly #open = new Set<ServerResponse>()

  constructor(responsesMax: number, refusal = 'Too many digests are being read') {
    this.#refusal = refusal
    this.#responsesMax = responsesMax
  }

  /**
   * Counts a response until it is closed. Beyond the maximum, the oldest that waits for its client is aborted. Throws STORE_BUSY if
   * none does.
   */
  add(response: ServerResponse): void {
    if (this.#open.size >= this.#responsesMax) {
      const slow = [...this.#open].find(({ writableLength }) => writableLength > 0)
      if (slow === undefined) throw new StoreError('STORE_BUSY', this.#refusal)
      this.#open.delete(slow)
      slow.destroy()
    }
    this.#open.add(response)
    response.once('close', () => this.#open.delete(response))
  }
}
