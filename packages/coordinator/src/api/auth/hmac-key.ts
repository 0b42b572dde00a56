// HMAC-SHA256 (RFC 2104) from two one-shot hashes. createHmac() makes a stream and a native context for every text, which costs
// several times as much as the hashing.
import { hash } from 'node:crypto'

const blockBytes = 64
const digestBytes = 32
/** Enough for the strings that S3 signs, except the policy of a form. */
const textBytesMax = 448

export class HmacKey {
  /** Each begins with the padded key. Neither is in Node's shared pool. */
  readonly #inner = Buffer.alloc(blockBytes + textBytesMax).fill(0x36, 0, blockBytes)
  readonly #outer = Buffer.alloc(blockBytes + digestBytes).fill(0x5c, 0, blockBytes)

  /** `key` has at most 64 bytes. */
  constructor(key: Buffer) {
    for (const [at, byte] of key.entries()) {
      this.#inner[at] = byte ^ 0x36
      this.#outer[at] = byte ^ 0x5c
    }
  }

  /** Whether `signature` is that of the text, in lower-case hex. The time does not tell how much of it is right. */
  hasSigned(text: string, signature: string): boolean {
    const sizeBytes = blockBytes + Buffer.byteLength(text)
    const inner = sizeBytes <= this.#inner.length ? this.#inner : Buffer.alloc(sizeBytes, this.#inner)
    inner.write(text, blockBytes)
    this.#outer.write(hash('sha256', inner.subarray(0, sizeBytes), 'binary'), blockBytes, 'latin1')
    const expected = hash('sha256', this.#outer)
    let difference = expected.length ^ signature.length
    for (let at = 0; at < expected.length; at++)
      difference |= expected.charCodeAt(at) ^ signature.charCodeAt(at)
    return difference === 0
  }
}
