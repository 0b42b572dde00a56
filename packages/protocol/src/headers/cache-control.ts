// Caching headers for browsers and intermediate caches (RFC 9111). Without Cache-Control a cache may keep a photo for a tenth of its
// age, so that a deleted one would be seen for weeks.
import { parseHttpDate } from './header-values.js'

/**
 * For a response that is for its client alone: one that required a signature, or an error response. Otherwise a shared cache serves it to
 * others, and longer than the signature is valid.
 */
export const uncached = 'private, no-store'

export const photoMaxAgeSeconds = 300

/** For a photo, or the response that it was deleted. After this time browsers and caches revalidate it. */
export const photoCacheControl = `max-age=${photoMaxAgeSeconds}`

/** For a photo that does not exist. It may be uploaded right now. */
export const missingCacheControl = 'max-age=5'

/** For an address with the version of the photo: another version has another address. */
export const versionCacheControl = 'max-age=31536000, immutable'

export interface PhotoLifetime {
  /** The version in the address. */
  readonly version?: string | undefined
  /** What is set for the shard. */
  readonly maxAgeSeconds?: number | undefined
}

/** In a store's responses: the photo's own Cache-Control, whatever Cache-Control says. It is not for clients. */
export const ownCacheControlHeader = 'X-Backpack-Cache-Control'

/** For nginx, in every response about a photo that expires. nginx obeys it before everything else, in seconds. */
export const accelExpiresHeader = 'X-Accel-Expires'

/** The metadata of a photo that affects caching. */
export interface PhotoCaching {
  /** Its own Cache-Control. */
  readonly own?: string | undefined
  /** Its own Expires. */
  readonly ownExpires?: string | undefined
  /** When it expires. */
  readonly expiresAtMs?: number | undefined
}

const noCachingMetadata: PhotoCaching = {}

/** Reads the headers of a store's response, with names in lower case. */
export function photoCachingOf(headers: Readonly<Record<string, unknown>>): PhotoCaching {
  const own = headers['x-backpack-cache-control']
  const ownExpires = headers['expires']
  const expiry = headers['x-backpack-expires-at']
  if (own === undefined && ownExpires === undefined && expiry === undefined) return noCachingMetadata
  return {
    own: typeof own === 'string' ? own : undefined,
    ownExpires: typeof ownExpires === 'string' ? ownExpires : undefined,
    expiresAtMs: typeof expiry === 'string' ? parseHttpDate(expiry) : undefined,
  }
}

/** For the response of a store that a client gets. Undefined: the photo's own Expires says how long it may be cached. */
export function cacheControlOf(
  status: number,
  etag: string | undefined,
  { version, maxAgeSeconds }: PhotoLifetime,
  photo: PhotoCaching = noCachingMetadata,
): string | undefined {
  if (status >= 400 && status !== 410) return uncached
  if (version !== undefined && etag?.startsWith(`"${version}-`) === true)
    return ownControlOf(photo, versionCacheControl)
  return ownControlOf(photo, maxAgeSeconds === undefined ? photoCacheControl : `max-age=${maxAgeSeconds}`)
}

/**
 * The Cache-Control that follows from the photo's metadata, or `otherwise` if it has none. Undefined: its own Expires applies. Caches
 * prefer any max-age to that.
 */
export function ownControlOf(
  { own, ownExpires, expiresAtMs }: PhotoCaching,
  otherwise: string,
  nowMs = Date.now(),
): string | undefined {
  if (own !== undefined || ownExpires === undefined) return cachedUntil(own ?? otherwise, expiresAtMs, nowMs)
  if (expiresAtMs === undefined) return undefined
  // An invalid date means that the photo is stale already (RFC 9111, 5.3).
  return cachedUntil('', Math.min(expiresAtMs, parseHttpDate(ownExpires, nowMs) ?? 0), nowMs)
}

/** Matches one directive with its seconds. */
const directive = /((?:^|,)[ \t]*(max-age|s-maxage|stale-while-revalidate|stale-if-error)=)"?(\d+)"?/gi

/** Changes a Cache-Control so that no cache keeps the photo beyond its expiry. Without an expiry it stays as it is. */
export function cachedUntil(
  cacheControl: string,
  expiresAtMs: number | undefined,
  nowMs = Date.now(),
): string {
  if (expiresAtMs === undefined || /(?:^|,)[ \t]*no-store[ \t]*(?:,|$)/i.test(cacheControl))
    return cacheControl
  const leftSeconds = Math.max(0, Math.floor((expiresAtMs - nowMs) / 1000))
  let hasAge = false
  const limited = cacheControl.replace(directive, (_, start: string, name: string, seconds: string) => {
    if (name.toLowerCase() === 'max-age') hasAge = true
    // These add to the other ones.
    if (/^stale/i.test(name)) return `${start}0`
    return `${start}${Math.min(Number(seconds), leftSeconds)}`
  })
  if (hasAge) return limited
  return `${limited}${limited === '' ? '' : ', '}max-age=${leftSeconds}`
}

/**
 * The X-Accel-Expires for a response with this Cache-Control, which cachedUntil() has limited. nginx would cache even private
 * responses for the seconds in it.
 */
export function accelExpiresOf(cacheControl: string): string {
  if (/(?:^|,)[ \t]*(?:private|no-store|no-cache)/i.test(cacheControl)) return '0'
  const ages = new Map<string, number>()
  for (const [, , name = '', seconds] of cacheControl.matchAll(directive))
    ages.set(name.toLowerCase(), Number(seconds))
  return String(Math.min(photoMaxAgeSeconds, ages.get('s-maxage') ?? ages.get('max-age') ?? 0))
}
