// HMAC-SHA512 in lower-case hex. The comparison takes constant time, so the time does not tell how much of a guess was right.
import { createHmac, createSecretKey, type KeyObject, timingSafeEqual } from 'node:crypto'
import { Secret } from './secret.js'

const derivedKeys = new WeakMap<Secret, Map<string, Secret>>()
const signaturePattern = /^[0-9a-f]{128}$/i
/** Caches the key object of each secret, because making one costs as much as signing with it. */
const keys = new WeakMap<Secret, KeyObject>()

/** 128 lower-case hex digits. */
export function signText(key: Secret, text: string): string {
  return createHmac('sha512', keyOf(key)).update(text).digest('hex')
}

/** Whether `signature` (128 hex digits) belongs to the text. The check takes as long for a wrong one as for the right one. */
export function isSignatureOf(key: Secret, text: string, signature: string): boolean {
  if (!signaturePattern.test(signature)) return false
  const right = Buffer.from(signText(key, text), 'latin1')
  return timingSafeEqual(right, Buffer.from(signature.toLowerCase(), 'latin1'))
}

function keyOf(secret: Secret): KeyObject {
  let key = keys.get(secret)
  if (key === undefined) {
    key = createSecretKey(Buffer.from(secret.reveal()))
    keys.set(secret, key)
  }
  return key
}

export type KeyPurpose = 'body' | 'identity' | 'link' | 'request'

/**
 * Every purpose, and every store, has a key of its own, derived from a secret. What was signed with one of them is invalid anywhere
 * else. `storeUuid` is '' for a key that holds for all stores.
 */
export function derivedKey(secret: Secret, purpose: KeyPurpose, storeUuid = ''): Secret {
  let ofSecret = derivedKeys.get(secret)
  if (ofSecret === undefined) {
    ofSecret = new Map()
    derivedKeys.set(secret, ofSecret)
  }
  const place = `${purpose}\n${storeUuid}`
  let key = ofSecret.get(place)
  if (key === undefined) {
    key = new Secret(signText(secret, `backpack-key-1\n${place}`))
    ofSecret.set(place, key)
  }
  return key
}
