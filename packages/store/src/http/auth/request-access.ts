// Decides who may send which request to this daemon. With a cluster secret, only those who have it can change anything. Reads may
// need a signature or a link. Without these options everything is allowed. With them, every target is protected unless it is
// listed here as open.
import {
  checkDaemonSignature,
  type DaemonRequest,
  metadataToSign,
  type ExpectedMac,
  fenceHeader,
  followsBody,
  identityTarget,
  protocolNumber,
  proveIdentity,
  type Secret,
  type SignatureCheck,
  daemonSignatureHeader,
} from '@backpack/protocol'
import { parseSecret, SecretError } from '@backpack/system'
import type { IncomingHttpHeaders } from 'node:http'
import { StoreError } from '../../errors.js'
import { undeleteTarget } from '../blob-target.js'
import { checkLink, checkRedirectHeaders, linkKeys, type LinkState, parseLink } from './redirect-link.js'

/** Monitoring uses these targets. They show no blob. */
const openTargets: ReadonlySet<string> = new Set(['/stats', '/-/live', '/-/ready', '/-/stats', '/-/metrics'])

export interface AccessOptions {
  /** Signatures and links for another store are refused. */
  readonly storeUuid?: string | undefined
  readonly clusterSecret?: string | undefined
  readonly redirectToken?: string | undefined
  readonly refuseUnsignedReads?: boolean | undefined
}

/** A request as it was received. */
export interface AccessRequest {
  readonly method: string
  /** The request target without decoding. */
  readonly target: string
  readonly headers: IncomingHttpHeaders
  /** Names and values in turn, as node:http gives them. */
  readonly rawHeaders: readonly string[]
  /** Set for a call from this process. It counts as signed, with this checksum of its body. */
  readonly direct?: { readonly checksum: string | undefined } | undefined
}

/** What the routes must know about a request that was allowed. */
export interface Permit {
  /** The target without the query of a link. */
  readonly target: string
  /** The CRC-32 of the body according to the signer; undefined if none was given. */
  readonly checksum: number | undefined
  /** The MAC of the body according to the signer; undefined if none was given. */
  readonly seal?: ExpectedMac | undefined
  /** The response is private to this client: a link or a signature authorized it. */
  readonly personal?: boolean
  /** The response of an open target must not name any blob. */
  readonly withoutNames?: boolean
  /** A write that anybody may have sent, because the store has no cluster secret. */
  readonly isAnonymous?: boolean
}

/** A PUT as the fast path reads it. */
export interface PlainPut extends Omit<DaemonRequest, 'method' | 'checksum' | 'seal' | 'storeUuid'> {
  readonly signature: string | undefined
}

/** The targets of photos in buckets also have this prefix. */
const reservedSpelling = /^\/(?:-|%2d)(?:\/|%2f)/i

export class RequestAccess {
  readonly #storeUuid: string | undefined
  readonly #clusterSecret: Secret | undefined
  readonly #linkKeys: readonly Secret[] | undefined
  readonly #refuseUnsignedReads: boolean

  /** Throws INVALID_OPTIONS. The error does not show the secrets. */
  constructor({ storeUuid, clusterSecret, redirectToken, refuseUnsignedReads = false }: AccessOptions) {
    this.#storeUuid = storeUuid
    this.#clusterSecret = secretOf(clusterSecret, 'clusterSecret')
    const token = secretOf(redirectToken, 'redirectToken')
    this.#linkKeys = token === undefined ? undefined : linkKeys(token, storeUuid)
    this.#refuseUnsignedReads = refuseUnsignedReads
    if (refuseUnsignedReads && clusterSecret === undefined && redirectToken === undefined) {
      throw new StoreError(
        'INVALID_OPTIONS',
        'refuseUnsignedReads needs a clusterSecret or a redirectToken, or no client could read',
      )
    }
  }

  /** True if no request needs a check. */
  get isOpen(): boolean {
    return this.#clusterSecret === undefined && this.#linkKeys === undefined
  }

