// Sets the response headers that tell browsers and caches how long they may cache the photo.
import {
  accelExpiresOf,
  cacheControlOf,
  cachedUntil,
  type PhotoCaching,
  type PhotoLifetime,
} from '@backpack/protocol'
import type { ServerResponse } from 'node:http'

/** The headers that every response has. */
export type SetHeaders = Pick<ServerResponse, 'getHeader'>

export interface CachedResponse {
  readonly status: number
  readonly lifetime: PhotoLifetime
  readonly caching: PhotoCaching
}

/**
 * Adds to `headers`, whose names are in lower case. An existing Cache-Control of the response was configured, or belongs to a
 * private response. It is preserved, but no cache keeps a photo beyond its expiry.
 */
export function addCacheHeaders(
  response: SetHeaders,
  headers: Record<string, string>,
  { status, lifetime, caching }: CachedResponse,
): void {
  // An expired photo stays expired, so the response may be cached like that for a deleted photo.
  const expiresAtMs = status === 410 ? undefined : caching.expiresAtMs
  const present = response.getHeader('cache-control')
  if (present === undefined) {
    const cacheControl = cacheControlOf(
      status,
      headers['etag'],
      lifetime,
      status === 410 ? undefined : caching,
    )
    if (cacheControl !== undefined) headers['cache-control'] = cacheControl
  }
  if (expiresAtMs === undefined) return
  const cacheControl = headers['cache-control'] ?? cachedUntil(String(present), expiresAtMs)
  headers['cache-control'] = cacheControl
  headers['x-accel-expires'] = accelExpiresOf(cacheControl)
}
