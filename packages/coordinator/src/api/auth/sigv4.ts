// Verifies AWS Signature Version 4: of a request, and of the chunks and the trailer of its body. Pure.
import type { Secret } from '@backpack/protocol'
import { createHmac, createSecretKey, hash, type KeyObject, timingSafeEqual } from 'node:crypto'
import type { ApiRequest } from '../common/messages.js'
import { ApiError } from '../common/api-error.js'
import { encodeComponent, encodePath, type Target } from '../common/target.js'

export const algorithm = 'AWS4-HMAC-SHA256'
export const emptyHash = hash('sha256', '')

/** The signature fields of a request, before verification. */
export interface Claim {
  readonly user: string
  readonly isLink: boolean
  /** `20130524T000000Z` */
  readonly time: string
  /** `20130524/us-east-1/s3/aws4_request` */
  readonly scope: string
  readonly signedHeaders: readonly string[]
  readonly payloadHash: string
  readonly signature: string
}

export class Signature {
  readonly claim: Claim
  readonly #request: Pick<ApiRequest, 'method' | 'headers'>
  readonly #target: Target
  /** By the text of the token: each access list has its own Secret, and a user may be in a thousand lists. */
  readonly #verdicts = new Map<string, boolean>()
  #stringsToSign: readonly string[] | undefined

  constructor(claim: Claim, request: Pick<ApiRequest, 'method' | 'headers'>, target: Target) {
    this.claim = claim
    this.#request = request
    this.#target = target
  }

  isMadeWith(token: Secret): boolean {
    const verdict = this.#verdicts.get(token.reveal()) ?? this.#verify(token)
    this.#verdicts.set(token.reveal(), verdict)
    return verdict
  }

  #verify(token: Secret): boolean {
    const { scope, signature } = this.claim
    const key = signingKey(token, scope)
    this.#stringsToSign ??= this.#buildStringsToSign()
    return this.#stringsToSign.some((text) => isSignatureOf(key, text, signature))
  }

  /** One for each way in which clients canonicalise this request. Usually there is only one. */
  #buildStringsToSign(): string[] {
    const { time, scope, signedHeaders, payloadHash } = this.claim
    const { method, headers } = this.#request
    const { path, rawPath } = this.#target
    let lines = ''
    for (const name of signedHeaders)
      lines += `${name}:${(headers.get(name) ?? '').replace(/[ \t]+/g, ' ')}\n`
    const rest = `${canonicalQuery(this.#target)}\n${lines}\n${signedHeaders.join(';')}\n${payloadHash}`
    const encoded = encodePath(path)
    const strings: string[] = []
    const add = (canonical: string | Buffer) =>
      strings.push(`${algorithm}\n${time}\n${scope}\n${hash('sha256', canonical)}`)
    // curl signs the path as it was typed.
    for (const signedPath of rawPath === encoded ? [encoded] : [encoded, rawPath]) {
      const canonical = `${method}\n${signedPath}\n${rest}`
      add(canonical)
      // The SDKs for JavaScript and Python sign a header as UTF-8 and send it as Latin-1. Others sign the bytes that they send.
      if (/[\x80-\xff]/.test(canonical)) add(Buffer.from(canonical, 'latin1'))
    }
    return strings
  }
}

function canonicalQuery({ parameters }: Target): string {
  const encoded: string[] = []
  for (const [name, value] of parameters) {
    // A space sorts before every character of a name, which `=` does not.
    if (name !== 'X-Amz-Signature') encoded.push(`${encodeComponent(name)} ${encodeComponent(value)}`)
  }
  return encoded.sort().join('&').replaceAll(' ', '=')
}

/** Each signature in a body covers the one before it, so that no chunk can be moved or left out. Both methods throw SignatureDoesNotMatch. */
export class SignatureChain {
  readonly #key: KeyObject
  readonly #timeAndScope: string
  #previous: string

  constructor({ time, scope, signature }: Pick<Claim, 'time' | 'scope' | 'signature'>, token: Secret) {
    this.#key = signingKey(token, scope)
    this.#timeAndScope = `${time}\n${scope}`
    this.#previous = signature
  }

  checkChunk(dataHash: string, signature: string): void {
    this.#check('PAYLOAD', `${emptyHash}\n${dataHash}`, signature)
  }

  checkTrailer(lines: string, signature: string): void {
    this.#check('TRAILER', hash('sha256', lines), signature)
  }

  #check(kind: string, hashes: string, signature: string): void {
    const text = `${algorithm}-${kind}\n${this.#timeAndScope}\n${this.#previous}\n${hashes}`
    if (!isSignatureOf(this.#key, text, signature)) throw signatureMismatch()
    this.#previous = signature
  }
}

export function signatureMismatch(): ApiError {
  return new ApiError(
    'SignatureDoesNotMatch',
    'The signature does not match. Check the secret key, and that no proxy changes the Host or the target.',
  )
}

function isSignatureOf(key: KeyObject, text: string, signature: string): boolean {
  if (!/^[0-9a-f]{64}$/.test(signature)) return false
  const expected = createHmac('sha256', key).update(text).digest('hex')
  return timingSafeEqual(Buffer.from(expected, 'latin1'), Buffer.from(signature, 'latin1'))
}

/** Links signed on eight different days can be valid at once. Any client can name additional regions. */
const keysPerTokenMax = 32
const signingKeys = new WeakMap<Secret, Map<string, KeyObject>>()

/** A key takes four HMACs to derive, and is good for a day. */
function signingKey(token: Secret, scope: string): KeyObject {
  const keys = signingKeys.get(token) ?? new Map<string, KeyObject>()
  const known = keys.get(scope)
  if (known !== undefined) return known
  let bytes: Buffer = Buffer.from(`AWS4${token.reveal()}`)
  for (const step of scope.split('/')) bytes = createHmac('sha256', bytes).update(step).digest()
  const key = createSecretKey(bytes)
  if (keys.size >= keysPerTokenMax) keys.clear()
  signingKeys.set(token, keys.set(scope, key))
  return key
}