  /**
   * Throws SIGNATURE_REQUIRED, SIGNATURE_INVALID, VERSION_REQUIRED, LINK_INVALID and LINK_EXPIRED. For a link it also throws the
   * errors of decodeTarget().
   */
  permit(request: AccessRequest): Permit {
    const { method, target } = request
    if (method === 'GET' || method === 'HEAD') {
      return this.#permitRead(request)
    }
    if (this.#clusterSecret === undefined)
      return { target, checksum: undefined, isAnonymous: request.direct === undefined }
    const { checksum, seal } = this.#checkSignature(this.#clusterSecret, request)
    const hasBody =
      method === 'PUT' || (method === 'POST' && Number(request.headers['content-length'] ?? 0) > 0)
    const mayBeArriving = method === 'PUT' && (request.direct !== undefined || followsBody(seal?.text))
    if (hasBody && checksum === undefined && !mayBeArriving) {
      throw new StoreError(
        'SIGNATURE_INVALID',
        `The signature of a ${method} must include the checksum of its body`,
      )
    }
    // Without a version, the same request sent again would undo every change in between.
    const writes = method === 'PUT' || method === 'DELETE' || target.startsWith(undeleteTarget)
    if (writes && request.headers['x-backpack-version'] === undefined) {
      throw new StoreError('VERSION_REQUIRED', `A signed ${method} of a blob must include X-Backpack-Version`)
    }
    return { target, checksum: checksum === undefined ? undefined : Number.parseInt(checksum, 16), seal }
  }

  /** For a POST that reads. Throws SIGNATURE_REQUIRED if nobody may read without a link. With a cluster secret, every POST is signed. */
  requireReader(): void {
    if (this.#refuseUnsignedReads && this.#clusterSecret === undefined)
      throw unsigned('Only signed links are served here')
  }

  /** For routes that exist only with a cluster secret, which permit() has then checked. Throws SIGNATURE_REQUIRED. */
  requireSecret(): { secret: Secret; storeUuid: string } {
    const storeUuid = this.#storeUuid
    const secret = this.#clusterSecret
    if (secret === undefined || storeUuid === undefined)
      throw unsigned('This needs a store with a cluster secret and a UUID')
    return { secret, storeUuid }
  }

  /** The identity of this store. It has a proof for each cluster secret, because during a rotation a daemon may know only one of the two. */
  identity(
    challenge: string,
  ): Record<'uuid' | 'proof' | 'otherProof', string | undefined> & { protocol: number } {
    const uuid = this.#storeUuid
    const secrets = this.#clusterSecret?.all ?? []
    const [proof, otherProof] = secrets.map((secret) => proveIdentity(secret, uuid ?? '', challenge))
    return { uuid, proof, otherProof, protocol: protocolNumber }
  }

  /** For a GET or HEAD of a blob on the fast path. Returns undefined if the request is refused or may be a link. */
  permitPlainRead(method: string, target: string, headers: IncomingHttpHeaders): Permit | undefined {
    if (this.#linkKeys !== undefined && target.includes('?')) return undefined
    if (!this.#isClosed(reservedSpelling.test(target))) return { target, checksum: undefined }
    try {
      return this.#permitRead({ method, target, headers, rawHeaders: [] })
    } catch {
      return undefined
    }
  }

  /** For the fast path. Returns undefined if the request is refused or needs the full check. */
  permitPlainPut({ signature, ...request }: PlainPut): Permit | undefined {
    const { target } = request
    if (this.#clusterSecret === undefined) return { target, checksum: undefined }
    const checked = checkDaemonSignature(
      this.#clusterSecret,
      { method: 'PUT', storeUuid: this.#storeUuid, ...request },
      { header: signature },
    )
    if (!checked.valid || checked.checksum === undefined || request.version === undefined) return undefined
    return { target, checksum: Number.parseInt(checked.checksum, 16), seal: checked.seal }
  }

  #permitRead(request: AccessRequest): Permit {
    const { target } = request
    const publicPermit = { target, checksum: undefined }
    const [path = ''] = target.split('?', 1)
    if (openTargets.has(path)) return { ...publicPermit, ...this.#permitNames(request) }
    const reserved = reservedSpelling.test(target)
    if (this.#linkKeys !== undefined && !reserved) {
      const link = parseLink(target)
      if (link !== undefined) {
        requireGood(checkLink(this.#linkKeys, link, Date.now()))
        return { ...publicPermit, target: link.target, personal: true }
      }
      const headers = pairsOf(request.rawHeaders)
      const state = checkRedirectHeaders(this.#linkKeys, { target, headers }, Date.now())
      if (state !== undefined) {
        requireGood(state)
        return { ...publicPermit, personal: true }
      }
    }
    if (!this.#isClosed(reserved)) return publicPermit
    if (this.#clusterSecret === undefined) throw unsigned('Only signed links are served here')
    this.#checkSignature(this.#clusterSecret, request)
    return { target, checksum: undefined, personal: true }
  }

  /**
   * A client without the secret may read a blob by name, but not list all names. Routes decode a target, so the digests have many
   * spellings. Every reserved target is protected unless it is listed as open.
   */
  #isClosed(isReserved: boolean): boolean {
    return this.#refuseUnsignedReads || (isReserved && this.#clusterSecret !== undefined)
  }

  /** A client that may not list the names in a digest does not see them elsewhere either. */
  #permitNames(request: AccessRequest): Pick<Permit, 'personal' | 'withoutNames'> {
    if (this.#clusterSecret === undefined) return { withoutNames: this.#refuseUnsignedReads }
    try {
      this.#checkSignature(this.#clusterSecret, request)
      return { personal: true }
    } catch {
      return { withoutNames: true }
    }
  }

  /** Returns what the signer says about the body. */
  #checkSignature(
    secret: Secret,
    { method, target, headers, direct }: Omit<AccessRequest, 'rawHeaders'>,
  ): Partial<Pick<Extract<SignatureCheck, { valid: true }>, 'checksum' | 'seal'>> {
    if (direct !== undefined) return { checksum: direct.checksum }
    if (headers['transfer-encoding'] !== undefined) {
      throw new StoreError('SIGNATURE_INVALID', 'A signed request must have a Content-Length, or no body')
    }
    const signed = {
      method,
      target,
      storeUuid: this.#storeUuid,
      sizeBytes: Number(headers['content-length'] ?? 0),
      version: textOf(headers['x-backpack-version']),
      contentType: headers['content-type'],
      metadata: method === 'PUT' ? metadataToSign(headers) : undefined,
      fence: textOf(headers[fenceHeader]),
    }
    const checked = checkDaemonSignature(secret, signed, { header: textOf(headers[daemonSignatureHeader]) })
    if (checked.valid) return checked
    switch (checked.reason) {
      case 'missing':
        throw unsigned('This request must be signed with the cluster secret')
      case 'malformed':
        throw new StoreError(
          'SIGNATURE_INVALID',
          'X-Backpack-Signature is not 2:<ms>:<checksum>:<seal>:<signature>',
        )
      case 'wrong':
        throw new StoreError('SIGNATURE_INVALID', 'The signature does not match this request and this store')
      case 'too old or too new':
        // A daemon learns of a wrong clock from the statistics, which it requests only after this proof.
        if (target.startsWith(`${identityTarget}?`)) return {}
        throw new StoreError(
          'SIGNATURE_INVALID',
          'The time of the signature differs from this clock by more than 5 minutes: synchronize the clocks',
        )
    }
  }
}

function secretOf(text: string | undefined, option: string): Secret | undefined {
  if (text === undefined) return undefined
  try {
    return parseSecret(text, option)
  } catch (cause) {
    if (!(cause instanceof SecretError)) throw cause
    throw new StoreError('INVALID_OPTIONS', cause.message, { cause })
  }
}

function unsigned(message: string): StoreError {
  return new StoreError('SIGNATURE_REQUIRED', message)
}

function requireGood(state: LinkState): void {
  if (state === 'wrong') throw new StoreError('LINK_INVALID', 'The signature does not match this link')
  if (state === 'expired') throw new StoreError('LINK_EXPIRED', 'This link has expired')
}

function textOf(value: string | string[] | undefined): string | undefined {
  return Array.isArray(value) ? value.join(', ') : value
}

function pairsOf(rawHeaders: readonly string[]): [string, string][] {
  const pairs: [string, string][] = []
  for (let at = 0; at + 1 < rawHeaders.length; at += 2) {
    pairs.push([rawHeaders[at] ?? '', rawHeaders[at + 1] ?? ''])
  }
  return pairs
}
