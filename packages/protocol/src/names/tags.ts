// The tags of objects and buckets, within Amazon's limits. Pure.

/** Values by key. A key may be `__proto__` or `constructor`, so test with Object.hasOwn(). */
export type Tags = Readonly<Record<string, string>>

export const objectTagsMax = 10
export const bucketTagsMax = 50

/** In UTF-16 code units. */
const keyLengthMax = 128
const valueLengthMax = 256
const allowed = /^[\p{L}\p{M}\p{N}\p{Z}+=._:/@-]*$/u
const alphabet = 'letters, digits, spaces and + - = . _ : / @'

/** Why these pairs of key and value are no valid tags. Undefined if they are. */
export function faultOfTags(
  pairs: readonly (readonly [string, string])[],
  countMax = objectTagsMax,
): string | undefined {
  if (pairs.length > countMax) return `There may be at most ${countMax} tags`
  const keys = new Set<string>()
  for (const [key, value] of pairs) {
    if (key === '' || key.length > keyLengthMax || !allowed.test(key))
      return `A tag key must have 1 to ${keyLengthMax} characters: ${alphabet}`
    if (key.startsWith('aws:')) return 'A tag key must not begin with aws:'
    if (value.length > valueLengthMax || !allowed.test(value))
      return `The value of the tag ${key} may have up to ${valueLengthMax} characters: ${alphabet}`
    if (keys.has(key)) return `The tag ${key} is given twice`
    keys.add(key)
  }
  return undefined
}

/** The pairs of key and value, in the order of their keys. */
export function sortedTags(tags: Tags = {}): [string, string][] {
  return Object.entries(tags).sort(([one], [other]) => (one < other ? -1 : 1))
}
