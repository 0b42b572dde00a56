import { Secret } from '@backpack/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { grantsNothing, sumOfAccess } from '../../src/anonymous-access.js'
import { withGrants } from '../../src/edit/plans/public-access.js'
import type { ClusterModel } from '../../src/edit/read-model.js'
import { accessOfEntry, accessOfGrants, grantsOf, withExactAccess } from '../../src/public-grants.js'
import { bucketsMapCodec } from '../../src/znode-codec.js'

const maybe = <Value>(value: fc.Arbitrary<Value>) => fc.option(value, { nil: undefined, freq: 2 })
const patterns = fc.subarray(['*', 'a', 'a/*'])
const accessWith = (writes: fc.Arbitrary<boolean>) =>
  fc
    .record({ objects: patterns, listings: patterns, location: fc.boolean(), writes })
    .map((each) => sumOfAccess(each))
const anyAccess = accessWith(fc.boolean())
const anyGrants = fc.record({
  policy: maybe(fc.record({ text: fc.string(), access: accessWith(fc.constant(false)) })),
  acl: maybe(fc.constantFrom(...(['list', 'list-write', 'public-read', 'public-read-write'] as const))),
  direct: maybe(anyAccess.filter((each) => !grantsNothing(each))),
  user: maybe(fc.constantFrom('read' as const, 'write' as const)),
  startup: fc.boolean(),
})

test('whatever a bucket had before, its entry enforces the sum of the grants and gives back each of them', async () => {
  const acl = [{ user: 'app', token: new Secret('a token'), flags: 2 }]
  const empty = { shards: [], grows: false, acl, cors: [], createdAtMs: 0 }
  const model = {} as ClusterModel
  await fc.assert(
    fc.property(anyGrants, anyGrants, (before, grants) => {
      const written = withGrants(model, withGrants(model, empty, before), grants)
      const entry = bucketsMapCodec
        .decode('', bucketsMapCodec.encode(new Map([['photos', written]])))
        .get('photos')!
      expect([accessOfEntry(entry), grantsOf(entry)]).toEqual([accessOfGrants(grants), grants])
    }),
    { numRuns: 300 },
  )
})

test('an operator gets exactly the access that is asked for, and a policy keeps its text only with all its grants', async () => {
  await fc.assert(
    fc.property(anyGrants, anyAccess, (grants, wanted) => {
      const changed = withExactAccess(grants, wanted)
      expect(accessOfGrants(changed)).toEqual(wanted)
      if (changed.policy?.text !== undefined) expect(changed.policy).toEqual(grants.policy)
    }),
    { numRuns: 300 },
  )
})
