// The S3 requests for objects, and the addresses of their images.
import type { Entry, Page } from './page.js'
import { linkTo, RequestError, send } from './requests.js'
import { pathOf } from './signing.js'

const pageSize = 500
const imageLinkSeconds = 900

export type Headers = ReadonlyMap<string, string>

export async function listPage(bucket: string, prefix: string, token: string | undefined): Promise<Page> {
  const query = {
    'list-type': '2',
    // XML cannot contain every character that a key can.
    'encoding-type': 'url',
    'max-keys': String(pageSize),
    'continuation-token': token,
    delimiter: '/',
    prefix,
  }
  const { responseXML: xml } = await send('GET', `/${bucket}`, { query })
  if (xml === null) throw new Error('The response is not an S3 listing')
  const textOf = (parent: ParentNode, name: string) => parent.querySelector(name)?.textContent ?? ''
  const nameOf = (parent: ParentNode, name: string) =>
    decodeURIComponent(textOf(parent, name).replaceAll('+', ' '))
  const entries: Entry[] = [
    ...[...xml.querySelectorAll('CommonPrefixes')].map((each) => ({ key: nameOf(each, 'Prefix') })),
    ...[...xml.querySelectorAll('Contents')]
      .map((each) => ({
        key: nameOf(each, 'Key'),
        object: { sizeBytes: Number(textOf(each, 'Size')), etag: textOf(each, 'ETag').replaceAll('"', '') },
      }))
      // Some clients mark a folder with an empty object.
      .filter(({ key, object }) => !key.endsWith('/') || object.sizeBytes > 0),
  ]
  return { entries, next: textOf(xml, 'NextContinuationToken') || undefined }
}

/** By lower-case name. Undefined if there is no such object. */
export async function headObject(
  bucket: string,
  key: string,
  signal?: AbortSignal,
): Promise<Headers | undefined> {
  try {
    const lines = (await send('HEAD', pathOf(bucket, key), { signal })).getAllResponseHeaders().split('\r\n')
    return new Map(
      lines.map((line) => [line.slice(0, line.indexOf(':')), asText(line.slice(line.indexOf(':') + 2))]),
    )
  } catch (error) {
    if (error instanceof RequestError && error.status === 404) return undefined
    throw error
  }
}

/** Browsers read a header as Latin-1, and most clients have sent UTF-8. */
function asText(value: string): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(
      Uint8Array.from(value, (each) => each.charCodeAt(0)),
    )
  } catch {
    return value
  }
}

/** Many clients send no content type for an image. */
export function mayBeImage(headers: Headers): boolean {
  return (
    /^image\/|\/octet-stream/i.test(headers.get('content-type') ?? '') &&
    headers.get('content-length') !== '0'
  )
}

/** The smallest allowed variant of at least this width, else the largest one, else the original. */
export function imageLink(
  path: string,
  headers: Headers,
  wanted: number,
  allowed: readonly number[] | undefined,
): string {
  const widths = allowed?.toSorted((one, other) => one - other) ?? [wanted]
  const width = widths.find((each) => each >= wanted) ?? widths.at(-1)
  // With the ETag, a cache does not show an object that was replaced.
  const v = headers.get('etag')?.replaceAll('"', '')
  return linkTo(
    path,
    width === undefined ? { v } : { v, w: String(width), fit: 'max', fm: 'webp' },
    imageLinkSeconds,
  )
}
