// Tells clients apart by their addresses.
import { isIPv6 } from 'node:net'

const mappedPrefix = '::ffff:'
const groupsOfNetwork = 4

/**
 * An IPv4 address identifies one client. For IPv6 only the first 64 bits count, because a client can choose the remaining bits freely
 * (RFC 6177).
 */
export function clientOfAddress(address = ''): string {
  if (!address.includes(':') || !isIPv6(address)) return address
  if (address.toLowerCase().startsWith(mappedPrefix) && address.includes('.')) {
    return address.slice(mappedPrefix.length)
  }
  const [before = '', after] = address.split('::')
  const groups = before === '' ? [] : before.split(':')
  if (after !== undefined) {
    const behind = after === '' ? 0 : after.split(':').length + (after.includes('.') ? 1 : 0)
    while (groups.length + behind < 2 * groupsOfNetwork) groups.push('0')
    groups.push(...after.split(':'))
  }
  const network = groups.slice(0, groupsOfNetwork).map((group) => Number.parseInt(group, 16).toString(16))
  return `${network.join(':')}::/64`
}
