// The options of a generated configuration, and the check of each value. What passes the checks is written into the text.
import { isIPv6 } from 'node:net'
import * as z from 'zod'
import type { NginxTier } from './nginx-tiers.js'

export interface Address {
  /** A name, an IPv4 address, or an IPv6 address without brackets. */
  readonly host: string
  readonly port: number
}

export interface NginxOptions {
  readonly tier: NginxTier
  /** In the syntax of nginx's `listen`: a port, or an address and a port. */
  readonly listen: readonly string[]
  /** Requests for other hosts get a 421 response. If empty, every host is served. */
  readonly serverNames: readonly string[]
  /**
   * The tiers behind this one. The frontend needs caches, the cache needs resizers or storage edges, the resizer storage
   * edges.
   */
  readonly caches: readonly Address[]
  readonly resizers: readonly Address[]
  /** Image servers, which take the place of resizers and storage edges. */
  readonly images?: readonly Address[]
  readonly storage: readonly Address[]
  readonly cacheDirectory: string
  readonly cacheSizeBytes: number
  /** How long readers may see an overwritten or deleted photo: its time in the cache and in browsers together. */
  readonly cacheValidSeconds: number
  /** The widths and heights of variants, in pixels: ascending, at least one. */
  readonly sizes: readonly number[]
  /** An absolute path for the pid file, logs and temporary files. If undefined, nginx uses its built-in paths. */
  readonly workDirectory: string | undefined
  /** An absolute path. If undefined, the file is in the work directory, else at nginx's built-in path. */
  readonly pidFile: string | undefined
  /** Undefined if image_filter is compiled into nginx. */
  readonly imageFilterModule: string | undefined
}

const hostPattern = /^[A-Za-z0-9_](?:[A-Za-z0-9._-]{0,252}[A-Za-z0-9_])?$/
const listenPattern = /^(?:(?:\*|\[([0-9A-Fa-f:.]{2,45})\]|([A-Za-z0-9._-]{1,253})):)?(\d{1,5})$/
const serverNamePattern = /^(?:\*\.)?[A-Za-z0-9](?:[A-Za-z0-9.-]{0,251}[A-Za-z0-9])?$/
/** Characters that could end a quoted string of nginx or begin a variable in it. */
const unquotable = /[\u0000-\u001f\u007f"\\$]/
const portMax = 65_535

/** `host:port` in the syntax of nginx. Undefined if the host or the port is invalid. */
export function showServer({ host, port }: Address): string | undefined {
  if (!Number.isInteger(port) || port < 1 || port > portMax) return undefined
  if (isIPv6(host) && !host.includes('%')) return `[${host}]:${port}`
  return hostPattern.test(host) ? `${host}:${port}` : undefined
}

/** A port, `address:port`, `[address]:port` or `*:port`. */
export const listenArgument = z
  .string()
  .refine(isListen, 'must be a port or address:port, such as 8080 or [::]:8080')

export const serverNameArgument = z
  .string()
  .regex(serverNamePattern, 'must be a host name, such as photos.example.com or *.example.com')

/** A path that may appear between double quotes in a configuration. */
export const quotablePath = z
  .string()
  .min(1, 'is empty')
  .refine((path) => !unquotable.test(path), 'must hold no quotes, backslashes, $ or control characters')

/** `host:port`, with brackets around an IPv6 address. */
export const addressArgument = z.string().transform((text, context): Address => {
  const [, ipv6, host = ipv6 ?? '', digits] = /^(?:\[([^\]]+)\]|([^:]+)):(\d{1,5})$/.exec(text) ?? []
  const address = { host, port: Number(digits) }
  if (showServer(address) === undefined) {
    context.issues.push({ code: 'custom', message: 'must be host:port, such as one:8080', input: text })
  }
  return address
})

function isListen(text: string): boolean {
  const [, ipv6, , digits] = listenPattern.exec(text) ?? []
  const port = Number(digits)
  return port >= 1 && port <= portMax && (ipv6 === undefined || isIPv6(ipv6))
}
