// The configuration of a gateway. The file has Backrunner's names; the code has its own, with units. Pure:
// read-config-file.ts reads the files. docs/reference/configuration.md lists every key.
import { codeOf, detailOf, type Secret, secretMask } from '@backpack/protocol'
import { resolve } from 'node:path'
import type { z } from 'zod'
import { configError } from '../../common/config-text.js'
import { schemaProblems } from '../../common/schema-problems.js'
import { fileSchema, inertProxyNames, omitBlankNames } from './config-schema.js'
import { isSameAddress, type ListenAddress } from '../../common/listen-address.js'

/** Parsed once and frozen. Paths are absolute. */
export interface GatewayConfig {
  /** The address of the HTTP listener. Undefined if there is none. */
  readonly address: ListenAddress | undefined
  /** The address of the HTTPS listener. Undefined if there is none. */
  readonly httpsAddress: ListenAddress | undefined
  /** A PEM file: the certificate, followed by its chain to a known authority. */
  readonly certFile: string | undefined
  readonly keyFile: string | undefined
  /** A connection is closed if it has no request for this long, or if its client does not read its response. */
  readonly idleTimeoutMs: number
  /** How long the client of an upload may be idle. Undefined: the coordinator's setting applies. */
  readonly uploadIdleTimeoutMs: number | undefined
  /** Addresses and networks of the proxies whose X-Forwarded-For is trusted. */
  readonly trustedProxies: readonly string[]
  /** Free-space ratios of a shard, 0 to 1. Below soft, a shard is used only if nothing better exists; below hard, never. */
  readonly freeSpaceRatioSoft: number
  readonly freeSpaceRatioHard: number
  /** How often the configuration is read again. */
  readonly bucketUpdateIntervalMs: number
  /** How often the nodes are polled for their statistics. */
  readonly statUpdateIntervalMs: number
  /** The port that /redirect sends clients to; 'node': that of the node itself. If undefined, there are no redirects. */
  readonly redirectPort: number | 'node' | undefined
  /** Signs redirects. The stores have it, too. */
  readonly redirectToken: Secret | undefined
  readonly redirectTokenFile: string | undefined
  readonly redirectSignatureTimeoutSeconds: number
  /** These are on every response, even on errors. */
  readonly headers: readonly (readonly [name: string, value: string])[]
  /** The folder of the static files. If undefined, none are served. */
  readonly root: string | undefined
  /** Sorted: the longest suffix comes first. */
  readonly contentTypes: readonly { readonly suffix: string; readonly type: string }[]
  /** How long the file is ignored after /update_local_config. */
  readonly disableConfigUpdateMs: number
}

export interface ParsedConfig {
  /** Does not have the token of redirectTokenFile yet. */
  readonly config: GatewayConfig
  /** Known names that have no effect here. */
  readonly inert: readonly string[]
}

type ProxySection = z.output<typeof fileSchema>['proxy']

const msPerSecond = 1000

/** Relative paths start at `folder`. Throws INVALID_OPTIONS with every problem. The messages show no values. */
export function parseGatewayConfig(value: unknown, folder: string): ParsedConfig {
  const parsed = fileSchema.safeParse(omitBlankNames(value))
  if (!parsed.success) throw configError(schemaProblems(parsed.error, fileSchema))
  const { elliptics, proxy } = parsed.data
  const inert = inertProxyNames.filter((name) => proxy[name] !== undefined).map((name) => `proxy.${name}`)
  return {
    config: Object.freeze(toConfig(proxy, folder)),
    inert: elliptics === undefined ? inert : ['elliptics', ...inert],
  }
}

/** The lines of a configError(), or the message of any other error. */
export function configProblems(error: unknown): readonly string[] {
  const problems = codeOf(error) === 'INVALID_OPTIONS' ? detailOf(error, 'problems') : undefined
  return Array.isArray(problems) ? (problems as string[]) : [(error as Error).message]
}

