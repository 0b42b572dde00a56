// HMAC (RFC 2104) from two one-shot hashes. createHmac() makes a stream and a native context for every text, which costs several
// times as much as the hashing.
import { hash } from 'node:crypto'

const sizes = {
  sha256: { blockBytes: 64, digestBytes: 32 },
  sha512: { blockBytes: 128, digestBytes: 64 },
} as const
/** Enough for the strings that are signed with each request. Longer ones get a buffer of their own. */
const textBytesMax = 448

export class HmacKey {
  readonly #algorithm: keyof typeof sizes
  readonly #blockBytes: number
  /** Each begins with the padded key. Neither is in Node's shared pool. */
  readonly #inner: Buffer
  readonly #outer: Buffer

  constructor(algorithm: keyof typeof sizes, key: Buffer) {
    const { blockBytes, digestBytes } = sizes[algorithm]
    this.#algorithm = algorithm
    this.#blockBytes = blockBytes
    this.#inner = Buffer.alloc(blockBytes + textBytesMax).fill(0x36, 0, blockBytes)
    this.#outer = Buffer.alloc(blockBytes + digestBytes).fill(0x5c, 0, blockBytes)
    for (const [at, byte] of (key.length > blockBytes ? hash(algorithm, key, 'buffer') : key).entries()) {
      this.#inner[at] = byte ^ 0x36
      this.#outer[at] = byte ^ 0x5c
    }
  }

  /** In lower-case hex. */
  sign(text: string): string {
    const algorithm = this.#algorithm
    const blockBytes = this.#blockBytes
    const sizeBytes = blockBytes + Buffer.byteLength(text)
    const inner = sizeBytes <= this.#inner.length ? this.#inner : Buffer.alloc(sizeBytes, this.#inner)
    inner.write(text, blockBytes)
    this.#outer.write(hash(algorithm, inner.subarray(0, sizeBytes), 'binary'), blockBytes, 'latin1')
    return hash(algorithm, this.#outer)
  }

  /** Whether `signature` is that of the text, in lower-case hex. The time does not tell how much of it is right. */
  hasSigned(text: string, signature: string): boolean {
    const expected = this.sign(text)
    let difference = expected.length ^ signature.length
    for (let at = 0; at < expected.length; at++)
      difference |= expected.charCodeAt(at) ^ signature.charCodeAt(at)
    return difference === 0
  }
}
