// Transfers one blob to or from a daemon over HTTP, and compares it with the checksum in the ETag.
import { CliError } from '@backpack/command-line'
import { type BlobMetadata, codeOf, crc32, parseEtag } from '@backpack/protocol'
import { metadataOfResponse, type NodeResponse, readText } from '@backpack/store-client'
import { pipeline as pipe, type Readable, Transform, type Writable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import {
  type BlobAddress,
  type Daemon,
  errorBodyBytesMax,
  errorResponseText,
  headersOf,
  noMetadata,
  type PhotoMetadata,
  showAddress,
  systemErrorOf,
} from '@backpack/transfer'

const unreachable: Record<string, string> = {
  ECONNREFUSED: 'nothing listens there',
  ENOTFOUND: 'there is no such host',
  EAI_AGAIN: 'its name cannot be resolved',
  EHOSTUNREACH: 'there is no route to that host',
  ENETUNREACH: 'there is no route to that network',
  ETIMEDOUT: 'it does not respond',
}

const brokenConnection = /^(ECONNRESET|ECONNABORTED|EPIPE|HPE_.*|UND_ERR_.*|ERR_SSL_.*)$/

export interface Transfer {
  readonly daemon: Daemon
  readonly address: BlobAddress
  readonly signal: AbortSignal
  /** Called for each chunk that was transferred, with its size. */
  readonly onBytes: (bytes: number) => void
}

export interface PutTransfer extends Transfer {
  readonly sizeBytes: number
  readonly contentType: string | undefined
  readonly metadata?: PhotoMetadata
  /** CRC-32 of the body as eight hex digits. It is needed for signing. */
  readonly checksum: string | undefined
}

export interface TransferResponse {
  readonly status: number
  /** The header's value. Undefined if there is none. */
  header(name: string): string | undefined
  /** The metadata that is stored with the blob. */
  readonly metadata: BlobMetadata
}

/**
 * PUTs a body of exactly `sizeBytes`. Throws CliError if the daemon is unreachable, rejects the blob, or has stored bytes with
 * another checksum.
 */
export async function putBlob(
  open: () => Readable,
  { daemon, address, signal, onBytes, sizeBytes, contentType, metadata = noMetadata, checksum }: PutTransfer,
): Promise<TransferResponse> {
  let sum = new Checksum(onBytes)
  const openCounted = () => {
    sum = new Checksum(onBytes)
    // A reader of `sum` gets the errors of the source.
    return pipe(open(), sum, () => undefined)
  }
  const pending = daemon.request({
    method: 'PUT',
    target: address.target,
    headers: { ...headersOf(metadata), ...(contentType !== undefined && { 'Content-Type': contentType }) },
    body: { sizeBytes, open: openCounted },
    checksum,
    signal,
  })
  const response = await pending.catch((error: unknown) => {
    throw explainConnection(error, address)
  })
  const result = responseOf(response)
  const text = await readText(response.body, errorBodyBytesMax)
  const { status } = result
  if (status !== 200 && status !== 201 && status !== 204) throw responseError(status, text)
  checkSum(result, sum.value)
  return result
}

/** GETs a blob or a range of it, and writes it to the stream that `makeSink` returns. Throws CliError like putBlob(). */
export async function getBlob(
  { daemon, address, signal, onBytes, range }: Transfer & { range: string | undefined },
  makeSink: (result: TransferResponse) => Writable,
): Promise<TransferResponse> {
  const headers = range === undefined ? {} : { Range: `bytes=${range}` }
  const pending = daemon.request({ method: 'GET', target: address.target, headers, signal })
  const response = await pending.catch((error: unknown) => {
    throw explainConnection(error, address)
  })
  const result = responseOf(response)
  const { status } = result
  if (status !== 200 && status !== 206)
    throw responseError(status, await readText(response.body, errorBodyBytesMax))
  let sink: Writable
  try {
    sink = makeSink(result)
  } catch (error) {
    response.body.destroy()
    throw error
  }
  const sum = new Checksum(onBytes)
  try {
    // Standard output stays open, because more may be printed later.
    await pipeline(response.body, sum, sink, { end: sink !== process.stdout })
  } catch (error) {
    throw explainConnection(error, address)
  }
  if (status === 200) checkSum(result, sum.value)
  return result
}

function responseOf({ status, headers }: NodeResponse): TransferResponse {
  return {
    status,
    metadata: metadataOfResponse(headers),
    header: (name) => {
      const value = headers[name]
      return Array.isArray(value) ? value[0] : value
    },
  }
}

/** Returns an error unchanged if it is not about the connection, such as a full disk, a closed pipe or an abort. */
function explainConnection(thrown: unknown, address: BlobAddress): unknown {
  if (codeOf(thrown) !== 'NODE_AWAY') return thrown
  const error = systemErrorOf(thrown)
  const { code = '', message } = error as NodeJS.ErrnoException
  const reason = unreachable[code]
  if (reason !== undefined) {
    const advice =
      'Start a store with `backpack serve <directory>`, or give the address of a running one with --url.'
    return new CliError(`${address.base.origin} cannot be reached: ${reason}`, { advice, cause: error })
  }
  if (!brokenConnection.test(code)) return error
  return new CliError(`${showAddress(address)}: the connection broke (${message})`, { cause: error })
}

/** Computes the CRC-32 of the bytes that pass through. */
class Checksum extends Transform {
  value = 0
  readonly #onBytes: (bytes: number) => void

  constructor(onBytes: (bytes: number) => void) {
    super()
    this.#onBytes = onBytes
  }

  override _transform(chunk: Buffer, _encoding: string, done: (error: null, chunk: Buffer) => void): void {
    this.value = crc32(chunk, this.value)
    this.#onBytes(chunk.length)
    done(null, chunk)
  }
}

/** Other daemons of Backpack send no such ETag. Then there is nothing to compare. */
function checkSum(result: TransferResponse, sum: number): void {
  const stored = parseEtag(result.header('etag'))?.checksum
  if (stored === undefined || Number.parseInt(stored, 16) === sum) return
  throw new CliError(`The bytes were damaged in transit: checksum ${sum.toString(16)}, stored ${stored}`)
}

function responseError(status: number, text: string): CliError {
  return new CliError(errorResponseText(status, text))
}
