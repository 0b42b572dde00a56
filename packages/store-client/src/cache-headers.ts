// Says in an answer to a client how long browsers and caches may keep the photo.
import {
  accelExpiresOf,
  cacheControlOf,
  cachedUntil,
  type PhotoCaching,
  type PhotoLifetime,
} from '@backpack/protocol'
import type { ServerResponse } from 'node:http'

/** The headers that every answer has. */
export type SetHeaders = Pick<ServerResponse, 'getHeader'>

export interface CachedResponse {
  readonly status: number
  readonly lifetime: PhotoLifetime
  readonly caching: PhotoCaching
}

/**
 * Adds to `headers`, whose names are in lower case. A Cache-Control that the response has already was configured, or is that of a
 * personal answer. It stays, but no cache keeps a photo beyond its end.
 */
export function addCacheHeaders(
  response: SetHeaders,
  headers: Record<string, string>,
  { status, lifetime, caching }: CachedResponse,
): void {
  // That a photo has ended stays true. It may be kept like the news that one was deleted.
  const expiresAtMs = status === 410 ? undefined : caching.expiresAtMs
  const present = response.getHeader('cache-control')
  if (present === undefined) {
    const said = cacheControlOf(status, headers['etag'], lifetime, status === 410 ? undefined : caching)
    if (said !== undefined) headers['cache-control'] = said
  }
  if (expiresAtMs === undefined) return
  const said = headers['cache-control'] ?? cachedUntil(String(present), expiresAtMs)
  headers['cache-control'] = said
  headers['x-accel-expires'] = accelExpiresOf(said)
}
