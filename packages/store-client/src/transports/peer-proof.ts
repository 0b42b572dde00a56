// Any program can take the port of a store that is down. So with a cluster secret, a new connection carries no request until its peer
// has proved that it is the store. Without a secret, the peer only must not report another UUID, as a store without its disk does.
// docs/design/formats/signatures.md has the exchange.
import {
  daemonSignatureHeader,
  describeOtherProtocol,
  identityTarget,
  isProofOf,
  protocolHeader,
  protocolNumber,
  type Secret,
  signDaemonRequest,
  storeUuidPattern,
  unreportedProtocol,
} from '@backpack/protocol'
import { parseJson } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import * as z from 'zod'

const responseBytesMax = 8 * 1024

const identitySchema = z.object({
  uuid: z.string().regex(storeUuidPattern).optional(),
  proof: z.string(),
  otherProof: z.string().optional(),
})
const uuidSchema = identitySchema.pick({ uuid: true }).catch({})
const protocolSchema = z.object({ protocol: z.int() }).catch({ protocol: unreportedProtocol })

export interface ExpectedPeer {
  readonly secret?: Secret | undefined
  /** Undefined: any store that has the secret. */
  readonly storeUuid?: string | undefined
}

/** The peer has proved nothing, so it counts as unreachable. But a command can tell its user to check the secret. */
export class SecretRejected extends Error {}

/** Without a secret: the peer may be used, but on a new connection. It reports no UUID, or closes this one. */
export class PeerUnchecked extends Error {}

/** Takes the JSON of a store's identity or statistics. Returns why the store must not be used, if it has another protocol number. */
export function protocolMismatchIn(json: unknown): string | undefined {
  const { protocol } = protocolSchema.parse(json)
  return protocol === protocolNumber ? undefined : describeOtherProtocol('it', protocol)
}

/** Without a secret, the peer is the node of the configuration, which many requests share. */
const keys = new WeakMap<ExpectedPeer, string>()

/** Requests may share a connection only if they have the same key. */
export function connectionKeyOf(url: string, peer: ExpectedPeer | undefined): string {
  if (peer === undefined) return url
  if (peer.secret !== undefined) return `${url} ${peer.storeUuid ?? 'any'}`
  return keys.get(peer) ?? keys.getOrInsert(peer, `${url} ${peer.storeUuid}`)
}

/** The exchange on one connection. It does no I/O. */
export class PeerProof {
  readonly target: string
  readonly #peer: ExpectedPeer
  readonly #challenge = randomBytes(16).toString('hex')
  #received = ''

  constructor(peer: ExpectedPeer) {
    this.#peer = peer
    this.target = `${identityTarget}?challenge=${this.#challenge}`
  }

  /** Its signature is valid at every store, but only for this challenge. */
  requestTo(url: string): string {
    const { target } = this
    const start = `GET ${target} HTTP/1.1\r\nhost: ${new URL(url).host}\r\n`
    if (this.#peer.secret === undefined) return `${start}\r\n`
    const none = { sizeBytes: 0, checksum: undefined, version: undefined, contentType: undefined }
    const signature = signDaemonRequest(this.#peer.secret, { method: 'GET', target, ...none })
    return `${start}${protocolHeader}: ${protocolNumber}\r\n${daemonSignatureHeader}: ${signature}\r\n\r\n`
  }

  /** Takes the next bytes of the response. Returns whether it is complete, or an error if the connection must not be used. */
  add(bytes: Buffer): boolean | Error {
    this.#received += bytes.toString('latin1')
    const body = this.#received.length > responseBytesMax ? '' : bodyOf(this.#received)
    if (body === undefined) return false
    const json = parseJson(body)
    if (this.#peer.secret === undefined) return this.#checkUuid(json)
    const proven = this.identityIn(json)
    if (this.#received.startsWith('HTTP/1.1 403')) return new SecretRejected('it rejects this cluster secret')
    if (proven === undefined)
      return new Error('the program at this address has not proved that it has the same cluster secret')
    const mismatch = protocolMismatchIn(json)
    if (mismatch !== undefined) return new Error(mismatch)
    const { storeUuid = proven.storeUuid } = this.#peer
    return storeUuid === proven.storeUuid || new Error('another store has this address')
  }

  #checkUuid(json: unknown): true | Error {
    if (/^HTTP\S+ 50[234]/.test(this.#received)) return new Error('it is unavailable')
    const { uuid } = uuidSchema.parse(json)
    if (uuid !== undefined && uuid !== this.#peer.storeUuid)
      return new Error('another store has this address')
    return (uuid !== undefined && !/^connection:\s*close/im.test(this.#received)) || new PeerUnchecked()
  }

  /** Undefined unless the JSON of the response proves the secret. A store whose disk was too full to save a UUID has none. */
  identityIn(json: unknown): { readonly storeUuid: string | undefined } | undefined {
    const { success, data } = identitySchema.safeParse(json)
    const { secret } = this.#peer
    if (!success || secret === undefined) return undefined
    const isValid = (proof = '') => isProofOf(secret, { storeUuid: data.uuid ?? '', proof }, this.#challenge)
    return isValid(data.proof) || isValid(data.otherProof) ? { storeUuid: data.uuid } : undefined
  }
}

/** Undefined while the response is incomplete, and empty if it is no success. A proxy may send the JSON, which has no line break, in chunks. */
function bodyOf(response: string): string | undefined {
  if (!'HTTP/1.1 200'.startsWith(response.slice(0, 12))) return ''
  const headEnd = response.indexOf('\r\n\r\n')
  if (headEnd < 0) return undefined
  const [head, body] = [response.slice(0, headEnd), response.slice(headEnd + 4)]
  if (/^transfer-encoding:/im.test(head))
    return body.endsWith('0\r\n\r\n') ? body.replaceAll(/(?:^|\r\n)[\da-f]+\r\n/gi, '') : undefined
  return body.length < Number(/^content-length:\s*(\d+)/im.exec(head)?.[1] ?? 0) ? undefined : body
}
