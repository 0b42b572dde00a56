// Finds the address at which a daemon serves a name.
import { pathOfName } from '@backpack/protocol'

/** A daemon, and the request target at which it serves a blob. */
export interface BlobAddress {
  readonly base: URL
  /** Percent-encoded, with the slash at the beginning. */
  readonly target: string
}

export const defaultUrl = 'http://127.0.0.1:10001'

/** Returns the address of a name. Everything except its slashes is percent-encoded. */
export function blobAddress(base: URL, name: string): BlobAddress {
  return { base, target: basePath(base) + pathOfName(name) }
}

/**
 * Where a blob is read that was uploaded to `base`. `shard` is in the response of a coordinator and of a gateway, whose uploads and
 * reads have different addresses. Undefined: the response came from a store.
 */
export function readAddress(base: URL, name: string, shard: string | undefined): BlobAddress {
  if (shard === undefined) return blobAddress(base, name)
  const path = basePath(base)
  const [, before] = /^(.*)\/(?:nobucket_upload|upload\/[^/]+)$/.exec(path) ?? []
  const inShard = before === undefined ? `${path}/${shard}:` : `${before}/get/${shard}/`
  return { base, target: inShard + pathOfName(name).slice(1) }
}

/**
 * Returns the address of a target as in 2013. The text after the slash is not encoded: it may have a query string and percent
 * signs.
 */
export function rawAddress(base: URL, target: string): BlobAddress {
  const encoded = target.toWellFormed().replace(/[^\u0021-\u007e]+/g, encodeURIComponent)
  return { base, target: `${basePath(base)}/${encoded}` }
}

export function showAddress({ base, target }: BlobAddress): string {
  return base.origin + target
}

/** The URL may have a path, because a daemon may be behind a proxy. */
function basePath({ pathname }: URL): string {
  return pathname.replace(/\/$/, '')
}
