// The body of a request, without its framing, verified against everything that the headers and trailers declare.
import { digestHeaders, digestsIn } from '@backpack/http-server'
import { crc32, formatChecksum, type XmlElement } from '@backpack/protocol'
import { batchedBytesMax } from '@backpack/store-client'
import { buffer } from 'node:stream/consumers'
import {
  type BodyReceiver,
  hashedAtOnceBytes,
  hashInThread,
  type PutRequest,
  type ReceivedBody,
  slicesOf,
  type UploadSender,
} from '../../../core/index.js'
import { verifiedAnywhere, verifiedIn } from '../../auth/bucket-rights.js'
import { SignatureChain, SignatureV4 } from '../../auth/sigv4.js'
import { ApiError } from '../../common/api-error.js'
import type { ResponseHeaders, HeldBytes, RequestHeaders, ApiRequest } from '../../common/messages.js'
import { wholeNumberIn } from '../../common/target.js'
import { allowedBucket, type Call } from '../call.js'
import { parseXml } from '../xml.js'
import {
  algorithms,
  decodeChecksum,
  decodeDigest,
  type Digester,
  fullChecksum,
  headerOf,
  kindOf,
} from './checksums.js'
import { ChunkDecoder, malformedTrailer } from './chunk-decoder.js'

interface PayloadOptions {
  /** The value from the signature or from x-amz-content-sha256. */
  readonly payloadHash: string
  /** Called if the chunks are signed. */
  readonly chain: () => SignatureChain | undefined
  /** Whether the checksum headers refer to something other than this body. */
  readonly ignoresChecksums: boolean
  /** For a document. The receiver knows the limit for a photo. */
  readonly bytesMax: number
  readonly algorithm: string | undefined
}

interface BodyRules {
  /** The checksum that is computed and stored, whether the request declares it or not. Default: one that it declares. */
  readonly algorithm?: string | undefined
  readonly bytesMax: number
  readonly ignoresChecksums?: boolean
}

interface Check {
  readonly header: string
  /** Undefined if it comes in the trailer. */
  readonly expected: Buffer | undefined
  readonly algorithm: string
}

const hashHeader = 'x-amz-content-sha256'
const signedChunks = /^STREAMING-AWS4-HMAC-SHA256-PAYLOAD(?:-TRAILER)?$/
const checksumHeaders = algorithms.map((algorithm) => ({ algorithm, header: headerOf(algorithm) }))
const noTrailers: ReadonlyMap<string, string> = new Map()

/** Documents are parsed one after the other, so that only one of those in spool files is in memory. */
let parsing: Promise<unknown> = Promise.resolve()

