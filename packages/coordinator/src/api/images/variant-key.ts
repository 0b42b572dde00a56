// The key under which a variant is stored. See docs/design/formats/variants.md. Pure.
import type { Variant } from '@backpack/images'
import { createHash } from 'node:crypto'

/** Changing this number regenerates all variants. */
const recipe = 1
/** Stores accept keys of 64 characters. */
const editsHashLength = 24

/** Equal for variants that produce the same bytes. */
export function keyOf(variant: Variant): string {
  if (variant.isFacts === true) return `${recipe}-facts.json`
  const { width = 0, height = 0, fit, quality = 0, format, negotiates, edits, mark } = variant
  const isProgressive = format === 'jpeg' && variant.isProgressive === true
  const chroma = variant.hasFullChroma === true && (format ?? 'jpeg') === 'jpeg' ? '444' : ''
  // A preferred AVIF can become another format where a required one cannot.
  const ending = format === 'avif' && negotiates ? 'best' : isProgressive ? 'pjpg' : (format ?? 'plain')
  const hash =
    edits &&
    createHash('sha256')
      .update(JSON.stringify(edits) + (mark?.digest ?? ''))
      .digest('hex')
  const suffix = hash === undefined ? '' : `-${hash.slice(0, editsHashLength)}`
  return `${recipe}-${width}x${height}-${fit}-${quality}${suffix}.${ending}${chroma}`
}
