// A bucket of a service that speaks S3. Requests name the bucket in their path, and are signed with SigV4.
import {
  childrenOf,
  childText,
  isStoredHeader,
  parseXmlDocument,
  percentEncode,
  type Secret,
  type XmlElement,
} from '@backpack/protocol'
import { type NodeResponse, readText } from '@backpack/store-client'
import aws4 from 'aws4'
import { Daemon, type DaemonRequest, errorBodyBytesMax } from '../client/daemon.js'
import { TransferError } from '../transfer-error.js'
import {
  checksumIn,
  type FoundPhoto,
  type ListingEntry,
  type PhotoProperties,
  type PhotoService,
  propertiesOfResponse,
} from './listed-source.js'

const pageBytesMax = 16 * 1024 * 1024
const busyStatuses = [429, 500, 502, 503, 504]
/** The type that S3 reports for an object that was stored without one. The name is more informative. */
const noType = 'binary/octet-stream'
export const checksumHeader = 'x-amz-checksum-crc32'

export interface S3Address {
  readonly endpoint: URL
  readonly region: string
  readonly bucket: string
  /** Undefined: requests are not signed. */
  readonly key:
    | { readonly id: string; readonly secret: Secret; readonly token: Secret | undefined }
    | undefined
}

interface S3Page {
  readonly objects: readonly ListingEntry[]
  /** The token for the next page. */
  readonly next: string | undefined
}

export class S3Photos implements PhotoService {
  readonly #address: S3Address
  readonly #daemon: Daemon

  constructor(address: S3Address, { connectionsMax }: { connectionsMax: number }) {
    this.#address = address
    this.#daemon = new Daemon(address.endpoint, { connectionsMax, secret: undefined, isForeign: true })
  }

  async *list(prefix: string, signal: AbortSignal): AsyncGenerator<ListingEntry, void, undefined> {
    let token: string | undefined
    do {
      const page = await this.page(
        token === undefined ? { prefix } : { prefix, 'continuation-token': token },
        signal,
      )
      yield* page.objects
      token = page.next
    } while (token !== undefined)
  }

  async page(query: Readonly<Record<string, string>>, signal: AbortSignal): Promise<S3Page> {
    const given = Object.entries(query).map(([name, value]) => `&${name}=${percentEncode(value)}`)
    const target = `?list-type=2&encoding-type=url${given.join('')}`
    const { status, body } = await this.#send({ method: 'GET', target, signal })
    const text = await readText(body, pageBytesMax)
    if (status !== 200) throw await s3Error(status, text)
    return readS3Page(text)
  }

  /** Returns the checksums in the response. */
  async put(
    name: string,
    request: Omit<DaemonRequest, 'method' | 'target'>,
  ): Promise<Pick<ListingEntry, 'checksum' | 'md5'>> {
    const response = await this.#send({ ...request, method: 'PUT', target: pathOf(name) })
    const { status, body } = response
    const text = await readText(body, errorBodyBytesMax)
    if (status !== 200) throw await s3Error(status, text)
    return propertiesOf(name, response)
  }

  close(): Promise<void> {
    return this.#daemon.close()
  }

  async get(
    name: string,
    signal?: AbortSignal,
    method: 'GET' | 'HEAD' = 'GET',
  ): Promise<FoundPhoto | undefined> {
    const headers = { 'x-amz-checksum-mode': 'ENABLED' }
    const response = await this.#send({ method, target: pathOf(name), headers, signal })
    if (response.status === 200) {
      if (method === 'HEAD') response.body.resume()
      return { properties: propertiesOf(name, response), body: response.body }
    }
    const text = await readText(response.body, errorBodyBytesMax)
    if (response.status === 404) return undefined
    throw await s3Error(response.status, text)
  }

  /** The target is what follows the bucket. */
  #send(request: DaemonRequest): Promise<NodeResponse> {
    const { endpoint, bucket } = this.#address
    const target = `${endpoint.pathname.replace(/\/$/, '')}/${bucket}${request.target}`
    const headers = { ...request.headers, ...this.#signature({ ...request, target }) }
    return this.#daemon.requestWithRetries({ ...request, target, headers }, busyStatuses)
  }

