// Every purpose, and every store, has a key of its own, derived from a secret. What was signed with one of them is invalid
// anywhere else.
import { signText } from './hmac.js'
import { Secret } from './secret.js'

export type KeyPurpose = 'body' | 'identity' | 'link' | 'request'

const keys = new WeakMap<Secret, Map<string, Secret>>()

/** `storeUuid` is '' for a key that holds for all stores. */
export function derivedKey(secret: Secret, purpose: KeyPurpose, storeUuid = ''): Secret {
  let ofSecret = keys.get(secret)
  if (ofSecret === undefined) {
    ofSecret = new Map()
    keys.set(secret, ofSecret)
  }
  const place = `${purpose}\n${storeUuid}`
  let key = ofSecret.get(place)
  if (key === undefined) {
    key = new Secret(signText(secret, `backpack-key-1\n${place}`))
    ofSecret.set(place, key)
  }
  return key
}
