// The names of erasure records. A record is an empty blob, whose version says: all that this object or folder had before is erased.
// See docs/design/erasure.md. Pure.

/** The bytes of an erased object leave the disks within this time. For half of it, the owner can still undo the erasure. */
export const defaultErasureMs = 86_400_000

const coveredPattern = /^-\/([bup])\/([^/]+)\/(.+)$/s
/** A separator and the id follow the key in the record of a multipart upload. */
const uploadSuffixLength = 33

/** The names of the records that would cover a stored name: one for each of its folders, and last the one for the name itself. */
export function erasureRecordsFor(storedName: string): string[] {
  const [, letter, namespace, rest] = coveredPattern.exec(storedName) ?? []
  if (rest === undefined) return []
  const name = letter === 'u' ? rest.slice(0, -uploadSuffixLength) : rest
  const start = `-/e/${namespace}/${letter === 'p' ? 'p' : 'b'}/`
  const records: string[] = []
  for (let end = name.indexOf('/') + 1; end > 0 && end < name.length; end = name.indexOf('/', end) + 1)
    records.push(start + name.slice(0, end))
  return [...records, start + name]
}

export function isErasureRecord(storedName: string): boolean {
  return storedName.startsWith('-/e/')
}

/** Takes the versions of records by their names. Returns the highest that covers the name, or an empty text, which is below every version. */
export function erasedBeforeIn(records: ReadonlyMap<string, string>, storedName: string): string {
  const versions = erasureRecordsFor(storedName).map((record) => records.get(record) ?? '')
  return versions.sort().at(-1) ?? ''
}
