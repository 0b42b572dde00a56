// Coordinators and replicators sign their requests to a store with the cluster secret, and the store checks the signature. It is
// sent in one header: `X-Backpack-Signature: 2:<unix ms>:<checksum>:<MAC>:<128 hex digits>`. It covers everything that decides
// what the request does, and which store it is for. So a request cannot be replayed for another store, blob, version or body.
// A store that has no UUID gets the first form, `<unix ms>:<checksum>:<128 hex digits>`, without store and MAC. The
// functions are pure except for the clock.
import { type ExpectedMac, followsBody } from './body-mac.js'
import { derivedKey, isSignatureOf, signText } from './hmac.js'
import type { Secret } from './secret.js'

export const daemonSignatureHeader = 'x-backpack-signature'

/** A request is refused if its time is further away from now than this, in the past or in the future. */
export const signatureWindowMs = 5 * 60_000

const headerPattern = /^(2:)?(\d{10,15}):([0-9a-f]{8}|-):(?:([0-9a-f]{56}|[0-9a-f]{24}|-):)?([0-9a-f]{128})$/

export interface DaemonRequest {
  readonly method: string
  /** The request target as it is sent, not decoded. */
  readonly target: string
  /** The size of the body; 0 if there is no body. */
  readonly sizeBytes: number
  /** The CRC-32 of the body as eight hex digits; undefined if there is no body, or its MAC follows it. */
  readonly checksum: string | undefined
  /** See BodyMac. Undefined if there is no body, or no `storeUuid`. */
  readonly seal?: string | undefined
  /** X-Backpack-Version; undefined when it is not sent. */
  readonly version: string | undefined
  /** Content-Type; undefined when it is not sent. */
  readonly contentType: string | undefined
  /** See metadataToSign(). Undefined if the request has no metadata. */
  readonly metadata?: string | undefined
  /** X-Backpack-Fence; undefined when it is not sent. */
  readonly fence?: string | undefined
  /** Undefined: the store has none. */
  readonly storeUuid?: string | undefined
}

/** Returns the value of the header for a request that is signed at `nowMs` (ms since 1970). */
export function signDaemonRequest(secret: Secret, request: DaemonRequest, nowMs = Date.now()): string {
  const { checksum = '-', seal = '-', storeUuid } = request
  const signature = signText(keyFor(secret, storeUuid), textOf(request, nowMs))
  return storeUuid === undefined
    ? `${nowMs}:${checksum}:${signature}`
    : `2:${nowMs}:${checksum}:${seal}:${signature}`
}

/** `checksum` and `seal` (the MAC) are the signer's. Whoever receives the body must compare them with it. */
export type SignatureCheck =
  | {
      readonly valid: true
      readonly checksum: string | undefined
      /** Always there for a body in the second form. */
      readonly seal: ExpectedMac | undefined
    }
  | { readonly valid: false; readonly reason: 'missing' | 'malformed' | 'wrong' | 'too old or too new' }

/**
 * Checks the header against the other parts of the request as they were received, and against the UUID of the store that received
 * it. It does not look at the body.
 */
export function checkDaemonSignature(
  secret: Secret,
  request: Omit<DaemonRequest, 'checksum' | 'seal'>,
  { header, nowMs = Date.now() }: { readonly header: string | undefined; readonly nowMs?: number },
): SignatureCheck {
  if (header === undefined) return { valid: false, reason: 'missing' }
  const [, second, time = '', sum = '', macField, signature = ''] = headerPattern.exec(header) ?? []
  if (signature === '' || (second === undefined) !== (macField === undefined)) {
    return { valid: false, reason: 'malformed' }
  }
  const checksum = sum === '-' ? undefined : sum
  const seal = macField === '-' ? undefined : macField
  // A body without a MAC could be any body of this checksum.
  if (second !== undefined && (checksum === undefined) !== (seal === undefined || followsBody(seal))) {
    return { valid: false, reason: 'malformed' }
  }
  const signedAtMs = Number(time)
  const storeUuid = second === undefined ? undefined : (request.storeUuid ?? '')
  const text = textOf({ ...request, checksum, seal, storeUuid }, signedAtMs)
  const signer = secret.all.find((each) => isSignatureOf(keyFor(each, storeUuid), text, signature))
  if (signer === undefined) return { valid: false, reason: 'wrong' }
  if (Math.abs(nowMs - signedAtMs) > signatureWindowMs) return { valid: false, reason: 'too old or too new' }
  return { valid: true, checksum, seal: seal === undefined ? undefined : { secret: signer, text: seal } }
}

function keyFor(secret: Secret, storeUuid: string | undefined): Secret {
  return storeUuid === undefined ? secret : derivedKey(secret, 'request', storeUuid)
}

function textOf(request: DaemonRequest, atMs: number): string {
  const { method, target, sizeBytes, checksum = '-', seal = '-', version, contentType, storeUuid } = request
  const fields = [method, target, sizeBytes, checksum, headerPart(version), headerPart(contentType)]
  if (request.metadata !== undefined) fields.push(request.metadata)
  if (request.fence !== undefined) fields.push(`fence=${request.fence}`)
  return storeUuid === undefined
    ? ['backpack-daemon-1', atMs, ...fields].join('\n')
    : ['backpack-daemon-2', atMs, seal, ...fields].join('\n')
}

/** A missing header becomes `-`. No value can look like that, because every value gets a `=` in front. */
function headerPart(value: string | undefined): string {
  return value === undefined ? '-' : `=${value}`
}

/** `GET /-/identity?challenge=<32 hex digits>` */
export const identityTarget = '/-/identity'
export const challengePattern = /^[0-9a-f]{32}$/
/** Lower-case, as randomUUID() makes it. */
export const storeUuidPattern = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/

/** A store proves who it is. Only a daemon with the cluster secret can respond to the challenge. */
export function proveIdentity(secret: Secret, storeUuid: string, challenge: string): string {
  return signText(derivedKey(secret, 'identity', storeUuid), challenge)
}

export function isProofOf(
  secret: Secret,
  { storeUuid, proof }: { readonly storeUuid: string; readonly proof: string },
  challenge: string,
): boolean {
  return secret.all.some((each) => isSignatureOf(derivedKey(each, 'identity', storeUuid), challenge, proof))
}
