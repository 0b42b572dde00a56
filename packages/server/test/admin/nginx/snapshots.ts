// Fixed models, and configuration options with the defaults of the command.
import type { ClusterSnapshot, ServerNode, Shard } from '@backpack/cluster-model'
import type { Address, NginxOptions } from '../../../src/admin/nginx/nginx-options.js'
import { type NginxTier, defaultSizes } from '../../../src/admin/nginx/nginx-tiers.js'

export const imageFilterModule = '/usr/lib/nginx/modules/ngx_http_image_filter_module.so'

/** Its first label is too long for DNS, so the lookup fails at once without a DNS query. */
export const unresolvableHost = `${'x'.repeat(64)}.invalid`

/** Shards by id, each a list of its nodes' addresses. */
export function snapshotOf(
  shards: Readonly<Record<string, readonly Address[]>>,
): Pick<ClusterSnapshot, 'shards'> {
  return { shards: new Map(Object.entries(shards).map(([id, nodes]) => [id, shardOf(id, nodes)])) }
}

export function shardOf(id: string, nodes: readonly Address[]): Shard {
  const servers = nodes.map(({ host, port }, index): ServerNode => {
    return { id: `${id}-${index}`, host, port, url: `http://${host}:${port}` }
  })
  return {
    id,
    nodes: servers,
    readOnly: false,
    capacityBytes: undefined,
    currentBytes: 0,
    access: 'open',
    usedBytesMax: undefined,
    bucketFlags: 0,
    blobsMax: undefined,
  }
}

export function nginxOptions(options: Partial<NginxOptions> = {}): NginxOptions {
  return {
    tier: 'storage',
    listen: ['8080'],
    serverNames: [],
    caches: [],
    resizers: [],
    storage: [],
    cacheDirectory: '/var/cache/backpack',
    cacheSizeBytes: 10 * 2 ** 30,
    cacheValidSeconds: 600,
    sizes: defaultSizes,
    workDirectory: undefined,
    pidFile: undefined,
    imageFilterModule,
    ...options,
  }
}

export const node = (port: number, host = '127.0.0.1'): Address => ({ host, port })
/** Addresses for configurations that are never served. */
export const some = [node(9001), node(9002)]

/** The upstream addresses that a tier needs. */
export function addressesFor(tier: NginxTier): Partial<NginxOptions> {
  if (tier === 'frontend') return { caches: some }
  if (tier === 'cache') return { resizers: some }
  return tier === 'resizer' ? { storage: some } : {}
}
