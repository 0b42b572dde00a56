// Decides whether the site allows the size that an address asks for. Pure.
import { ClusterError } from '@backpack/protocol'
import { createHash, timingSafeEqual } from 'node:crypto'
import type { ImageConfig } from '../config.js'
import { parseVariant, type Size } from '../variant.js'

/** Undefined for the original. `target` is as it was sent. Throws SIZE_INVALID and SIZE_REFUSED. */
export function requestedVariant(
  config: ImageConfig,
  target: string,
  query: ReadonlyMap<string, string>,
): Size | undefined {
  const { sizes, widths } = config
  const name = query.get('size')
  const size = parseVariant(query)
  if (name !== undefined) {
    const named = sizes.get(name)
    if (named !== undefined && size === undefined) return named
    throw new ClusterError(
      'SIZE_INVALID',
      `size must stand alone, and be one of: ${listOf([...sizes.keys()])}`,
    )
  }
  if (size === undefined || widths === undefined || isSigned(config, target)) return size
  // Each further choice would multiply what a stranger can have made.
  if (widths.includes(size.width ?? 0) && size.height === undefined && size.quality === undefined) return size
  const allowed = `named sizes (${listOf([...sizes.keys()])}), and widths without h and q (${listOf(widths)})`
  throw new ClusterError('SIZE_REFUSED', `Without a right signature there are only ${allowed}`)
}

/**
 * As at imgix, whose libraries make such addresses: the last parameter is `s`, the MD5 of the token and all before it. To lengthen a signed
 * text without the token, one needs zero bytes, and no target has these.
 */
function isSigned({ token }: ImageConfig, target: string): boolean {
  const said = /&s=([0-9a-f]{32})$/.exec(target)
  if (token === undefined || said === null) return false
  return token
    .revealAll()
    .split('\n')
    .some((secret) => {
      const right = createHash('md5').update(secret).update(target.slice(0, said.index), 'latin1').digest()
      return timingSafeEqual(right, Buffer.from(said[1] as string, 'hex'))
    })
}

function listOf(words: readonly (string | number)[]): string {
  return words.join(', ') || 'none'
}
