// The tier that makes photos smaller on request, with image_filter. It passes on everything else unchanged. Pure functions.
import {
  block,
  conditionalHeaders,
  hostHeader,
  passCacheTime,
  quote,
  rangeHeaders,
  requestHeaders,
  serversOf,
  upstream,
  type TierText,
  tierKeepalive,
  tryNextServer,
} from './configuration-text.js'
import type { NginxOptions } from './nginx-options.js'
import { refusedSize, sizeMaps } from './variant-sizes.js'

/** Larger originals get a 415 response. */
const originalBytesMax = 32 * 2 ** 20
const jpegQuality = 85
/** Error statuses of the storage edges, whose bodies must not go through image_filter, and its own 415 for anything but an image. */
const passedStatuses = [400, 403, 404, 410, 414, 415, 421, 500, 502, 503, 504]

export function resizerTier({ storage, imageFilterModule, sizes }: NginxOptions): TierText {
  return {
    main: imageFilterModule === undefined ? [] : [`load_module ${quote(imageFilterModule)};`],
    http: [
      ...upstream({
        name: 'backpack-storage',
        servers: serversOf(storage, 'the storage edges'),
        keepalive: tierKeepalive,
      }),
      '',
      ...sizeMaps(sizes),
      '',
      ...tryNextServer,
      'proxy_max_temp_file_size 0;',
      ...passCacheTime,
    ],
    server: [
      `if ($backpack_original = "${refusedSize}") { return 400; }`,
      'if ($backpack_original) { rewrite ^ /-/resized last; }',
      ...block(
        'location /',
        requestHeaders(hostHeader, ...conditionalHeaders, ...rangeHeaders),
        'proxy_pass http://backpack-storage$request_uri;',
      ),
      ...block(
        'location = /-/resized',
        'internal;',
        'image_filter resize $backpack_width $backpack_height;',
        `image_filter_buffer ${originalBytesMax};`,
        `image_filter_jpeg_quality ${jpegQuality};`,
        // A HEAD request needs the whole original too: the size of the result is not known before it is made.
        'proxy_method GET;',
        requestHeaders(hostHeader, ...conditionalHeaders),
        'proxy_intercept_errors on;',
        passedStatuses.map((status) => `error_page ${status} @status-${status};`),
        'proxy_pass http://backpack-storage$backpack_original;',
      ),
      ...passedStatuses.flatMap((status) =>
        // A cache must not store the response to a signed link, either.
        block(
          `location @status-${status}`,
          'add_header Cache-Control $upstream_http_cache_control always;',
          `return ${status};`,
        ),
      ),
    ],
  }
}
