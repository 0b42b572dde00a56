// What is generated before anybody has requested it. Pure.
import type { Variant } from '@backpack/images'
import type { ImageConfig } from './config.js'
import { withMark } from './marks.js'

/** Many clients send no content type for an image, or a wrong one. But none sends one of these. */
export const otherType = /^(?:video|audio|font)\/|^application\/(?:pdf|json|zip)\b/i

/** The variant that a visitor's browser gets when it requests `wanted`. Throws like withMark(). */
export function asPregenerated(
  { marks }: ImageConfig,
  wanted: Variant,
  requiredMark: string | undefined,
): Variant {
  const variant = withMark(marks, wanted, requiredMark)
  // Nearly all browsers accept WebP. AVIF is generated on the first request for it.
  return variant.negotiates ? { ...variant, format: 'webp' } : variant
}
