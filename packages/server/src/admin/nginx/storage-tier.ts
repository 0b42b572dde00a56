// The tier directly before the store nodes. Each shard has a group of servers, used round robin. Pure functions.
import { showName } from '@backpack/command-line'
import { aclFlags, type ClusterSnapshot, type Shard } from '@backpack/cluster-model'
import {
  block,
  conditionalHeaders,
  passCacheTime,
  rangeHeaders,
  requestHeaders,
  upstreamCacheControl,
  upstream,
  type TierText,
} from './configuration-text.js'
import { photoCacheControl } from '@backpack/protocol'
import { showServer } from './nginx-options.js'

const keepalive = 16
/** After this time no further node is tried, but the last one still has its read timeout. */
const triesSeconds = 25
const idPattern = /^[A-Za-z0-9_-]{1,32}$/
/** Replaces the name of the upstream if a shard has no nodes. */
const noNodes = '-'
/** Replaces it if strangers may not read the shard. nginx checks no signatures. */
const forbidden = 'forbidden'

/**
 * Matches the pages that stores reserve for themselves, in any spelling. Clients outside must not reach them. No blob can have
 * such a name.
 */
const reservedNames = [
  '"~^/[^:]*:(?:-|%2[Dd])(?:/|%2[Ff])" "";',
  '"~^/[^:]*:(?:s|%73)(?:t|%74)(?:a|%61)(?:t|%74)(?:s|%73)(?:[?]|$)" "";',
]

/** Leaves out shards and nodes that cannot be written into a configuration, with a warning for each. */
export function storageTier({ shards }: Pick<ClusterSnapshot, 'shards'>): TierText {
  const warnings: string[] = []
  const groups = nameGroups(shards, warnings).map(({ shard, name }) => {
    if (!isPublic(shard)) {
      warnings.push(
        `Shard ${shard.id} is private: requests for its photos return 403. Serve it through a gateway`,
      )
      return { id: shard.id, name: forbidden, servers: [] }
    }
    const servers = shard.nodes.flatMap((node) => {
      if (node.tls === true) {
        warnings.push(`A store of shard ${shard.id} is left out: nginx does not read ${node.url} by HTTPS`)
        return []
      }
      const server = showServer(node)
      if (server !== undefined) return server
      const address = showName(JSON.stringify([node.host, node.port]))
      warnings.push(`A store of shard ${shard.id} is left out: ${address} is not a valid address`)
      return []
    })
    if (servers.length === 0)
      warnings.push(`Shard ${shard.id} has no stores: requests for its photos return 503`)
    return {
      id: shard.id,
      name: servers.length > 0 ? name : noNodes,
      servers,
      maxAgeSeconds: shard.maxAgeSeconds,
    }
  })
  if (groups.length === 0) warnings.push('The cluster has no shards: every request for a photo returns 404')
  const used = groups.filter(({ servers }) => servers.length > 0)
  const lasting = groups.flatMap(({ id, maxAgeSeconds }) =>
    maxAgeSeconds === undefined ? [] : `"~^${id} ${photoCacheControl}$" "max-age=${maxAgeSeconds}";`,
  )
  return {
    warnings,
    http: [
      ...used.flatMap(({ name, servers }) => upstream({ name, servers, keepalive })),
      '',
      '# Shard and name, split at the first colon of the raw request target. The target is not decoded,',
      '# merged or resolved, and the query is part of the name.',
      // Large enough for the longest id on every processor.
      'map_hash_bucket_size 128;',
      ...block(
        'map $request_uri $backpack_shard',
        'default "";',
        reservedNames,
        '"~^/(?<backpack_id>[A-Za-z0-9_-]+):(?<backpack_name>.+)$" $backpack_id;',
      ),
      ...block(
        'map $backpack_shard $backpack_upstream',
        'default "";',
        groups.map(({ id, name }) => `${matchId(id)} ${name};`),
      ),
      '',
      ...upstreamCacheControl,
      ...block(
        'map "$upstream_http_x_backpack_cache_control$upstream_http_x_backpack_expires_at" $backpack_own_time',
        'default " own";',
        '"" "";',
      ),
      "# Stores send the default max-age. A shard's own value replaces it, unless the photo has its own Cache-Control or an expiry.",
      ...block(
        'map "$backpack_shard $upstream_http_cache_control$backpack_own_time" $backpack_cache_control',
        'default $backpack_said_control;',
        lasting,
      ),
      'proxy_hide_header Cache-Control;',
      'add_header Cache-Control $backpack_cache_control always;',
      // A store sends this header for coordinators, not for clients.
      'proxy_hide_header X-Backpack-Cache-Control;',
      ...passCacheTime,
      'proxy_next_upstream error timeout http_404 http_502 http_504;',
      `proxy_next_upstream_timeout ${triesSeconds}s;`,
      'proxy_max_temp_file_size 0;',
      ...requestHeaders(...conditionalHeaders, ...rangeHeaders),
    ],
    server: [
      'if ($backpack_upstream = "") { return 404; }',
      `if ($backpack_upstream = "${noNodes}") { return 503; }`,
      `if ($backpack_upstream = "${forbidden}") { return 403; }`,
      ...block('location /', 'proxy_pass http://$backpack_upstream/$backpack_name;'),
    ],
  }
}

/** Whether a coordinator would serve a request that names no user. */
function isPublic({ access }: Shard): boolean {
  if (typeof access === 'string') return access === 'open'
  return ((access.users.get('*')?.flags ?? 0) & aclFlags.unsigned) !== 0
}

interface Group {
  readonly shard: Shard
  readonly name: string
}

/**
 * Names the shards, in an order that does not depend on the model's. nginx ignores case in names, so equal ones get a
 * number.
 */
function nameGroups(shards: ReadonlyMap<string, Shard>, warnings: string[]): Group[] {
  const taken = new Map<string, number>()
  const order = new Intl.Collator('en', { numeric: true })
  return [...shards.values()]
    .sort((one, other) => order.compare(one.id, other.id) || (one.id < other.id ? -1 : 1))
    .flatMap((shard) => {
      if (!idPattern.test(shard.id)) {
        warnings.push(`A shard is left out: ${showName(JSON.stringify(shard.id))} is not a valid id`)
        return []
      }
      const key = shard.id.toLowerCase()
      const before = taken.get(key) ?? 0
      taken.set(key, before + 1)
      // No id contains a dot, so no other shard can have this name.
      return [{ shard, name: `backpack-shard-${shard.id}${before === 0 ? '' : `.${before + 1}`}` }]
    })
}

/**
 * The pattern by which `map` finds an id. With letters it is a regular expression, because `map` ignores case in strings,
 * and words such as `default` have a meaning.
 */
function matchId(id: string): string {
  return /[A-Za-z]/.test(id) ? `"~^${id}$"` : `"${id}"`
}