function toConfig(proxy: ProxySection, folder: string): GatewayConfig {
  const path = (given: string | undefined) => (given === undefined ? undefined : resolve(folder, given))
  return {
    address: proxy.address,
    httpsAddress: proxy.https_address,
    certFile: path(proxy.cert_file),
    keyFile: path(proxy.key_file),
    ...timeoutsOf(proxy),
    trustedProxies: Object.freeze(proxy['trusted-proxies']),
    ...freeSpaceOf(proxy),
    bucketUpdateIntervalMs: proxy['bucket-update-interval'] * msPerSecond,
    statUpdateIntervalMs: proxy['bucket-stat-update-interval'] * msPerSecond,
    redirectPort: proxy['redirect-port'] === 0 ? undefined : proxy['redirect-port'],
    redirectToken: proxy['redirect-token'],
    redirectTokenFile: path(proxy['redirect-token-file']),
    redirectSignatureTimeoutSeconds: proxy['redirect-signature-timeout'],
    headers: Object.freeze(proxy.headers),
    root: path(proxy.root),
    contentTypes: Object.freeze(proxy['content-types']),
    disableConfigUpdateMs: proxy['disable-config-update-for-seconds'] * msPerSecond,
  }
}

const defaultIdleSeconds = 60

/** If only idle-timeout is set, it also applies to uploads. */
function timeoutsOf({
  'idle-timeout': idle,
  'upload-idle-timeout': uploadIdle = idle ?? 0,
}: ProxySection): Pick<GatewayConfig, 'idleTimeoutMs' | 'uploadIdleTimeoutMs'> {
  return {
    idleTimeoutMs: (idle ?? defaultIdleSeconds) * msPerSecond,
    uploadIdleTimeoutMs: uploadIdle === 0 ? undefined : uploadIdle * msPerSecond,
  }
}

const defaultSoft = 0.2
const defaultHard = 0.15

/** A missing limit gets a default that does not contradict the other limit. */
function freeSpaceOf(
  proxy: Pick<ProxySection, 'free-space-ratio-soft' | 'free-space-ratio-hard'>,
): Pick<GatewayConfig, 'freeSpaceRatioSoft' | 'freeSpaceRatioHard'> {
  const { 'free-space-ratio-soft': soft, 'free-space-ratio-hard': hard } = proxy
  return {
    freeSpaceRatioSoft: soft ?? Math.max(defaultSoft, hard ?? 0),
    freeSpaceRatioHard: hard ?? Math.min(defaultHard, soft ?? defaultHard),
  }
}

/** The names of the addresses in which `next` differs from `now`. They change only at a restart. */
export function changedAddresses(now: GatewayConfig, next: GatewayConfig): string[] {
  const changed: string[] = []
  if (!isSameAddress(now.address, next.address)) changed.push('proxy.address')
  if (!isSameAddress(now.httpsAddress, next.httpsAddress)) changed.push('proxy.https_address')
  return changed
}

/** The configuration with Backrunner's names, for /proxy_stat. /update_local_config accepts it unchanged. */
export function describeConfig(config: GatewayConfig): object {
  const seconds = (ms: number) => ms / msPerSecond
  return {
    elliptics: {},
    proxy: {
      address: config.address?.text ?? '',
      https_address: config.httpsAddress?.text ?? '',
      cert_file: config.certFile ?? '',
      key_file: config.keyFile ?? '',
      'idle-timeout': seconds(config.idleTimeoutMs),
      'upload-idle-timeout': seconds(config.uploadIdleTimeoutMs ?? 0),
      'trusted-proxies': config.trustedProxies,
      'free-space-ratio-soft': config.freeSpaceRatioSoft,
      'free-space-ratio-hard': config.freeSpaceRatioHard,
      'bucket-update-interval': seconds(config.bucketUpdateIntervalMs),
      'bucket-stat-update-interval': seconds(config.statUpdateIntervalMs),
      'redirect-port': config.redirectPort ?? 0,
      'redirect-token': config.redirectToken === undefined ? '' : secretMask,
      'redirect-token-file': config.redirectTokenFile ?? '',
      'redirect-signature-timeout': config.redirectSignatureTimeoutSeconds,
      headers: Object.fromEntries(config.headers),
      root: config.root ?? '',
      'content-types': Object.fromEntries(config.contentTypes.map(({ suffix, type }) => [suffix, type])),
      'disable-config-update-for-seconds': seconds(config.disableConfigUpdateMs),
    },
  }
}
