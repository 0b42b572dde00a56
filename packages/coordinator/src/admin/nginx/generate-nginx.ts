// Makes a complete nginx configuration for one tier of the edge. Pure: the same model and options give the same text.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import { join } from 'node:path'
import { cacheTier, frontendTier } from './cache-tiers.js'
import { block, quote, type TierText } from './configuration-text.js'
import type { NginxOptions } from './nginx-options.js'
import type { NginxTier } from './nginx-tiers.js'
import { resizerTier } from './resizer-tier.js'
import { storageTier } from './storage-tier.js'
import { documentPolicy, safeTypes } from '@backpack/protocol'

export interface NginxConfiguration {
  readonly text: string
  /** Sentences about parts of the model that were left out or that cannot serve anybody. */
  readonly warnings: readonly string[]
}

/**
 * How long a tier waits for the next bytes from the tier behind it. Store nodes have 10 s, then the next node is tried.
 * Each tier waits longer than all tries of the tier behind it can take. Otherwise one hanging node would make the tiers
 * look dead.
 */
const readSeconds: Readonly<Record<NginxTier, number>> = { storage: 10, resizer: 40, cache: 50, frontend: 60 }
const connectSeconds = 5
const sendSeconds = 5
const connectionsMax = 8_192
const filesMax = 16_384
/** Enough for a name of 1,024 bytes, which has 3,072 characters if all of it is percent-encoded. */
const headerBuffers = '8 16k'

/**
 * Returns the configuration of `options.tier`. Only the storage tier depends on the model, and only ids and addresses get
 * from the model into the text. Throws TypeError if the tier's addresses are missing.
 */
export function generateNginx(
  snapshot: Pick<ClusterSnapshot, 'shards'>,
  options: NginxOptions,
): NginxConfiguration {
  const tier = describeTier(snapshot, options)
  const lines = [
    `# Made by \`backpack-cluster nginx --tier ${options.tier}\`: change the model or the options, not this file.`,
    ...(tier.main ?? []),
    ...mainLines(options),
    ...block('events', `worker_connections ${connectionsMax};`),
    '',
    ...block(
      'http',
      httpLines(options),
      '',
      tier.http,
      '',
      pagePolicy(),
      '',
      refuseOtherHosts(options),
      block('server', serverLines(options), tier.server),
    ),
  ]
  return { text: `${lines.join('\n')}\n`, warnings: tier.warnings ?? [] }
}

function describeTier(snapshot: Pick<ClusterSnapshot, 'shards'>, options: NginxOptions): TierText {
  switch (options.tier) {
    case 'frontend':
      return frontendTier(options)
    case 'cache':
      return cacheTier(options)
    case 'resizer':
      return resizerTier(options)
    case 'storage':
      return storageTier(snapshot)
  }
}

function mainLines({ workDirectory, pidFile }: NginxOptions): string[] {
  const pidPath = pidFile ?? (workDirectory === undefined ? undefined : join(workDirectory, 'nginx.pid'))
  return [
    'worker_processes auto;',
    `worker_rlimit_nofile ${filesMax};`,
    // After a reload the old workers finish their requests, but after this time they are stopped.
    'worker_shutdown_timeout 300s;',
    ...(pidPath === undefined ? [] : [`pid ${quote(pidPath)};`]),
    ...(workDirectory === undefined ? [] : [`error_log ${quote(join(workDirectory, 'error.log'))} error;`]),
  ]
}

function httpLines({ tier, workDirectory }: NginxOptions): string[] {
  return [
    ...(workDirectory === undefined ? [] : workPaths(workDirectory)),
    'server_tokens off;',
    'sendfile on;',
    'tcp_nopush on;',
    'reset_timedout_connection on;',
    'keepalive_timeout 65s;',
    'client_header_timeout 10s;',
    'client_body_timeout 10s;',
    'send_timeout 30s;',
    `large_client_header_buffers ${headerBuffers};`,
    '',
    'proxy_http_version 1.1;',
    // Only headers that mean something to a store are passed on. All others that clients send are dropped.
    'proxy_pass_request_headers off;',
    'proxy_pass_request_body off;',
    'proxy_redirect off;',
    // For all headers of a photo. A store accepts up to 16 KiB of them, and adds its own.
    'proxy_buffer_size 32k;',
    'proxy_buffers 16 16k;',
    `proxy_connect_timeout ${connectSeconds}s;`,
    `proxy_send_timeout ${sendSeconds}s;`,
    `proxy_read_timeout ${readSeconds[tier]}s;`,
  ]
}

function workPaths(workDirectory: string): string[] {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi']
  return [
    `access_log ${quote(join(workDirectory, 'access.log'))} combined buffer=64k flush=1s;`,
    ...temporary.map((each) => `${each}_temp_path ${quote(join(workDirectory, `${each}-temp`))};`),
  ]
}

function refuseOtherHosts({ serverNames, listen }: NginxOptions): string[] {
  if (serverNames.length === 0) return []
  const listens = listen.map((each) => `listen ${each} default_server;`)
  return block('server', listens, 'server_name "";', 'return 421;')
}

function serverLines({ listen, serverNames }: NginxOptions): string[] {
  return [
    ...listen.map((each) => `listen ${each};`),
    `server_name ${serverNames.length === 0 ? '_' : serverNames.join(' ')};`,
    'if ($request_method !~ "^(?:GET|HEAD)$") { return 403; }',
  ]
}

/**
 * Prevents uploaded pages from running scripts where the response has no such policy itself: it comes from an older store, or a
 * cache has stored it from one. A cache revalidates such a copy by its ETag, and may keep it for years. Pure.
 */
function pagePolicy(): string[] {
  return [
    ...block(
      'map $upstream_http_content_type $backpack_type_policy',
      `default "${documentPolicy}";`,
      '"" "";',
      `"~*${safeTypes.source}" "";`,
    ),
    ...block(
      'map $upstream_http_content_security_policy $backpack_policy',
      'default $backpack_type_policy;',
      '"~sandbox" "";',
    ),
    'add_header Content-Security-Policy $backpack_policy;',
  ]
}
