// The two tiers that cache: the frontend chooses the cache, and the cache stores whole responses on disk, keyed by the request
// target as the client sent it. Pure functions.
import {
  block,
  conditionalHeaders,
  hostHeader,
  quote,
  rangeHeaders,
  requestHeaders,
  upstreamCacheControl,
  serversOf,
  upstream,
  type TierText,
  tierKeepalive,
  tryNextServer,
} from './configuration-text.js'
import { photoMaxAgeSeconds } from '@backpack/protocol'
import type { NginxOptions } from './nginx-options.js'
import { listedTargetMaps } from './variant-sizes.js'

/** Short, because a missing photo may be uploaded right now. */
const missingSeconds = 5
const lockSeconds = 10
/** An image server lets a request wait for two minutes, and a HEIC of 200 megapixels can then take almost as long again. */
const variantSeconds = { cache: 240, frontend: 260 }
/** A photo that nobody requests for this long is removed from the disk. */
const inactiveDays = 7
/** A key takes 128 bytes of memory, and a photo is assumed to take 20 KB of disk on average. */
const diskBytesPerKeyByte = 160
const keysBytesMin = 8 * 2 ** 20
const keysBytesMax = 4 * 2 ** 30

/** Browsers spell their Accept in many ways, and only three responses differ. An original is the same for all. */
const acceptMap = block(
  'map $is_args$http_accept $backpack_accept',
  'default "";',
  '"~^[?](?=.*image/avif(?! *; *q=0[.0]*(?:,|$))).*image/webp(?! *; *q=0[.0]*(?:,|$))" "image/avif,image/webp";',
  '"~^[?].*image/webp(?! *; *q=0[.0]*(?:,|$))" "image/webp";',
)

export function cacheTier(options: NginxOptions): TierText {
  const { resizers, storage, images = [], cacheDirectory, cacheSizeBytes, cacheValidSeconds, sizes } = options
  const resized = resizers.length > 0
  const ofImages = images.length > 0
  const upstreams = ofImages ? images : resized ? resizers : storage
  const forImages = (...lines: string[]) => (ofImages ? lines : [])
  const imageHeaders = forImages(
    'proxy_set_header Accept $backpack_accept;',
    'proxy_set_header Origin $http_origin;',
    'proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;',
  )
  const target = resized ? '$backpack_target' : '$request_uri'
  // A resizer that works on a large image blocks all its requests. Requests for originals can bypass it.
  const isSeparate = resized && storage.length > 0
  const group = isSeparate ? '$backpack_group' : 'backpack-behind'
  return {
    http: [
      ...upstream({
        name: 'backpack-behind',
        servers: serversOf(upstreams, 'the resizers or the storage edges'),
        // So that two of them do not make the same variant.
        ...(ofImages && { balance: 'hash $uri consistent' }),
        keepalive: tierKeepalive,
      }),
      ...(isSeparate
        ? upstream({
            name: 'backpack-storage',
            servers: serversOf(storage, 'the storage edges'),
            keepalive: tierKeepalive,
          })
        : []),
      '',
      ...(resized ? listedTargetMaps(sizes) : []),
      ...(isSeparate
        ? block('map $backpack_original $backpack_group', '"" backpack-storage;', 'default backpack-behind;')
        : []),
      ...forImages(...acceptMap),
      '# Signed links: gateway links, in any encoding, and the store links that gateways redirect to.',
      ...block(
        'map $request_uri $backpack_signed',
        'default "";',
        '"~[?]expires=[0-9]+&signature=[0-9a-f]+$" 1;',
        ofImages ? '"~[?&](?:X-Amz-)?Signature=" 1;' : '"~^/[A-Za-z0-9_-]+:" "";',
        '"~[?&][^=&]*(?:signature|%)" 1;',
      ),
      '',
      [
        `proxy_cache_path ${quote(cacheDirectory)} levels=1:2 use_temp_path=off`,
        `keys_zone=backpack:${keysBytes(cacheSizeBytes)} max_size=${cacheSizeBytes} inactive=${inactiveDays}d;`,
      ].join(' '),
      'proxy_cache backpack;',
      // With --s3-domain, an image server takes the bucket from the host name.
      ofImages
        ? 'proxy_cache_key "$backpack_host$request_uri $backpack_accept $http_origin";'
        : `proxy_cache_key ${target};`,
      ...block(
        'map $upstream_http_cache_control $backpack_uncached',
        'default "";',
        '"~*(?:no-store|no-cache|private)" 1;',
      ),
      'proxy_no_cache $backpack_uncached;',
      "# The lifetime in this cache is independent of the browser's. For a photo with an expiry, X-Accel-Expires sets it.",
      `proxy_ignore_headers Cache-Control Expires${ofImages ? ' Vary' : ''};`,
      ...upstreamCacheControl,
      // The time until expiry was correct when the photo was fetched. From then on browsers revalidate each time.
      ...block(
        'map "$upstream_cache_status $upstream_http_x_backpack_expires_at" $backpack_cache_control',
        'default $backpack_said_control;',
        '"~^(?:HIT|REVALIDATED|STALE|UPDATING) ." no-cache;',
      ),
      'proxy_hide_header Cache-Control;',
      'add_header Cache-Control $backpack_cache_control always;',
      // After this time nginx checks a photo by its ETag. Until then it may serve overwritten and deleted photos.
      `proxy_cache_valid 200 410 415 ${cacheSeconds(cacheValidSeconds)}s;`,
      `proxy_cache_valid 404 ${missingSeconds}s;`,
      'proxy_cache_revalidate on;',
      'proxy_cache_lock on;',
      `proxy_cache_lock_age ${lockSeconds}s;`,
      `proxy_cache_lock_timeout ${lockSeconds}s;`,
      // No variant may outlive its photo by more than the time above.
      ...(ofImages
        ? []
        : ['proxy_cache_use_stale error timeout updating http_500 http_502 http_503 http_504;']),
      'add_header X-Backpack-Cache $upstream_cache_status always;',
      '',
      ...tryNextServer,
      // Range and conditional headers are not passed on. nginx fetches whole responses and applies these headers itself.
      ...requestHeaders(hostHeader),
      ...imageHeaders,
    ],
    server: [
      // Responses to signed links are never cached. At the cache lock they would wait for one another, up to 10 s.
      'if ($backpack_signed) { rewrite ^ /-/signed last; }',
      ...(ofImages
        ? withLongWaitForVariants(`http://${group}${target}`, variantSeconds.cache)
        : block('location /', `proxy_pass http://${group}${target};`)),
      ...block(
        'location = /-/signed',
        'internal;',
        'proxy_cache off;',
        forImages(`proxy_read_timeout ${variantSeconds.cache}s;`),
        requestHeaders(hostHeader, ...conditionalHeaders, ...rangeHeaders),
        imageHeaders,
        `proxy_pass http://${group}$request_uri;`,
      ),
    ],
  }
}

