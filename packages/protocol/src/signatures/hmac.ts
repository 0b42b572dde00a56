// HMAC-SHA512 in lower-case hex. The comparison takes constant time, so the time does not tell how much of a guess was right.
import { HmacKey } from './hmac-key.js'
import { Secret } from './secret.js'

const derivedKeys = new WeakMap<Secret, Map<string, Secret>>()
const keys = new WeakMap<Secret, HmacKey>()

/** 128 lower-case hex digits. */
export function signText(key: Secret, text: string): string {
  return keyOf(key).sign(text)
}

/** Whether `signature` (128 hex digits) belongs to the text. The check takes as long for a wrong one as for the right one. */
export function isSignatureOf(key: Secret, text: string, signature: string): boolean {
  return keyOf(key).hasSigned(text, signature.toLowerCase())
}

function keyOf(secret: Secret): HmacKey {
  let key = keys.get(secret)
  if (key === undefined) {
    key = new HmacKey('sha512', Buffer.from(secret.reveal()))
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
