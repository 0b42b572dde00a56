// What a move or a rename opens and closes in a bucket whose public access depends on the key. An ACL moves with its object. Pure.
import type { BucketView } from '../server/responses.js'

/** One key, or all keys that begin with it. */
interface Keys {
  readonly key: string
  readonly isPrefix: boolean
}

/** The start `from` of the selected keys becomes `to`. Returns sentences without a full stop, and none if the access stays the same. */
export function describeMovedAccess(
  { publicObjects, publicVariants }: Pick<BucketView, 'publicObjects' | 'publicVariants'>,
  selected: readonly Keys[],
  { from, to }: { readonly from: string; readonly to: string },
  except: readonly Keys[] = [],
): string[] {
  const { variants = [], widths = [], prefixes = [] } = publicVariants ?? {}
  const hasVariants = variants.length + widths.length > 0
  const granted = (hasVariants ? prefixes.map((each) => `${each}*`) : publicObjects).map((pattern) => ({
    key: pattern.replace(/\*$/, ''),
    isPrefix: pattern.endsWith('*'),
  }))
  const moved = (keys: Keys) => ({ ...keys, key: to + keys.key.slice(from.length) })
  const publicOf = (keys: Keys) =>
    isWithin(keys, granted) ? [keys] : granted.filter((each) => isWithin(each, [keys]))
  const opens: Keys[] = []
  const closes: Keys[] = []
  for (const keys of selected) {
    const [before, after] = [publicOf(keys).map(moved), publicOf(moved(keys))]
    opens.push(...after.filter((each) => !isWithin(each, before)))
    closes.push(...before.filter((each) => !isWithin(each, after)))
  }
  const sentence = (start: string, all: Keys[]) => {
    const [first, ...others] = all.filter((each) => !isWithin(each, except.map(moved)))
    if (first === undefined) return []
    const more = others.length === 0 ? '' : ` and ${others.length} more`
    const name = JSON.stringify(first.key + (first.isPrefix ? '*' : ''))
    return [`${start} ${hasVariants ? 'get variants of' : 'read'} what moves to ${name}${more}`]
  }
  return [...sentence('Opens: anybody may', opens), ...sentence('Closes: strangers can no longer', closes)]
}

function isWithin(keys: Keys, others: readonly Keys[]): boolean {
  return others.some(({ key, isPrefix }) =>
    isPrefix ? keys.key.startsWith(key) : !keys.isPrefix && keys.key === key,
  )
}
