import { isIP } from 'node:net'

export interface HostAndPort {
  readonly host: string
  readonly port: number
  /** Whether it speaks TLS. */
  readonly tls?: boolean | undefined
}

/** Returns a host as it is written in a URL: an IPv6 address gets brackets. */
export function showHost(host: string): string {
  return host.includes(':') ? `[${host}]` : host
}

/** `host:port` */
export function showAddress({ host, port }: HostAndPort): string {
  return `${showHost(host)}:${port}`
}

/** `http://host:port` or `https://host:port`, without a trailing slash. */
export function urlOf(address: HostAndPort): string {
  return `${address.tls === true ? 'https' : 'http'}://${showAddress(address)}`
}

/** Whether other machines may be able to reach a server that listens on this address or host name. */
export function isReachable(host: string): boolean {
  return host !== 'localhost' && host !== '::1' && !(isIP(host) === 4 && host.startsWith('127.'))
}

export const networkRule = 'an address or a network, such as 10.0.0.5 or 10.0.0.0/8'

export function isNetwork(text: string): boolean {
  const [address = '', bits, ...more] = text.split('/')
  const bitsMax = { 0: -1, 4: 32, 6: 128 }[isIP(address)] ?? -1
  return more.length === 0 && /^\d{1,3}$/.test(bits ?? '0') && Number(bits ?? 0) <= bitsMax
}
