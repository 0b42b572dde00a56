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
}

/** Chooses between the disks a and b, while one change is queued for a. */
function choose({ first, preferred, suspect = [], needRepair = [] }: Situation) {
  const { stores, isPreferredCatchingUp } = chooseStores(
    [{ ...disk('a'), ...first }, disk('b')],
    { tasks: new Map([['photo', { to: 'a', from: ['b'] }]]), needRepair: new Set(needRepair) },
    { preferred: new Set(preferred), suspect: new Set(suspect) },
  )
  return { stores: stores.map(({ id }) => id), isPreferredCatchingUp }
}

test('waits for the disk of the last backup if that lacks only queued changes', () => {
  expect(choose({ preferred: ['a'] })).toEqual({ stores: ['b'], isPreferredCatchingUp: true })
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
