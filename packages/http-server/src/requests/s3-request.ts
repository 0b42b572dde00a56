// Recognises the requests of S3 clients at listeners that serve another API. There an upload would succeed, but never reach its bucket.
import type { IncomingMessage } from 'node:http'
import type { Fault } from './request-fault.js'

/** Signature Version 4, or Version 2 with its 20 bytes in base64. A gateway signature may have any scheme, but is hexadecimal. */
const signedHeader = /^AWS(?:4-| [^:]*:[\w+/]{27}=$)/
const signedQuery = /[?&](?:X-Amz-Signature|AWSAccessKeyId)=/

/** Whether a request target is a presigned S3 URL. */
export function isPresignedTarget(target: string): boolean {
  const mark = target.indexOf('?')
  return mark >= 0 && signedQuery.test(target.slice(mark))
}

/** The AWS SDKs send an invocation id even without credentials. */
export function isS3Request({ headers, url = '' }: IncomingMessage): boolean {
  const { authorization, 'amz-sdk-invocation-id': invocationId } = headers
  if (authorization !== undefined && signedHeader.test(authorization)) return true
  return invocationId !== undefined || isPresignedTarget(url)
}

/** `endpoint` is where S3 is served, if the client may learn it. */
export function notS3Endpoint(endpoint: string | undefined): Fault {
  const advice =
    endpoint ??
    'the S3 port of a coordinator: its option --s3 HOST:PORT sets it, and backpack start prints it (12002 by default)'
  return {
    code: 'NOT_S3_ENDPOINT',
    error: `This port does not serve the S3 API. Set the endpoint to ${advice}`,
  }
}

/** S3 clients show an error only if it is such a document. */
export function s3ErrorDocument({ code, error }: Fault): string {
  return `<?xml version="1.0" encoding="UTF-8"?>\n<Error><Code>${code}</Code><Message>${error}</Message></Error>`
}