  #signature({ method, target, headers = {} }: DaemonRequest): Record<string, string> {
    const { endpoint, region, key } = this.#address
    if (key === undefined) return {}
    // Each character of a value is sent as one byte, but aws4 signs the UTF-8 of a string.
    const texts = Object.entries(headers).map(
      ([name, value]) => [name, Buffer.from(value, 'latin1').toString()] as const,
    )
    const toSign = { ...Object.fromEntries(texts), 'X-Amz-Content-Sha256': 'UNSIGNED-PAYLOAD' }
    const signed = aws4.sign(
      { service: 's3', region, method, host: endpoint.host, path: target, headers: toSign },
      {
        accessKeyId: key.id,
        secretAccessKey: key.secret.reveal(),
        ...(key.token && { sessionToken: key.token.reveal() }),
      },
    )
    const added = Object.entries(signed.headers ?? {}).filter(([name]) => !(name in headers))
    return Object.fromEntries(added.map(([name, value]) => [name, String(value)]))
  }
}

function propertiesOf(name: string, response: NodeResponse): PhotoProperties {
  const properties = propertiesOfResponse(name, response)
  const stored = Object.entries(response.headers).filter(([header]) => isStoredHeader(header))
  const headers = Object.fromEntries(stored.map(([header, value]) => [header, String(value)]))
  // Some services store this encoding of the upload, although the bytes are no longer chunk-encoded.
  if (headers['content-encoding'])
    headers['content-encoding'] = headers['content-encoding'].replace('aws-chunked', '')
  // The checksum of a multipart upload has the number of parts as a suffix.
  const reported = /^[\w+/]{6}==$/.exec(String(response.headers[checksumHeader]))?.[0]
  const isWhole = reported !== undefined && response.headers['x-amz-checksum-type'] !== 'COMPOSITE'
  const checksum = isWhole ? Buffer.from(reported, 'base64').readUInt32BE() : properties.checksum
  return {
    ...properties,
    headers,
    checksum,
    md5: md5In(properties.etag),
    hasOpaqueEtag: hasOpaqueEtag(response),
    contentType: properties.contentType === noType ? undefined : properties.contentType,
  }
}

/** Of the kinds of encryption, only SSE-S3 leaves the MD5 as the ETag. A listing does not show the kind. */
function hasOpaqueEtag({ headers }: NodeResponse): boolean {
  return (
    (headers['x-amz-server-side-encryption'] ?? 'AES256') !== 'AES256' ||
    headers['x-amz-server-side-encryption-customer-algorithm'] !== undefined
  )
}

function pathOf(name: string): string {
  return `/${percentEncode(name).replaceAll('%2F', '/')}`
}

/** Throws READ_FAILED for anything but a whole page, because what is missing in it would be left out silently. */
async function readS3Page(text: string): Promise<S3Page> {
  const xml = await parseXmlDocument(Buffer.from(text), 'ListBucketResult', noListing)
  const isEncoded = textOf(xml, 'EncodingType') === 'url'
  const objects = childrenOf(xml, 'Contents').map((entry): ListingEntry => {
    const key = required(entry, 'Key')
    const etag = textOf(entry, 'ETag')?.replace(/^[^"]+$/, '"$&"')
    return {
      name: isEncoded ? decodeURIComponent(key.replaceAll('+', ' ')) : key,
      sizeBytes: Number(required(entry, 'Size')),
      // Many services report whole seconds. So it may have been written until the end of this one.
      modifiedAtMs: endOf(Date.parse(required(entry, 'LastModified'))),
      etag,
      checksum: checksumIn(etag),
      md5: md5In(etag),
    }
  })
  return {
    objects,
    next: textOf(xml, 'IsTruncated') === 'true' ? required(xml, 'NextContinuationToken') : undefined,
  }
}

async function s3Error(status: number, text: string): Promise<TransferError> {
  const xml = await parseXmlDocument(Buffer.from(text), 'Error', noListing).catch(() => undefined)
  const code = status === 412 ? 'PRECONDITION_FAILED' : ((xml && textOf(xml, 'Code')) ?? 'REQUEST_REFUSED')
  return new TransferError(
    code,
    `${(xml && textOf(xml, 'Message')) ?? 'The S3 service refuses'} [HTTP ${status}]`,
  )
}

function endOf(ms: number): number {
  return ms % 1000 === 0 ? ms + 999 : ms
}

function textOf(xml: XmlElement, element: string): string | undefined {
  return childText(xml, element, noListing)
}

/** Undefined unless the ETag has the form of an MD5. Those of Backpack and of multipart uploads have a hyphen. */
function md5In(etag: string | undefined): string | undefined {
  return /^(?:W\/)?"?([0-9a-f]{32})"?$/i.exec(etag ?? '')?.[1]?.toLowerCase()
}

function required(xml: XmlElement, element: string): string {
  const text = textOf(xml, element)
  if (text === undefined) throw noListing()
  return text
}

function noListing(): TransferError {
  return new TransferError('READ_FAILED', 'The response of the endpoint is not an S3 listing (ListObjectsV2)')
}
