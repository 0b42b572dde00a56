// An S3 service with the bucket `old`. It stores no CRC-32 and verifies no upload.
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { hash } from 'node:crypto'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { buffer } from 'node:stream/consumers'

export interface S3Object {
  body: Buffer
  readonly etag: string
  headers?: Readonly<Record<string, string>>
  tags?: Readonly<Record<string, string>>
  modifiedAt?: string
  /** The ETag is only in the listing. */
  readonly hidesEtag?: boolean
  /** The object after its first download. */
  readonly laterBody?: Buffer
}

export interface Exchange {
  /** Empty for a listing. */
  readonly key: string
  readonly isTagging: boolean
  readonly request: IncomingMessage
  readonly response: ServerResponse
}

interface MockOptions {
  /** Makes the object of an upload. */
  readonly store?: (body: Buffer) => S3Object
  /** Returns something if it has responded itself. */
  readonly intercept?: (exchange: Exchange) => unknown
  /** Claims that the keys of a listing are URL-encoded. They never are. */
  readonly claimsEncoding?: boolean
}

export const intact = (body: Buffer): S3Object => ({ body, etag: hash('md5', body) })
export const opaque = (body: Buffer): S3Object => ({ body, etag: hash('sha1', body).slice(0, 32) })
export const listedDate = '2020-01-01T00:00:00.250Z'

export function refuse(response: ServerResponse, status: number, code: string): ServerResponse {
  return response.writeHead(status).end(`<Error><Code>${code}</Code><Message>${code}</Message></Error>`)
}

/** `downloads` and `tagReads` collect the keys of these requests. */
export async function serviceWith(objects: Record<string, S3Object>, options: MockOptions = {}) {
  const { store = intact, intercept, claimsEncoding = false } = options
  const [downloads, tagReads]: [string[], string[]] = [[], []]
  const listing = (prefix: string) => {
    const entries = Object.entries(objects)
      .filter(([name]) => name.startsWith(prefix))
      .map(
        ([name, { body, etag, modifiedAt = listedDate }]) =>
          `<Contents><Key>${name}</Key><Size>${body.length}</Size><ETag>"${etag}"</ETag>
          <LastModified>${modifiedAt}</LastModified></Contents>`,
      )
    const encoding = claimsEncoding ? '<EncodingType>url</EncodingType>' : ''
    return `<ListBucketResult>${encoding}${entries.join('')}</ListBucketResult>`
  }
  const respond = async (request: IncomingMessage, response: ServerResponse) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://127.0.0.1')
    const key = decodeURIComponent(pathname.slice('/old/'.length))
    const isTagging = searchParams.has('tagging')
    const uploaded = await buffer(request)
    if (intercept?.({ key, isTagging, request, response })) return
    if (key === '') return void response.end(listing(searchParams.get('prefix') ?? ''))
    if (request.method === 'PUT') objects[key] = { ...metadataIn(request), ...store(uploaded) }
    const object = objects[key]
    if (object === undefined) return void response.writeHead(404).end()
    const tags = Object.entries(object.tags ?? {})
    if (isTagging) {
      tagReads.push(key)
      const set = tags.map(([name, value]) => `<Tag><Key>${name}</Key><Value>${value}</Value></Tag>`)
      return void response.end(`<Tagging><TagSet>${set.join('')}</TagSet></Tagging>`)
    }
    const body = request.method === 'PUT' ? '' : object.body
    if (!object.hidesEtag) response.setHeader('etag', `"${object.etag}"`)
    // Like Amazon until 2025, it does not count tags in the response to a HEAD.
    if (tags.length > 0 && request.method === 'GET') response.setHeader('x-amz-tagging-count', tags.length)
    response.setHeader('last-modified', new Date(object.modifiedAt ?? listedDate).toUTCString())
    response.writeHead(200, { ...object.headers, 'content-length': body.length }).end(body)
    if (request.method !== 'GET') return
    downloads.push(key)
    object.body = object.laterBody ?? object.body
  }
  const server = createServer((request, response) => void respond(request, response))
  return {
    downloads,
    tagReads,
    args: ['--s3-endpoint', `http://127.0.0.1:${await listenOnFreePort(server)}`],
  }
}

function metadataIn({ headers }: IncomingMessage): Pick<S3Object, 'headers' | 'tags'> {
  const stored = Object.entries(headers).filter(([name]) => /^(?:content-type|x-amz-meta-)/.test(name))
  return {
    headers: Object.fromEntries(stored) as Record<string, string>,
    tags: Object.fromEntries(new URLSearchParams(String(headers['x-amz-tagging'] ?? ''))),
  }
}
