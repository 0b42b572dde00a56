// Whoever creates the first key owns the server. Behind a proxy, neither the address of a request nor its headers prove that it comes from
// the owner, so the console asks for a code that the server prints when it starts.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import { hash, randomInt, timingSafeEqual } from 'node:crypto'
import { creatorOf, isProtected } from './bucket-rights.js'

export const setupCodeHeader = 'x-backpack-setup-code'

/** Without the characters that are easily confused. */
const alphabet = 'ABCDEFGHJKMNPQRSTVWXYZ23456789'

/** Four groups of four characters. With 78 bits, it needs no limit on attempts. */
export function generateSetupCode(): string {
  const group = () => Array.from({ length: 4 }, () => alphabet[randomInt(alphabet.length)]).join('')
  return Array.from({ length: 4 }, group).join('-')
}

/** Ignores case, spaces and hyphens. */
export function isSetupCode(code: string, given: string | undefined): boolean {
  const digestOf = (text: string) => hash('sha256', text.replace(/[\s-]/g, '').toUpperCase(), 'buffer')
  return given !== undefined && timingSafeEqual(digestOf(code), digestOf(given))
}

/** The setup code is valid only while this is false. */
export function hasKeys(snapshot: ClusterSnapshot): boolean {
  return isProtected(snapshot) || creatorOf(snapshot, undefined) === undefined
}

/** The line for the start message. Undefined if the server has keys. */
export function describeSetupCode(snapshot: ClusterSnapshot, code: string | undefined): string | undefined {
  if (code === undefined || hasKeys(snapshot)) return undefined
  return `Setup code, to create the first key in the console: ${code}`
}
