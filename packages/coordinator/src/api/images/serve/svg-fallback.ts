// Decides whether an SVG that only a browser can draw may stand in for its variant. Pure.
import type { Variant } from '@backpack/images'
import { detailOf, documentPolicy, documentPolicyHeader } from '@backpack/protocol'
import type { ResponseHeaders } from '../../common/messages.js'

/**
 * Returns the headers with which to serve the original, whatever type it was uploaded with. Undefined if `error` has another cause, or if
 * the request needs more than a browser does by scaling the SVG.
 */
export function svgFallbackHeaders(
  error: unknown,
  variant: Variant,
  accept = '*/*',
): ResponseHeaders | undefined {
  const encoding = detailOf(error, 'svgEncoding')
  if (encoding === undefined || !onlyScales(variant) || !/\*\/\*|image\/(?:\*|svg\+xml)/i.test(accept))
    return undefined
  return {
    'content-type': 'image/svg+xml',
    [documentPolicyHeader]: documentPolicy,
    Vary: 'Accept',
    ...(encoding === 'gzip' && { 'content-encoding': 'gzip' }),
  }
}

function onlyScales({ fit, format, edits }: Variant): boolean {
  const keepsContent = Object.entries(edits ?? {}).every(
    ([name, value]) => value === undefined || /^(?:width|height)(?:Max|Fraction)$/.test(name),
  )
  return (fit === 'max' || fit === 'clip') && format === undefined && keepsContent
}
