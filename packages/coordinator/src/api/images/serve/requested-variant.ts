import { ClusterError } from '@backpack/protocol'
import { createHash, timingSafeEqual } from 'node:crypto'
import type { ImageConfig } from '../config.js'
import { parseVariant, type Variant } from '../variant.js'

/**
 * Decides whether the site allows the variant that an address requests. Undefined for the original. `target` is as it was sent.
 * Throws SIZE_INVALID and SIZE_REFUSED.
 */
export function requestedVariant(
  config: ImageConfig,
  target: string,
  query: ReadonlyMap<string, string>,
): Variant | undefined {
  const { sizes, widths } = config
  const variant = parseRequest(config, query)
  if (variant === undefined || widths === undefined || query.has('size')) return variant
  if (isListed({ widths }, variant) || isSigned(config, target)) return variant
  const allowed = `named sizes (${listOf([...sizes.keys()])}), and widths without h and q (${listOf(widths)})`
  throw new ClusterError('SIZE_REFUSED', `Without a valid signature, you can request only ${allowed}`)
}

/** Applies no allow-list. Undefined for the original. Throws SIZE_INVALID. */
export function parseRequest(
  { sizes }: ImageConfig,
  query: ReadonlyMap<string, string>,
): Variant | undefined {
  const name = query.get('size')
  const variant = parseVariant(query)
  if (name !== undefined) {
    const named = sizes.get(name)
    if (named !== undefined && variant === undefined) return named
    throw new ClusterError(
      'SIZE_INVALID',
      `size cannot be combined with other parameters, and must be one of: ${listOf([...sizes.keys()])}`,
    )
  }
  return variant
}

/** Each additional parameter would multiply the number of variants that an anonymous client can generate. */
export function isListed({ widths }: { readonly widths: readonly number[] }, variant: Variant): boolean {
  return widths.includes(variant.width ?? 0) && variant.height === undefined && variant.quality === undefined
}

/**
 * Compatible with imgix, whose libraries build such URLs: the last parameter is `s`, the MD5 of the token and everything before the
 * parameter. A length extension attack needs zero bytes, which no target contains.
 */
export function isSigned({ token }: ImageConfig, target: string): boolean {
  const match = /&s=([0-9a-f]{32})$/.exec(target)
  if (token === undefined || match === null) return false
  return token
    .revealAll()
    .split('\n')
    .some((secret) => {
      const expected = createHash('md5')
        .update(secret)
        .update(target.slice(0, match.index), 'latin1')
        .digest()
      return timingSafeEqual(expected, Buffer.from(match[1] as string, 'hex'))
    })
}

function listOf(words: readonly (string | number)[]): string {
  return words.join(', ') || 'none'
}
