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
    const edits = editDistance(word, other)
    if (edits <= editsMax && edits < word.length && edits < least) [nearest, least] = [name, edits]
  }
  return nearest
}

/** The Levenshtein distance. */
function editDistance(one: string, other: string): number {
  let above = Array.from({ length: other.length + 1 }, (_, column) => column)
  for (let line = 0; line < one.length; line++) {
    const row = [line + 1]
    for (let column = 0; column < other.length; column++) {
      const replaced = (above[column] ?? 0) + (one[line] === other[column] ? 0 : 1)
      row.push(Math.min(replaced, (above[column + 1] ?? 0) + 1, (row[column] ?? 0) + 1))
    }
    above = row
  }
  return above.at(-1) ?? 0
}
