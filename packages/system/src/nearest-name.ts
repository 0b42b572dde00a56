import { distance } from 'fastest-levenshtein'

/** Returns the name that `typed` is probably a misspelling of, or undefined if none is similar. Ignores case, `-` and `_`. */
export function nearestName(typed: string, names: readonly string[]): string | undefined {
  const simplify = (name: string) => name.toLowerCase().replace(/[-_]/g, '')
  const word = simplify(typed)
  let nearest: string | undefined
  let least = Number.POSITIVE_INFINITY
  for (const name of names) {
    const other = simplify(name)
    const editsMax = Math.max(2, Math.floor(other.length / 3))
    if (Math.abs(word.length - other.length) > editsMax) continue
    const edits = distance(word, other)
    if (edits <= editsMax && edits < word.length && edits < least) [nearest, least] = [name, edits]
  }
  return nearest
}
