import { expect, test } from 'vitest'
import { matchesPattern } from '../src/anonymous-access.js'
import type { BucketSettings } from '../src/cluster-snapshot.js'
import { noPublicVariants } from '../src/private-originals.js'
import { compareRights, type PublicRight, rightsOfUsers } from '../src/public-rights.js'

const settings = [[], ['a/'], ['a/b/'], ['a/b/', 'c/']].flatMap((prefixes): Partial<BucketSettings>[] => {
  const patterns = (prefixes.length === 0 ? [''] : prefixes).map((each) => `${each}*`)
  return [
    { publicAccess: { objects: patterns, listings: [], location: true } },
    { publicAccess: { objects: ['a/1'], listings: patterns, location: false } },
    { objectAcls: { id: '1' }, keptPublic: patterns },
    ...[[400], [400, 800]].flatMap((widths) =>
      [undefined, 'logo', 'proof'].map((requiredMark) => ({
        publicVariants: { ...noPublicVariants, widths, prefixes },
        requiredMark,
      })),
    ),
  ]
})
const states = [
  rightsOfUsers('open'),
  ...[{}, { objectAcls: { id: '1' } }, ...settings].map((each) => rightsOfUsers([], each)),
]

/** Spells out what the rights allow for a few keys. */
function requestsOf(rights: readonly PublicRight[]): string[] {
  const variantsOf = (widths: readonly number[], mark?: string) =>
    widths.flatMap((width) =>
      (mark === undefined ? ['none', 'logo', 'proof'] : [mark]).map((each) => `${width} ${each}`),
    )
  const read = ['read', 'acl', 'kept', ...variantsOf([400, 800])]
  return rights.flatMap(({ kind, patterns, allowed, mark }) => {
    const whole = kind === 'write' ? ['write', 'list', ...read] : kind === 'read' ? read : [kind]
    const actions = allowed ? variantsOf(allowed.widths, mark) : whole
    const keys = ['a/1', 'a/2', 'a/b/1', 'c/1', 'd'].filter((key) => matchesPattern(patterns, key))
    return keys.flatMap((key) => actions.map((action) => `${action} ${key}`))
  })
}

test('between any two settings, all that opens or closes is reported, and no right is reported without a change', () => {
  for (const before of states)
    for (const after of states) {
      const { opens, closes, stays } = compareRights(before, after)
      const beyond = (rights: readonly PublicRight[], others: readonly PublicRight[]) => {
        const known = new Set(requestsOf(others))
        return requestsOf(rights).filter((each) => !known.has(each))
      }
      const mistakes = [
        ...beyond(after, [...before, ...opens]),
        ...beyond(before, [...after, ...closes]),
        ...beyond([...opens, ...stays], after),
        ...beyond([...closes, ...stays], before),
        ...opens.filter((right) => beyond([right], before).length === 0),
        ...closes.filter((right) => beyond([right], after).length === 0),
      ]
      expect(mistakes, JSON.stringify({ before, after })).toEqual([])
    }
})
