import { expect, test } from 'vitest'
import { chooseStores, type NodeState } from '../../src/backup/choose-stores.js'

const disk = (id: string): NodeState => ({
  id,
  place: id,
  uuid: id,
  unavailable: undefined,
  lineage: 'compared',
  isLeaving: false,
})

interface Situation {
  readonly first?: Partial<NodeState>
  readonly preferred: readonly string[]
  readonly suspect?: readonly string[]
  readonly needRepair?: readonly string[]
  readonly lagging?: readonly string[]
}

/** Chooses between the disks a and b, while one change is queued for a, or for each of `lagging`. */
function choose({ first, preferred, suspect = [], needRepair = [], lagging = ['a'] }: Situation) {
  const tasks = new Map(lagging.map((to) => [to, { to, from: [to === 'a' ? 'b' : 'a'] }]))
  const { stores, isPreferredCatchingUp } = chooseStores(
    [{ ...disk('a'), ...first }, disk('b')],
    { tasks, needRepair: new Set(needRepair) },
    { preferred: new Set(preferred), suspect: new Set(suspect) },
  )
  return { stores: stores.map(({ id }) => id), isPreferredCatchingUp }
}

test('waits for the disk of the last backup if that lacks only queued changes', () => {
  expect(choose({ preferred: ['a'] })).toEqual({ stores: ['b'], isPreferredCatchingUp: true })
})

test('waits instead of adding the other disk if each lacks a queued change', () => {
  expect(choose({ preferred: ['a'], lagging: ['a', 'b'] })).toEqual({
    stores: ['a', 'b'],
    isPreferredCatchingUp: true,
  })
})

test.each<[string, Situation]>([
  ['there is no earlier backup', { preferred: [] }],
  ['the backup has that disk too', { preferred: ['a', 'b'] }],
  ['the disk of the last backup is missing', { preferred: ['a'], first: { unavailable: 'has no store' } }],
  ['the disk of the last backup is damaged', { preferred: ['a'], suspect: ['a'] }],
  ['the disk of the last backup needs a repair', { preferred: ['a'], needRepair: ['a'] }],
])('takes the other disk at once if %s', (_, situation) => {
  expect(choose(situation)).toEqual({ stores: ['b'], isPreferredCatchingUp: false })
})
