// A copy or a completion can take longer than clients wait for a response. Like S3, Backpack then sends 200 and spaces, and later the
// result or the error as the rest of the body.
import { within } from '@backpack/system'
import { Readable } from 'node:stream'
import type { ApiResponse } from '../common/messages.js'
import type { Call } from './call.js'
import { xmlDeclaration, xmlType } from './xml.js'

const space = Buffer.from(' ')

export interface PendingResponse extends ApiResponse {
  /** Only its body is sent, an XML document in a Buffer. */
  readonly pending?: Promise<ApiResponse>
}

/** Call it when the body of the request has been read. Settles like `work` if that is quick. */
export async function keptAlive({ core }: Call, work: Promise<ApiResponse>): Promise<PendingResponse> {
  // Without this header, nginx would hold the spaces back.
  const headers = { 'Content-Type': xmlType, 'X-Accel-Buffering': 'no' }
  return (await within(core.limits.copyQuietMs, work)) ?? { status: 200, headers, pending: work }
}

/** `pending` must not reject. */
export function bodyOfPending(pending: Promise<ApiResponse>, everyMs: number): Readable {
  async function* chunks() {
    // XML allows no space before its declaration.
    yield Buffer.from(xmlDeclaration)
    let response: ApiResponse | undefined
    while ((response = await within(everyMs, pending)) === undefined) yield space
    yield (response.body as Buffer).subarray(xmlDeclaration.length)
  }
  return Readable.from(chunks(), { objectMode: false })
}