/** The body of PutObject or UploadPart. The bucket calls `receive` when it has admitted the upload. */
export function uploadOf(
  call: Call,
  algorithm?: string,
): { readonly payload: Payload; readonly receive: PutRequest['receive'] } {
  const { headers } = call.request
  if (!headers.has('content-length') && !headers.has('transfer-encoding'))
    throw new ApiError('MissingContentLength', 'An upload needs a Content-Length')
  const payload = payloadOf(call, { bytesMax: Number.POSITIVE_INFINITY, algorithm })
  call.core.receiver.checkSize(payload.sizeBytes)
  const receive: PutRequest['receive'] = async (onArriving, needsMd5, checkSize) => {
    const received = await payload.receive(call.core.receiver, onArriving, needsMd5, checkSize)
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

function payloadOf(call: Call, { bytesMax, algorithm, ignoresChecksums = false }: BodyRules): Payload {
  const { request, signature, core } = call
  const signed = signature?.claim.payloadHash ?? 'UNSIGNED-PAYLOAD'
  const payloadHash =
    signed === 'UNSIGNED-PAYLOAD' ? (request.headers.get('x-amz-content-sha256') ?? signed) : signed
  const chain = () => {
    const entry =
      verifiedIn(allowedBucket(call).access, signature) ?? verifiedAnywhere(core.snapshot(), signature)
    return entry && signature instanceof SignatureV4
      ? new SignatureChain(signature.claim, entry.token)
      : undefined
  }
  return new Payload(request, { payloadHash, chain, ignoresChecksums, bytesMax, algorithm })
}

class Payload {
  /** Without framing. Undefined if the client does not declare it. */
  readonly sizeBytes: number | undefined
  /** The checksums that were verified, for the response. */
  readonly verified: ResponseHeaders = {}
  readonly #request: ApiRequest
  readonly #decoder: ChunkDecoder | undefined
  readonly #checks: Check[] = []
  /** One for each algorithm, however many headers use it. CRC-32 needs none. */
  readonly #digesters = new Map<string, Digester>()
  readonly #bytesMax: number
  /** The algorithm of the checksum that is stored. */
  #algorithm: string | undefined
  #trailers = noTrailers
  #receivedBytes = 0

  /** Throws ApiError if the headers are wrong already. */
  constructor(
    request: ApiRequest,
    { payloadHash, chain, ignoresChecksums, bytesMax, algorithm }: PayloadOptions,
  ) {
    const { headers } = request
    this.#request = request
    this.#bytesMax = bytesMax
    const isSigned = signedChunks.test(payloadHash)
    const isFramed = isSigned || hasUnsignedFrames(payloadHash, headers)
    const sizeBytes = wholeNumberIn(headers, isFramed ? 'x-amz-decoded-content-length' : 'content-length')
    this.sizeBytes = sizeBytes
    this.#checkSize(sizeBytes ?? 0)
    if (isFramed) this.#decoder = new ChunkDecoder({ sizeBytes, chain: isSigned ? chain() : undefined })
    else if (payloadHash !== 'UNSIGNED-PAYLOAD') this.#expectHash(payloadHash)
    this.#expectMd5(headers.get('content-md5'))
    this.#expectDigests(headers)
    if (!ignoresChecksums) this.#expectChecksums(headers)
    this.#algorithm = algorithm ?? this.#algorithm
  }

  /** Whether the request declares a checksum. */
  get hasChecksum(): boolean {
    return this.#algorithm !== undefined
  }

  /** Throws ApiError and the errors of the receiver, and leaves nothing behind then. */
  async receive(
    receiver: BodyReceiver,
    onArriving?: UploadSender['onArriving'],
    needsMd5 = false,
    checkSize?: UploadSender['checkSize'],
  ): Promise<ReceivedBody> {
    const kept = this.#algorithm === 'CRC32' ? undefined : this.#algorithm
    for (const algorithm of [...this.#checks.map((check) => check.algorithm), kept ?? 'CRC32']) {
      const begin =
        algorithm === 'CRC32' || this.#digesters.has(algorithm) ? undefined : kindOf(algorithm).begin
      if (begin !== undefined) this.#digesters.set(algorithm, await begin())
    }
    const { body, client } = this.#request
    const holding = body.hold()
    const received =
      holding === undefined
        ? await receiver.receiveParts(this.#chunks(), this.sizeBytes, {
            client,
            onArriving: kept === undefined ? onArriving : withPlaceholder(onArriving, kept),
            needsMd5: needsMd5 && !this.#digesters.has('MD5'),
            mayBeEmpty: true,
            bytesMax: body.bytesMax,
            checkSize,
          })
        : await this.#whole(await holding, needsMd5)
    try {
      const digests = new Map<string, Buffer>()
      for (const [algorithm, digester] of this.#digesters) digests.set(algorithm, digester.digest())
      const digestOf = (algorithm: string) => digests.get(algorithm) ?? Buffer.from(received.checksum, 'hex')
      for (const check of this.#checks) this.#verify(check, digestOf(check.algorithm))
      if (digests.has('MD5')) Object.assign(received, { md5: digestOf('MD5').toString('hex') })
      if (kept === undefined) return received
      return {
        ...received,
        attributes: { ...received.attributes, checksum: fullChecksum(kept, digestOf(kept)) },
      }
    } catch (error) {
      received.release()
      throw error
    }
  }

  async #whole({ bytes, release }: HeldBytes, needsMd5: boolean): Promise<ReceivedBody> {
    try {
      const inThread = bytes.length > hashedAtOnceBytes ? this.#takeNativeDigesters(needsMd5) : []
      const body = bytes.length > batchedBytesMax ? await this.#dataInLarge(bytes) : this.#dataIn(bytes)
      this.#end()
      for (const [at, hex] of inThread.length === 0 ? [] : (await hashInThread(body, inThread)).entries())
        this.#digesters.set(inThread[at] as string, { update() {}, digest: () => Buffer.from(hex, 'hex') })
      return { sizeBytes: body.length, body, checksum: formatChecksum(crc32(body)), release }
    } catch (error) {
      release()
      throw error
    }
  }

  /** Removes the digesters of node:crypto, and returns their algorithms. */
  #takeNativeDigesters(needsMd5: boolean): string[] {
    const isTaken = (name: string) => this.#digesters.delete(name) || (needsMd5 && name === 'MD5')
    return ['MD5', 'SHA1', 'SHA256', 'SHA512'].filter(isTaken)
  }

  /** Removes the framing in place. */
  async #dataInLarge(bytes: Buffer): Promise<Buffer> {
    if (this.#decoder === undefined && this.#digesters.size === 0) return this.#dataIn(bytes)
    let end = 0
    for await (const slice of slicesOf(bytes)) end += this.#dataIn(slice, bytes.subarray(end)).length
    return bytes.subarray(0, end)
  }

  async *#chunks(): AsyncGenerator<Buffer> {
    for await (const chunk of this.#request.body.parts()) {
      const data = this.#dataIn(chunk)
      if (data.length > 0) yield data
    }
    this.#end()
  }

  #dataIn(bytes: Buffer, into = bytes): Buffer {
    const data = this.#decoder?.decode(bytes, into) ?? bytes
    this.#receivedBytes += data.length
    this.#checkSize(this.#receivedBytes)
    for (const digester of this.#digesters.values()) digester.update(data)
    return data
  }

  #end(): void {
    this.#trailers = this.#decoder?.end() ?? noTrailers
    for (const name of this.#trailers.keys()) {
      if (!trailersNamedIn(this.#request.headers).includes(name)) throw malformedTrailer()
    }
  }

  #checkSize(sizeBytes: number): void {
    if (sizeBytes > this.#bytesMax)
      throw new ApiError('MaxMessageLengthExceeded', `This document must not exceed ${this.#bytesMax} bytes`)
  }

  #expectHash(text: string): void {
    if (!/^[0-9a-f]{64}$/i.test(text))
      throw new ApiError(
        'InvalidArgument',
        `${hashHeader} must be a SHA-256, UNSIGNED-PAYLOAD or a known STREAMING-… value`,
      )
    this.#checks.push({
      header: hashHeader,
      expected: Buffer.from(text, 'hex'),
      algorithm: 'SHA256',
    })
  }

  #expectMd5(text: string | undefined): void {
    if (text === undefined) return
    const expected = decodeDigest(text, 16)
    if (expected === undefined) throw new ApiError('InvalidDigest', 'Content-MD5 must be 16 bytes in base64')
    this.#checks.push({ header: 'Content-MD5', expected, algorithm: 'MD5' })
  }

  #expectDigests(headers: RequestHeaders): void {
    for (const header of digestHeaders) {
      const text = header === 'content-md5' ? undefined : headers.get(header)
      if (text === undefined) continue
      for (const { algorithm, value } of digestsIn(header, text) ?? [])
        this.#checks.push({ header, expected: value, algorithm: algorithm.toUpperCase() })
    }
  }

  #expectChecksums(headers: RequestHeaders): void {
    const trailing = trailersNamedIn(headers)
    for (const name of trailing) kindOf(name.replace('x-amz-checksum-', ''))
    for (const { header, algorithm } of checksumHeaders) {
      const text = headers.get(header)
      const isTrailing = trailing.includes(header)
      if (text !== undefined)
        this.#checks.push({ header, expected: decodeChecksum(algorithm, text), algorithm })
      if (isTrailing) this.#checks.push({ header, expected: undefined, algorithm })
      // Of several, the last is stored: CRC-32, which every object has anyway, is the first.
      if (text !== undefined || isTrailing) this.#algorithm = algorithm
    }
  }

  #verify({ header, expected, algorithm }: Check, found: Buffer): void {
    const trailer = this.#trailers.get(header)
    if (expected === undefined && trailer === undefined) throw malformedTrailer()
    if (!found.equals(expected ?? decodeChecksum(algorithm, trailer ?? ''))) {
      const code = header === hashHeader ? 'XAmzContentSHA256Mismatch' : 'BadDigest'
      throw new ApiError(code, `The body does not match its ${header}: send it again`)
    }
    if (header.startsWith('x-amz-checksum-')) this.verified[header] = found.toString('base64')
  }
}

/** With a checksum of the right length, a large body can be sent to the stores while it arrives. */
function withPlaceholder(
  onArriving: UploadSender['onArriving'],
  algorithm: string,
): UploadSender['onArriving'] {
  const checksum = fullChecksum(algorithm, Buffer.alloc(kindOf(algorithm).sizeBytes))
  return (
    onArriving &&
    ((arriving) => onArriving({ ...arriving, attributes: { ...arriving.attributes, checksum } }))
  )
}

/** An anonymous client sends no x-amz-content-sha256 that could declare the framing. */
function hasUnsignedFrames(payloadHash: string, headers: RequestHeaders): boolean {
  if (payloadHash !== 'UNSIGNED-PAYLOAD') return payloadHash === 'STREAMING-UNSIGNED-PAYLOAD-TRAILER'
  const isDescribed = headers.has('x-amz-decoded-content-length') || headers.has('x-amz-trailer')
  return isDescribed && /aws-chunked/i.test(headers.get('content-encoding') ?? '')
}

function trailersNamedIn(headers: RequestHeaders): readonly string[] {
  return (
    headers
      .get('x-amz-trailer')
      ?.toLowerCase()
      .match(/[^, \t]+/g) ?? []
  )
}
