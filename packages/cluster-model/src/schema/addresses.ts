// Addresses as users enter them: `http://one:10001`, `one:13001,two:13002`, `[::1]:6379`.
import type { HostAndPort } from '@backpack/protocol'
import * as z from 'zod'

const hostPattern = /^[A-Za-z0-9._:-]{1,255}$/
const addressPattern = /^(?:\[([0-9A-Fa-f:.]+)\]|([A-Za-z0-9._-]{1,255})):(\d{1,5})$/
const portMax = 65_535

/** The address in a server's URL. Undefined unless it is `http://host:port` or `https://host:port`, without a path. */
export function parseServerUrl(text: string): HostAndPort | undefined {
  if (!/^https?:\/\//i.test(text) || !URL.canParse(text)) return undefined
  const { protocol, hostname, port, pathname, search, hash, username, password } = new URL(text)
  if (pathname !== '/' || `${search}${hash}${username}${password}` !== '') return undefined
  const host = hostname.replace(/^\[(.*)\]$/, '$1')
  const tls = protocol === 'https:'
  const number = port === '' ? (tls ? 443 : 80) : Number(port)
  if (!hostPattern.test(host) || number < 1) return undefined
  return { host, port: number, ...(tls && { tls }) }
}

/** `host:port,host:port`, at least one. */
export const addressListSchema = z.string().transform((text, context): HostAndPort[] => {
  const addresses = text.split(',').map((part) => parseAddress(part.trim()))
  const good = addresses.filter((address) => address !== undefined)
  if (good.length < addresses.length) {
    context.issues.push({
      code: 'custom',
      message: 'must be host:port,host:port, such as one:13001,two:13002',
      input: text,
    })
  }
  return good
})

function parseAddress(text: string): HostAndPort | undefined {
  const [, ipv6, host = ipv6, digits] = addressPattern.exec(text) ?? []
  const port = Number(digits)
  return host === undefined || port < 1 || port > portMax ? undefined : { host, port }
}
