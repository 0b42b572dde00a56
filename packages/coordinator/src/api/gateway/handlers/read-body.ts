// Reads a whole body into memory. It has a size limit and the minimum speed of an upload.
import { buffer } from 'node:stream/consumers'
import { announcedBytes, ClusterError } from '@backpack/protocol'
import { decodeText } from '@backpack/system'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { type GatewayContext, senderOf } from '../gateway-context.js'

interface Exchange {
  readonly request: IncomingMessage
  readonly response: ServerResponse
}

/** Throws REQUEST_INVALID if Content-Length is missing or too large, and what an upload throws for its body. */
export async function readBody(
  context: GatewayContext,
  { request, response }: Exchange,
  sizeBytesMax: number,
): Promise<Buffer> {
  const { headers } = request
  const sizeBytes = announcedBytes(headers) ?? 0
  if (sizeBytes === 0 || sizeBytes > sizeBytesMax) {
    throw new ClusterError(
      'REQUEST_INVALID',
      `A JSON body of 1 to ${sizeBytesMax} bytes, with a Content-Length, is needed`,
    )
  }
  if (headers.expect !== undefined) response.writeContinue()
  const received = await context.core.receiver.receiveRequest(request, sizeBytes, senderOf(context, request))
  try {
    const { body } = received
    return Buffer.isBuffer(body) ? Buffer.from(body) : await buffer(body())
  } finally {
    received.release()
  }
}

/** Throws REQUEST_INVALID if the body is not text. */
export function textOf(body: Buffer): string {
  try {
    return decodeText(body)
  } catch (cause) {
    throw new ClusterError('REQUEST_INVALID', `The body is no text: ${(cause as Error).message}`, { cause })
  }
}

/** Throws REQUEST_INVALID if the text is not JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text) as unknown
  } catch (cause) {
    throw new ClusterError('REQUEST_INVALID', 'The body is not JSON', { cause })
  }
}
