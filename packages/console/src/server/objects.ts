// The S3 requests for objects, and the addresses of their images.
import { linkTo, postSearch, RequestError, send } from './requests.js'
import type { LatestUpload } from './responses.js'
import type { Entry, Page } from './page.js'
import { pathOf } from './signing.js'

const pageSize = 500
const imageLinkSeconds = 900
const keyBytesMax = 1_024

export type Headers = ReadonlyMap<string, string>

/** `isDeep` lists every object below the prefix, and no folders. Actions work by such listings, so only the others may be partial. */
export async function listPage(
  bucket: string,
  prefix: string,
  token: string | undefined,
  { isDeep = false } = {},
): Promise<Page> {
  const query = {
    'list-type': '2',
    // XML cannot contain every character that a key can.
    'encoding-type': 'url',
    'max-keys': String(pageSize),
    'continuation-token': token,
    delimiter: isDeep ? undefined : '/',
    'backpack-partial': isDeep ? undefined : 'true',
    prefix,
  }
  const { responseXML: xml } = await send('GET', `/${bucket}`, { query })
  if (xml === null) throw new Error('The response is not an S3 listing')
  const textOf = (parent: ParentNode, name: string) => parent.querySelector(name)?.textContent ?? ''
  const decode = (name: string) => decodeURIComponent(name.replaceAll('+', ' '))
  const folders = [...xml.querySelectorAll('CommonPrefixes')].map((each) => ({
    key: decode(textOf(each, 'Prefix')),
  }))
  const objects = [...xml.querySelectorAll('Contents')].map((each) => ({
    key: decode(textOf(each, 'Key')),
    object: {
      sizeBytes: Number(textOf(each, 'Size')),
      etag: textOf(each, 'ETag'),
      modifiedAtMs: Date.parse(textOf(each, 'LastModified')),
    },
  }))
  const all = [...folders, ...objects]
  // A marker is shown only when it is alone, so that the empty folder can be deleted.
  const entries = isDeep || all.length === 1 ? all : all.filter((entry) => !isFolderMarker(entry))
  return { entries, next: textOf(xml, 'NextContinuationToken') || undefined }
}

/** The date of an entry is that of its upload, even if an import or a move has kept an earlier one. */
export async function listLatest(bucket: string): Promise<Page> {
  const entries = (await postSearch<LatestUpload[]>('latest', bucket, {})).map(
    ({ key, writtenAtMs, ...object }) => ({ key, object: { ...object, modifiedAtMs: writtenAtMs } }),
  )
  return { entries: entries.filter((entry) => !isFolderMarker(entry)), next: undefined }
}

export function checkKeyLength(key: string): void {
  if (new Blob([key]).size > keyBytesMax) throw new Error('A key may have at most 1,024 bytes')
}

/** Some clients mark a folder with an empty object. */
export function isFolderMarker({ key, object }: Entry): boolean {
  return key.endsWith('/') && object?.sizeBytes === 0
}

/** By lower-case name. Undefined if there is no such object. */
export async function headObject(
  bucket: string,
  key: string,
  signal: AbortSignal,
): Promise<Headers | undefined> {
  try {
    const lines = (await send('HEAD', pathOf(bucket, key), { signal })).getAllResponseHeaders()
    return new Map(
      [...lines.matchAll(/^([^\s:]+): (.*)/gm)].map(([, name = '', value = '']) => [name, asText(value)]),
    )
  } catch (error) {
    if (error instanceof RequestError && error.status === 404) return undefined
    throw error
  }
}

export function bytesOf(latin1: string): Uint8Array {
  return Uint8Array.from(latin1, (each) => each.charCodeAt(0))
}

/** Browsers read a header as Latin-1, and most clients have sent UTF-8. */
function asText(value: string): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytesOf(value))
  } catch {
    return value
  }
}

/** Many clients send no content type for an image. */
export function mayBeImage(headers: Headers): boolean {
  const type = headers.get('content-type') ?? ''
  return /^image\/|\/octet-stream/i.test(type) && headers.get('content-length') !== '0'
}

/** By its own ACL. */
export function isPublic(headers: Headers | undefined): boolean {
  return headers?.has('x-backpack-acl') === true
}

export function isVideo(headers: Headers): boolean {
  return /^video\//i.test(headers.get('content-type') ?? '')
}

/** The smallest allowed variant of at least this width, else the largest one, else the original. */
export function imageLink(
  path: string,
  headers: Headers,
  wanted: number,
  allowed?: readonly number[],
): string {
  const widths = allowed?.toSorted((one, other) => one - other) ?? [wanted]
  const width = widths.find((each) => each >= wanted) ?? widths.at(-1)
  const variant = width === undefined ? {} : { w: String(width), fit: 'max', fm: 'webp' }
  // With the ETag, a cache does not show an object that was replaced.
  return linkTo(path, { ...variant, v: headers.get('etag')?.replaceAll('"', '') }, imageLinkSeconds)
}
