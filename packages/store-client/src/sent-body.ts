// The body of a request on its way to a node. It tells who is silent: the node that does not take the next piece, or the source
// that does not deliver it. The source has its own deadlines.
import { Readable } from 'node:stream'
import { BodyMac, macTagBytes, type Secret } from '@backpack/protocol'
import { exactBody } from './exact-body.js'
import type { ResendableBody } from './node-client.js'

/** Larger bodies are sent in pieces of this size, to see whether the node takes them. */
const pieceBytes = 256 * 1024
const nothing = Buffer.alloc(0)

/** Called with true when the node has to act next, else with false. */
export type NodesTurn = (its: boolean) => void

export class SentBody {
  readonly sizeBytes: number
  /** Undefined if the body is not in memory. */
  readonly pieces: readonly Buffer[] | undefined
  /** The error of the source. The request then fails with it. */
  failure: unknown
  readonly #open: () => Readable
  #source: Readable | undefined
  #sealBehind: BodyMac | undefined
  #destroyed = false

  /** The size is needed only for a stream. */
  constructor(body: ResendableBody | readonly Buffer[], sizeBytes = 0) {
    const pieces =
      typeof body === 'function' ? undefined : (Buffer.isBuffer(body) ? [body] : body).flatMap(piecesOf)
    this.pieces = pieces
    this.sizeBytes = pieces === undefined ? sizeBytes : pieces.reduce((sum, { length }) => sum + length, 0)
    this.#open = typeof body === 'function' ? body : () => Readable.from(pieces ?? [])
  }

  /** Call it before the body is sent. A stream is opened and read one more time for this. */
  seal(secret: Secret): string | Promise<string> {
    if (this.pieces === undefined) return this.#sealStream(secret)
    const seal = new BodyMac(secret)
    for (const piece of this.pieces) seal.add(piece)
    return seal.finish()
  }

  /** For a stream that cannot be read beforehand: its seal follows it. Returns what the signature must say. */
  sealBehind(secret: Secret): { seal: string; sizeBytes: number } {
    this.#sealBehind = new BodyMac(secret)
    return { seal: this.#sealBehind.nonce, sizeBytes: this.sizeBytes + macTagBytes }
  }

  /** What undici sends: the bytes, or pieces at the node's pace. */
  outgoing(nodesTurn: NodesTurn): Buffer | AsyncIterable<Buffer> {
    const { pieces } = this
    return pieces !== undefined && pieces.length < 2 ? (pieces[0] ?? nothing) : this.#piecesFor(nodesTurn)
  }

  /** Ends the source. Called when the request is over, successful or not. */
  destroy(): void {
    this.#destroyed = true
    this.#source?.destroy()
  }

  async #sealStream(secret: Secret): Promise<string> {
    const seal = new BodyMac(secret)
    for await (const piece of this.#read()) seal.add(piece)
    return seal.finish()
  }

  async *#piecesFor(nodesTurn: NodesTurn): AsyncGenerator<Buffer, void, undefined> {
    if (this.#destroyed) return
    nodesTurn(false)
    try {
      for await (const piece of exactBody(this.#read(), this.sizeBytes)) {
        this.#sealBehind?.add(piece)
        nodesTurn(true)
        yield piece
        nodesTurn(false)
      }
    } catch (error) {
      this.failure = error
      throw error
    }
    nodesTurn(true)
    if (this.#sealBehind !== undefined)
      yield Buffer.from(this.#sealBehind.finish().slice(-macTagBytes), 'latin1')
  }

  #read(): AsyncIterable<Buffer> {
    this.#source = this.#open()
    return this.#source
  }
}

function piecesOf(bytes: Buffer): Buffer[] {
  if (bytes.length <= pieceBytes) return bytes.length === 0 ? [] : [bytes]
  const count = Math.ceil(bytes.length / pieceBytes)
  return Array.from({ length: count }, (_, at) => bytes.subarray(at * pieceBytes, (at + 1) * pieceBytes))
}
