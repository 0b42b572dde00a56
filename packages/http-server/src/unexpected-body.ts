// Checks the body of a request whose route does not read one. A 2xx response would tell the client that its content was used.
import type { IncomingMessage, ServerResponse } from 'node:http'
import { expectsContinue, type Fault } from './request-fault.js'

/** A larger body has content. */
export const placeholderBytesMax = 16
const placeholders: ReadonlySet<string> = new Set(['', '{}', 'null'])

export const unexpectedBody: Fault = {
  code: 'BODY_UNEXPECTED',
  error: 'This operation does not accept a request body. Check the method and the path, or remove the body',
}

/** Whether a body has no content. HTTP libraries send such bodies with requests that have no data. */
export function isPlaceholderBody(body: Buffer): boolean {
  return placeholders.has(body.toString('latin1').trim())
}

export function announcesBody({ headers }: IncomingMessage): boolean {
  return headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0
}

/** Calls `done` once, without a fault if the body is a placeholder. Does not call it if the client disconnects. */
export function checkUnexpectedBody(
  response: ServerResponse,
  timeoutMs: number,
  done: (fault: Fault | undefined) => void,
): void {
  const request = response.req
  if (Number(request.headers['content-length'] ?? 0) > placeholderBytesMax) {
    done(unexpectedBody)
    return
  }
  let body = Buffer.alloc(0)
  const stop = () => {
    clearTimeout(timer)
    request.off('data', onData).off('end', onEnd).off('close', stop)
  }
  const finish = (fault: Fault | undefined) => {
    stop()
    done(fault)
  }
  const onData = (chunk: Buffer) => {
    if (body.length + chunk.length > placeholderBytesMax) finish(unexpectedBody)
    else body = Buffer.concat([body, chunk])
  }
  const onEnd = () => finish(isPlaceholderBody(body) ? undefined : unexpectedBody)
  const timer = setTimeout(finish, timeoutMs, {
    code: 'REQUEST_TOO_SLOW',
    error: 'The announced request body did not arrive in time',
  } as const).unref()
  request.on('data', onData).on('end', onEnd).on('close', stop)
  if (expectsContinue(request)) response.writeContinue()
}
