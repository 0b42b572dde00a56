// The tier that clients connect to. Each URL belongs to one cache, so that nothing is cached twice. Pure functions.
import {
  block,
  conditionalHeaders,
  hostHeader,
  rangeHeaders,
  requestHeaders,
  serversOf,
  upstream,
} from './configuration-text.js'
import type { NginxOptions } from './nginx-options.js'
import type { TierText } from './tier-text.js'

const keepalive = 64
const triesMax = 3

export function frontendTier({ caches }: NginxOptions): TierText {
  return {
    http: [
      ...upstream({
        name: 'backpack-caches',
        servers: serversOf(caches, 'the caches'),
        // With consistent hashing, a cache that is added or removed moves only its own share of the URLs.
        balance: 'hash $request_uri consistent',
        keepalive,
      }),
      '',
      // Statuses such as 502 are not retried: the cache works, and another cache would get the same response from upstream.
      'proxy_next_upstream error timeout;',
      `proxy_next_upstream_tries ${triesMax};`,
      'proxy_max_temp_file_size 0;',
      ...requestHeaders(hostHeader, 'Accept', 'Origin', ...conditionalHeaders, ...rangeHeaders),
    ],
    server: block('location /', 'proxy_pass http://backpack-caches$request_uri;'),
  }
}
