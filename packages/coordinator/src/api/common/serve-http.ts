// Carries a request and its response through node:http.
import { endUnread, expectsContinue, hasEnded, watchAbandonment } from '@backpack/http-server'
import { announcedBytes } from '@backpack/protocol'
import { forwardBody, sinkOf, WholeBody } from '@backpack/store-client'
import { logFailure } from '@backpack/system'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { Readable } from 'node:stream'
import type { Core } from '../../core/index.js'
import { countedStatus, countTraffic } from './count-traffic.js'
import type { RequestBody, RequestHeaders, ApiResponse, ApiRequest } from './messages.js'

/**
 * The checks for slow and stalled clients see progress only when a write completes. With larger writes they would disconnect clients
 * that read above the minimum rate.
 */
const writeBytesMax = 64 * 1024

/** The connections whose current request has had its `100 Continue` from the fast path, which may still hand it over. */
export const continued = new WeakSet<Socket>()

/** Rejects only if `responseOf` does. */
export async function serveHttp(
  core: Core,
  response: ServerResponse,
  responseOf: (request: ApiRequest) => Promise<ApiResponse>,
): Promise<void> {
  const request = response.req
  const { method = '', url: target = '', socket } = request
  const headers = headersOf(request)
  const client = core.proxies.clientOf(socket.remoteAddress, headers.get('x-forwarded-for'))
  const sent: ApiRequest = {
    method,
    target,
    client,
    isTls: 'encrypted' in socket,
    headers,
    body: bodyOf(core, response, client),
    requester: method === 'GET' || method === 'HEAD' ? undefined : core.departures.ofRequest(request),
    hasEnded: () => hasEnded(socket),
    isAbandoned: watchAbandonment(socket),
  }
  const result = await responseOf(sent)
  const { onSent, subject } = result
  if (subject !== undefined) countTraffic(core, response, subject, countedStatus(sent, result))
  if (response.destroyed) onSent?.()
  else if (onSent !== undefined) response.once('close', onSent)
  const body = result.body instanceof WholeBody ? result.body.copyOut() : result.body
  const stream = body instanceof Readable ? body : undefined
  const fail = (error: unknown) => {
    if (!response.destroyed) logBrokenResponse(core, { method, target }, error)
    response.destroy()
  }
  if (stream !== undefined) {
    // forwardBody() reports the error.
    stream.on('error', () => undefined)
    if (response.destroyed) stream.destroy()
    else response.once('close', () => stream.destroy())
  }
  try {
    endUnread(request, response)
    response.writeHead(result.status, result.headers)
    if (stream === undefined) response.end(body)
    else void sendStream(stream, response).catch(fail)
  } catch (error) {
    fail(error)
  }
}

async function sendStream(stream: Readable, response: ServerResponse): Promise<void> {
  const write = (bytes: Buffer, onFlushed: () => void) => {
    response.write(bytes.subarray(0, writeBytesMax), (error) => {
      if (error || bytes.length <= writeBytesMax) onFlushed()
      else write(bytes.subarray(writeBytesMax), onFlushed)
    })
    // node:http keeps every chunk at least until the next tick.
    return false
  }
  await forwardBody(
    stream,
    sinkOf({ write, isGone: () => response.destroyed }, () => stream.destroy()),
  )
  response.end()
}

export function logBrokenResponse(
  { log }: Core,
  { method, target }: Pick<ApiRequest, 'method' | 'target'>,
  error: unknown,
): void {
  logFailure(log, error, { method, target: target.split('?')[0] }, 'response was interrupted')
}

/** node:http drops some repeated headers and joins others with a space, but a signature covers them as they were sent. */
export function headersOf({ rawHeaders }: IncomingMessage): RequestHeaders {
  const headers = new Map<string, string>()
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const name = (rawHeaders[at] as string).toLowerCase()
    const value = rawHeaders[at + 1] as string
    const before = headers.get(name)
    headers.set(name, before === undefined ? value : `${before},${value}`)
  }
  return headers
}

function bodyOf({ receiver, limits }: Core, response: ServerResponse, client: string): RequestBody {
  const request = response.req
  const hasContinued = continued.delete(request.socket)
  const begin = () => {
    // In S3 this header covers the body without its framing, so the body reader must not check it.
    request.headers['content-md5'] = undefined
    if (expectsContinue(request) && !hasContinued) response.writeContinue()
  }
  return {
    hold() {
      const sizeBytes = announcedBytes(request.headers)
      // A larger body is hashed as it arrives, so that it does not block other requests.
      if (sizeBytes === undefined || sizeBytes > limits.memoryBodyBytesMax) return undefined
      const release = receiver.tryHold(client, sizeBytes)
      if (release === undefined) return undefined
      begin()
      return receiver.bodies.collect(request, sizeBytes).then(
        (bytes) => ({ bytes, release }),
        (error: unknown) => {
          release()
          throw error
        },
      )
    },
    parts() {
      begin()
      return receiver.bodies.chunks(request)
    },
  }
}
