// The photos of one running store, as the source of a copy.
import { CliError } from '@backpack/command-line'
import { pathOfName } from '@backpack/protocol'
import { metadataOfResponse, readText } from '@backpack/store-client'
import * as z from 'zod'
import { Daemon, type DaemonOptions, errorBodyBytesMax } from '../client/daemon.js'
import { statusError } from '../transfer-error.js'
import {
  type FoundPhoto,
  type GetOptions,
  type ListingEntry,
  type PhotoService,
  propertiesOfResponse,
} from './photo-service.js'
import { rejectionOf, type SourceRejection } from './source.js'

const pageNames = 1_000
const pageBytesMax = 16 * 1024 * 1024
/** Below this a store keeps the photos, uploads and parts of buckets. They make sense only together with those of other stores. */
const ownPrefix = '-/'
const behindOwn = `${ownPrefix}\u{10ffff}`

const lineSchema = z.object({
  name: z.string(),
  sizeBytes: z.int(),
  checksum: z.int(),
  etag: z.string(),
  modifiedAtMs: z.number(),
})

export class StorePhotos implements PhotoService {
  readonly #url: URL
  readonly #daemon: Daemon

  constructor(url: URL, options: DaemonOptions) {
    this.#url = url
    this.#daemon = new Daemon(url, options)
  }

  async *list(
    prefix: string,
    signal: AbortSignal,
  ): AsyncGenerator<ListingEntry | SourceRejection, void, undefined> {
    for (let after: string | undefined = ''; after !== undefined;) {
      const page: ListingEntry[] = await this.#page({ prefix, after }, signal)
      const own = page.findIndex(({ name }) => name.startsWith(ownPrefix))
      if (own === -1) {
        yield* page
        after = page[pageNames - 1]?.name
      } else {
        yield* page.slice(0, own)
        const reason = 'the bucket data of this store; read a bucket through s3://'
        yield rejectionOf(`${ownPrefix}…`, reason, 'skipped')
        after = behindOwn
      }
    }
  }

  close(): Promise<void> {
    return this.#daemon.close()
  }

  async get(name: string, { method = 'GET', signal }: GetOptions = {}): Promise<FoundPhoto | undefined> {
    const response = await this.#daemon.requestWithRetries({ method, target: pathOfName(name), signal })
    const { status, headers, body } = response
    if (status === 200) {
      if (method === 'HEAD') body.resume()
      return { properties: { ...propertiesOfResponse(name, response), ...metadataOfResponse(headers) }, body }
    }
    const text = await readText(body, errorBodyBytesMax)
    if (status === 404 || status === 410) return undefined
    throw statusError(status, text)
  }

  async #page(query: { prefix: string; after: string }, signal: AbortSignal): Promise<ListingEntry[]> {
    const given = Object.entries(query).filter(([, value]) => value !== '')
    const target = `/-/names?${new URLSearchParams([...given, ['limit', String(pageNames)]])}`
    const { status, body } = await this.#daemon.requestWithRetries({ method: 'GET', target, signal })
    const text = await readText(body, pageBytesMax)
    if (status === 403 || status === 503) throw statusError(status, text)
    try {
      if (status !== 200) throw statusError(status, text)
      return text.split('\n').flatMap((line) => (line === '' ? [] : [lineSchema.parse(JSON.parse(line))]))
    } catch (cause) {
      throw new CliError(`${this.#url.origin} does not list names as a store does [HTTP ${status}].`, {
        advice: [
          'A bucket of another cluster is read through its S3 listener: s3://<bucket> --s3-endpoint <address>',
          'For a store without a name index: `backpack export` it, and import the files.',
        ].join('\n'),
        cause,
      })
    }
  }
}