/** Only a request with a query can be for a variant. Other requests still fail over soon if a server hangs. */
function withLongWaitForVariants(url: string, seconds: number): string[] {
  return [
    // Unlike a rewrite, a named location keeps $uri, by which the image servers are chosen.
    ...block(
      'location /',
      'error_page 418 = @variant;',
      'if ($is_args) { return 418; }',
      `proxy_pass ${url};`,
    ),
    ...block('location @variant', `proxy_read_timeout ${seconds}s;`, `proxy_pass ${url};`),
  ]
}

/** The rest of the time is for browsers. They may get a photo just before the cache would revalidate it. */
function cacheSeconds(validSeconds: number): number {
  return Math.max(Math.ceil(validSeconds / 2), validSeconds - photoMaxAgeSeconds)
}

function keysBytes(cacheSizeBytes: number): number {
  const wanted = Math.ceil(cacheSizeBytes / diskBytesPerKeyByte)
  return Math.min(keysBytesMax, Math.max(keysBytesMin, wanted))
}

/** The tier that clients connect to. Each URL belongs to one cache, so that nothing is cached twice. */
export function frontendTier({ caches }: NginxOptions): TierText {
  return {
    http: [
      ...upstream({
        name: 'backpack-caches',
        servers: serversOf(caches, 'the caches'),
        // With consistent hashing, a cache that is added or removed moves only its own share of the URLs.
        balance: 'hash $request_uri consistent',
        keepalive: tierKeepalive,
      }),
      '',
      ...tryNextServer,
      'proxy_max_temp_file_size 0;',
      ...requestHeaders(
        hostHeader,
        'Accept',
        'Origin',
        'X-Forwarded-For',
        ...conditionalHeaders,
        ...rangeHeaders,
      ),
    ],
    server: withLongWaitForVariants('http://backpack-caches$request_uri', variantSeconds.frontend),
  }
}
