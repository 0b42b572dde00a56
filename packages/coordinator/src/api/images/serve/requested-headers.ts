// The response headers that a query asks for: `dl` of imgix, and `response-…` of S3. Pure.
import { ClusterError } from '@backpack/protocol'
import { asHeaderValue, isHeaderLine, type ResponseHeaders } from '../../common/messages.js'
import type { Target } from '../../common/target.js'

/** Not the type and the encoding, which in a link describe the original. */
const overriding: ReadonlyMap<string, string> = new Map(
  ['cache-control', 'content-disposition', 'content-language', 'expires'].map((name) => [
    `response-${name}`,
    name,
  ]),
)
const fileNameLengthMax = 255
const imageExtension =
  /^\.(?:jpe?g|png|gif|webp|avif|hei[cf]|jxl|tiff?|bmp|ico|svg|dng|cr[23]|nef|arw|raf|rw2|orf)$/i

export interface RequestedHeaders {
  readonly headers: ResponseHeaders
  /** For attachmentNamed(), once the format is known. */
  readonly downloadName?: string
  /** The parameters that have no effect. */
  readonly ignored: readonly string[]
}

/** Undefined if the query asks for none. Throws SIZE_INVALID. */
export function requestedHeaders(
  { query }: Target,
  { isVariant, isSigned }: { readonly isVariant: boolean; readonly isSigned: () => boolean },
): RequestedHeaders | undefined {
  let requested: { headers: ResponseHeaders; ignored: string[]; downloadName?: string } | undefined
  for (const [parameter, text] of query) {
    if (parameter !== 'dl' && !/^response-[a-z-]{1,32}$/.test(parameter)) continue
    const { headers, ignored } = (requested ??= { headers: {}, ignored: [] })
    const name = overriding.get(parameter)
    // Anybody may add `dl`, so it must not give a misleading name to a file that somebody else has uploaded.
    if (parameter === 'dl' && isVariant) requested.downloadName = text
    else if (name === undefined || !isSigned()) ignored.push(parameter)
    else if (isHeaderLine(name, text)) headers[name] = asHeaderValue(text)
    else
      throw new ClusterError(
        'SIZE_INVALID',
        `${parameter} contains characters that are not allowed in a header`,
      )
  }
  return requested
}

/** As in RFC 6266, with a plain name for clients that do not read the encoded one. */
export function attachmentNamed(text: string, contentType: string): string {
  if (text === '') return 'attachment'
  const name = withExtensionOf(contentType, text).replace(/[\p{Cc}\p{Cs}/\\]/gu, '_')
  const plain = name.replace(/[^ -~]|["%]/gu, '_')
  const encoded = encodeURIComponent(name).replace(/['()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16)}`)
  return `attachment; filename="${plain}"${plain === name ? '' : `; filename*=UTF-8''${encoded}`}`
}

/** A name without an extension stays as it is, because browsers add the right one. */
function withExtensionOf(contentType: string, text: string): string {
  const name = text.slice(0, fileNameLengthMax)
  const [given] = /\.[^.]*$/.exec(name) ?? []
  const extension = contentType.replace(/^.*\//, '.').replace('jpeg', 'jpg')
  if (given === undefined || given.toLowerCase().replace('jpeg', 'jpg') === extension) return name
  const stem = imageExtension.test(given) ? name.slice(0, -given.length) : name
  return stem.slice(0, fileNameLengthMax - extension.length) + extension
}
