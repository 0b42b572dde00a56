// Refuses a body that an operation would not use. A 2xx response would tell the client that its content was stored.
import { isPlaceholderBody, placeholderBytesMax, unexpectedBody } from '@backpack/http-server'
import type { ApiRequest } from '../../common/messages.js'
import { parseXml } from '../xml.js'
import { ApiError } from '../../common/api-error.js'
import { wholeNumberIn } from '../../common/target.js'
import { ChunkDecoder } from './chunk-decoder.js'

/** Enough for a region and 50 tags. */
const configurationBytesMax = 32 * 1024
/** For the framing and the trailer of a small aws-chunked body. */
const framingBytesMax = 1024

export function hasBody({ headers }: ApiRequest): boolean {
  return headers.has('transfer-encoding') || Number(headers.get('content-length') ?? 0) > 0
}

/** Throws InvalidRequest if the body has content. */
export async function refuseBody(request: ApiRequest): Promise<void> {
  const body = await smallBodyOf(request, placeholderBytesMax)
  if (body === undefined || !isPlaceholderBody(body))
    throw new ApiError('InvalidRequest', unexpectedBody.error)
}

/** Throws InvalidRequest unless the body is empty or a CreateBucketConfiguration. Every region is accepted, so nothing in it is used. */
export async function checkBucketConfiguration(request: ApiRequest): Promise<void> {
  const body = await smallBodyOf(request, configurationBytesMax)
  if (body === undefined) throw pathStyleRequired()
  if (body.length === 0) return
  await parseXml(body, 'CreateBucketConfiguration').catch(() => {
    throw pathStyleRequired()
  })
}

/** An SDK that puts the bucket into the host name sends `/<key>`, which here is the path of a bucket. */
export function pathStyleRequired(): ApiError {
  return new ApiError(
    'InvalidRequest',
    'This looks like a request for an object, but its path names only a bucket. ' +
      'Use path-style addresses, /BUCKET/KEY (forcePathStyle: true in the AWS SDK), or start the server with --s3-domain. ' +
      'CreateBucket accepts no body but a CreateBucketConfiguration.',
  )
}

/** Without aws-chunked framing. Undefined if it is larger than `bytesMax`. Signatures are not verified, because the body is not used. */
async function smallBodyOf({ headers, body }: ApiRequest, bytesMax: number): Promise<Buffer | undefined> {
  const sizeBytes = wholeNumberIn(headers, 'x-amz-decoded-content-length')
  const isFramed = sizeBytes !== undefined
  const sentBytesMax = bytesMax + (isFramed ? framingBytesMax : 0)
  if (Number(headers.get('content-length') ?? 0) > sentBytesMax || (sizeBytes ?? 0) > bytesMax)
    return undefined
  const chunks: Buffer[] = []
  let sentBytes = 0
  for await (const chunk of body.parts()) {
    sentBytes += chunk.length
    if (sentBytes > sentBytesMax) return undefined
    chunks.push(chunk)
  }
  const sent = Buffer.concat(chunks)
  if (!isFramed) return sent
  const decoder = new ChunkDecoder({ sizeBytes, chain: undefined })
  const data = decoder.decode(sent)
  decoder.end()
  return data
}
