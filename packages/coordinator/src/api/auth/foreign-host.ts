// Protects what needs no key against DNS rebinding: a web page points its own host name at this machine, and then reads and writes
// here as its own origin. Only the Host header gives it away. Pure.
import { isIP } from 'node:net'
import { type HostRules, subdomainOf } from '../common/target.js'

export const foreignHostAdvice =
  'Without an access key, only localhost, *.localhost and loopback addresses are accepted as Host. ' +
  'To use another host name, create a key: set BACKPACK_ACCESS_KEY and BACKPACK_SECRET_KEY, or run `backpack-cluster key create`'

/** No browser omits the header. */
export function isForeignHost(host: string | undefined): boolean {
  if (host === undefined) return false
  const name = host.replace(/:\d*$/, '').toLowerCase()
  if (/^(?:[\w-]+\.)*localhost\.?$/.test(name) || name === '[::1]') return false
  return !(name.startsWith('127.') && isIP(name) === 4)
}

/** The operator vouches for a configured domain. */
export function isUntrustedHost({ s3Domains }: HostRules, host: string | undefined): boolean {
  return isForeignHost(host) && subdomainOf(s3Domains, host) === undefined
}
