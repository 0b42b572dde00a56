// The variants of a photo at the edge. Anyone can request any dimensions, and each variant processes the whole original.
// So a side that is not on the list becomes the next larger one that is. Pure functions.
import { block } from './configuration-text.js'
import { resizeSideMax } from './nginx-tiers.js'

/** Replaces the original if the requested dimensions are refused. */
export const refusedSize = '-'

/**
 * Defines `$backpack_original`, the target without its dimensions: empty if it has none, and `refusedSize` if they are too large. Also
 * `$backpack_width` and `$backpack_height`, each a number of the list or `-`. `sizes` is sorted and not empty.
 */
export function sizeMaps(sizes: readonly number[]): string[] {
  const side = upTo(resizeSideMax)
  return [
    '# A variant is requested by exactly ?w=W, ?h=H or ?w=W&h=H at the end; any other query is part of the name.',
    ...block(
      'map $request_uri $backpack_original',
      'default "";',
      `"~^(/.+)[?](?:w=${side}(?:&h=${side})?|h=${side})$" $1;`,
      `"~[?](?:w=[0-9]+(?:&h=[0-9]+)?|h=[0-9]+)$" "${refusedSize}";`,
    ),
    ...block(
      'map $request_uri $backpack_width',
      'default "-";',
      nextLarger(sizes, '[?]w=', '(?:&h=[0-9]+)?$'),
    ),
    ...block('map $request_uri $backpack_height', 'default "-";', nextLarger(sizes, '[?&]h=', '$')),
  ]
}

/** Defines `$backpack_target`: the target with the dimensions of its variant, so that each variant is made and cached once. */
export function listedTargetMaps(sizes: readonly number[]): string[] {
  return [
    ...sizeMaps(sizes),
    ...block(
      'map $backpack_width:$backpack_height $backpack_size',
      '"~^-:" "?h=$backpack_height";',
      '"~:-$" "?w=$backpack_width";',
      'default "?w=$backpack_width&h=$backpack_height";',
    ),
    ...block(
      'map $backpack_original $backpack_target',
      '"" $request_uri;',
      `"${refusedSize}" $request_uri;`,
      'default $backpack_original$backpack_size;',
    ),
  ]
}

/** nginx takes the first pattern that matches. What is larger than the whole list becomes its largest size. */
function nextLarger(sizes: readonly number[], before: string, after: string): string[] {
  return sizes.map((size, index) => {
    const sides = index === sizes.length - 1 ? '[0-9]+' : upTo(size)
    return `"~${before}${sides}${after}" ${size};`
  })
}

/** A regular expression for the numbers from 1 to `max`, without leading zeros. */
function upTo(max: number): string {
  const digits = String(max)
  const shorter = digits.length === 1 ? [] : [`[1-9][0-9]{0,${digits.length - 2}}`]
  const sameLength = [...digits].flatMap((digit, at) => {
    const least = at === 0 ? 1 : 0
    if (Number(digit) <= least) return []
    return `${digits.slice(0, at)}[${least}-${Number(digit) - 1}][0-9]{${digits.length - at - 1}}`
  })
  return `(?:${[...shorter, ...sameLength, digits].join('|')})`
}
