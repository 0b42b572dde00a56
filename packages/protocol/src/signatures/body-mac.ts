// The MAC of the body of a signed request, so that nobody can substitute another body. It is an AES-256-GMAC, which is
// much faster than a SHA-256, with a random nonce: `<24 hex digits of nonce><32 hex digits>`. The request's signature covers the MAC.
// For a body that is sent while it arrives, the signature has only the nonce, and the other digits follow the body.
import {
  type CipherGCM,
  createCipheriv,
  createSecretKey,
  type KeyObject,
  randomFillSync,
  timingSafeEqual,
} from 'node:crypto'
import { derivedKey } from './hmac.js'
import type { Secret } from './secret.js'

const nonceBytes = 12
/** The last digits of a MAC, which may follow the body. */
export const macTagBytes = 32
const keyHexDigits = 64
const keys = new WeakMap<Secret, KeyObject>()
/** Getting random bytes takes as long for a few as for thousands. */
const randomStock = Buffer.alloc(nonceBytes * 256)
let usedBytes = randomStock.length

/** Add the chunks of the body in order, then call finish() once. */
export class BodyMac {
  readonly #nonce: Buffer
  readonly #cipher: CipherGCM

  constructor(secret: Secret, nonce = newNonce()) {
    this.#nonce = nonce
    this.#cipher = createCipheriv('aes-256-gcm', keyOf(secret), nonce)
  }

  /** The first digits of the MAC. */
  get nonce(): string {
    return this.#nonce.toString('hex')
  }

  add(bytes: Buffer): void {
    // Data that is authenticated, but not encrypted.
    this.#cipher.setAAD(bytes)
  }

  finish(): string {
    this.#cipher.final()
    return this.nonce + this.#cipher.getAuthTag().toString('hex')
  }
}

export function macOfBody(secret: Secret, bytes: Buffer): string {
  const mac = new BodyMac(secret)
  mac.add(bytes)
  return mac.finish()
}

/** The MAC that a signed request promises, and the secret that it was made with. */
export interface ExpectedMac {
  readonly secret: Secret
  readonly text: string
}

/** Whether the signature has only the nonce. */
export function followsBody(mac: string | undefined): boolean {
  return mac?.length === 2 * nonceBytes
}

/** Compares a body that arrives in chunks with its MAC. */
export class MacCheck {
  readonly #expected: Buffer
  readonly #mac: BodyMac

  constructor({ secret, text }: ExpectedMac) {
    this.#expected = Buffer.from(text, 'latin1')
    this.#mac = new BodyMac(secret, Buffer.from(text.slice(0, 2 * nonceBytes), 'hex'))
  }

  add(bytes: Buffer): void {
    this.#mac.add(bytes)
  }

  /** Call it once, after the last chunk, with what followed the body. */
  fits(tag: readonly Buffer[] = []): boolean {
    const actual = Buffer.from(this.#mac.finish(), 'latin1')
    const expected = Buffer.concat([this.#expected, ...tag])
    return actual.length === expected.length && timingSafeEqual(actual, expected)
  }
}

function newNonce(): Buffer {
  if (usedBytes === randomStock.length) {
    randomFillSync(randomStock)
    usedBytes = 0
  }
  usedBytes += nonceBytes
  return Buffer.from(randomStock.subarray(usedBytes - nonceBytes, usedBytes))
}

function keyOf(secret: Secret): KeyObject {
  let key = keys.get(secret)
  if (key === undefined) {
    key = createSecretKey(Buffer.from(derivedKey(secret, 'body').reveal().slice(0, keyHexDigits), 'hex'))
    keys.set(secret, key)
  }
  return key
}
