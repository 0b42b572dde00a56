// The address and the key of an S3 service.
import type { RequestSigner } from '@backpack/protocol'
import type { OpenProxied } from '@backpack/store-client'

export interface S3Address extends RequestSigner {
  readonly bucket: string
  /** The host of the endpoint names the bucket, so the paths of requests do not. */
  readonly isBucketInHost?: boolean
  readonly proxy?: OpenProxied | undefined
}

type Headers = Readonly<Record<string, string>>

/** MinIO also treats the white space of Unicode as spaces when it verifies a signature. Undefined if the headers have none. */
export function withPlainSpaces(headers: Headers): Headers | undefined {
  const entries = Object.entries(headers).map(([name, value]) => {
    // The UTF-8 of U+0085, U+00A0, U+1680, U+2000 to U+200A, U+2028, U+2029, U+202F, U+205F and U+3000.
    const spaces = /\xc2[\x85\xa0]|\xe1\x9a\x80|\xe2\x80[\x80-\x8a\xa8\xa9\xaf]|\xe2\x81\x9f|\xe3\x80\x80/g
    return [name, value.replace(spaces, ' ')] as const
  })
  return entries.some(([name, value]) => value !== headers[name]) ? Object.fromEntries(entries) : undefined
}
