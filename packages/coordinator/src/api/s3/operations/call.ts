// The argument of every operation, and helpers to access the bucket and the body.
import type { NamedBucket } from '@backpack/cluster-model'
import { buffer } from 'node:stream/consumers'
import type { Core, CoreBucket, PutRequest } from '../../../core/index.js'
import { checkRight, type Right, verifiedAnywhere, verifiedIn } from '../../auth/bucket-rights.js'
import { type Signature, SignatureChain } from '../../auth/sigv4.js'
import { ApiError } from '../../common/api-error.js'
import type { ApiRequest } from '../../common/messages.js'
import type { Target } from '../../common/target.js'
import { Payload } from '../body/payload.js'
import { parseXml, type XmlElement } from '../xml.js'

export interface Call {
  readonly core: Core
  /** Its headers include those that a link has in its query. */
  readonly request: ApiRequest
  readonly target: Target
  /** Undefined if the request is anonymous. */
  readonly signature: Signature | undefined
  /** The permission that the operation needs on the bucket. Undefined if it checks access itself. */
  readonly right: Right | undefined
}

/** Checks the sender's permission against the current model. Throws like checkRight(). */
export function allowedBucket({ core, signature, target, right = 'manage' }: Call): NamedBucket {
  return checkRight(core.snapshot(), signature, target.bucket, right)
}

export function bucketOf({ core, target }: Call): CoreBucket {
  return core.bucket(target.bucket)
}

/** The body of PutObject or UploadPart. The bucket calls `receive` when it has admitted the upload. */
export function uploadOf(call: Call): { readonly payload: Payload; readonly receive: PutRequest['receive'] } {
  const { headers } = call.request
  if (!headers.has('content-length') && !headers.has('transfer-encoding'))
    throw new ApiError('MissingContentLength', 'An upload needs a Content-Length')
  const payload = payloadOf(call, { bytesMax: Number.POSITIVE_INFINITY })
  call.core.receiver.checkSize(payload.sizeBytes)
  const receive: PutRequest['receive'] = async (onArriving) => {
    const received = await payload.receive(call.core.receiver, onArriving)
    try {
      // The user may have lost the permission while the body was arriving.
      allowedBucket(call)
      return received
    } catch (error) {
      received.release()
      throw error
    }
  }
  return { payload, receive }
}

interface BodyRules {
  readonly bytesMax: number
  readonly ignoresChecksums?: boolean
}

/** Documents are parsed one after the other, so that only one of those in spool files is in memory. */
let parsing: Promise<unknown> = Promise.resolve()

/** Receives and checks the body like that of an upload, and parses it. */
export async function documentOf(call: Call, root: string, rules: BodyRules): Promise<XmlElement> {
  const received = await payloadOf(call, rules).receive(call.core.receiver)
  try {
    allowedBucket(call)
    const { body } = received
    if (Buffer.isBuffer(body) && body.length <= 32 * 1024) return await parseXml(body, root)
    const parsed = parsing.then(async () =>
      parseXml(Buffer.isBuffer(body) ? body : await buffer(body()), root),
    )
    parsing = Promise.allSettled([parsed]).then(() => undefined)
    return await parsed
  } finally {
    received.release()
  }
}

function payloadOf(call: Call, { bytesMax, ignoresChecksums = false }: BodyRules): Payload {
  const { request, signature, core } = call
  const signed = signature?.claim.payloadHash ?? 'UNSIGNED-PAYLOAD'
  const payloadHash =
    signed === 'UNSIGNED-PAYLOAD' ? (request.headers.get('x-amz-content-sha256') ?? signed) : signed
  const chain = () => {
    const entry =
      verifiedIn(allowedBucket(call).access, signature) ?? verifiedAnywhere(core.snapshot(), signature)
    return entry && signature && new SignatureChain(signature.claim, entry.token)
  }
  return new Payload(request, { payloadHash, chain, ignoresChecksums, bytesMax })
}
