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
  { isSigned }: { readonly isSigned: () => boolean },
): RequestedHeaders | undefined {
  let requested: { headers: ResponseHeaders; ignored: string[]; downloadName?: string } | undefined
  for (const [parameter, text] of query) {
    if (parameter !== 'dl' && !/^response-[a-z-]{1,32}$/.test(parameter)) continue
    const { headers, ignored } = (requested ??= { headers: {}, ignored: [] })
    const name = overriding.get(parameter)
    if (parameter === 'dl') requested.downloadName = text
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
