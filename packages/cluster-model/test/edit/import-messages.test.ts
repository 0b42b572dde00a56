// How edits describe ACLs: flags have different meanings in the admin list and in a bucket's list.
import { Secret } from '@backpack/protocol'
import { describe, expect, test } from 'vitest'
import {
  describeAdmin,
  describeRules,
  warnOfAdmin,
  warnOfRules,
} from '../../src/edit/plans/import-buckets.js'

/** One user per flags value, named after it. */
const listOf = (...flags: number[]) => ({
  acl: flags.map((each) => ({ user: `u${each}`, token: new Secret('token'), flags: each })),
})

describe('the admin list', () => {
  test('is described by flag 4, and by flag 1 in combination with it', () => {
    expect(describeAdmin(listOf(4, 5, 6, 7))).toBe(
      'users u4 (admin), u5 (admin, unsigned), u6 (admin), u7 (admin, unsigned)',
    )
    expect(describeAdmin(listOf(0, 1, 2, 3))).toBe(
      'users u0 (nothing), u1 (nothing), u2 (nothing), u3 (nothing)',
    )
  })

  test('causes a warning if somebody can administer without a signature, or nobody can', () => {
    expect(warnOfAdmin(listOf(4, 6, 3))).toEqual([])
    expect(warnOfAdmin(listOf(4, 5, 7))).toEqual([
      'Anyone who uses the name u5 may administer without a signature',
      'Anyone who uses the name u7 may administer without a signature',
    ])
    expect(warnOfAdmin({ acl: [{ user: '*', token: new Secret('token'), flags: 5 }] })).toEqual([
      'Everybody may administer without a signature',
    ])
    expect(warnOfAdmin(listOf(3))).toEqual(['No user of the admin ACL has flag 4: nobody may administer'])
  })
})

describe("a bucket's list", () => {
  test('is described by flags 1 and 2', () => {
    expect(describeRules(listOf(0, 1, 2, 3, 4, 5))).toBe(
      'users u0 (read), u1 (read, unsigned), u2 (read, write), u3 (read, write, unsigned), u4 (read), u5 (read, unsigned)',
    )
  })

  test('causes a warning if somebody can write without a signature, or flag 4 is set to no effect', () => {
    expect(warnOfRules('bucket 1', listOf(0, 1, 2))).toEqual([])
    expect(warnOfRules('bucket 1', listOf(3, 4, 5))).toEqual([
      'Anyone who uses the name u3 may read, write in bucket 1 without a signature',
      'Flag 4 of user u4 has no effect in bucket 1: it applies only in the admin list',
      'Flag 4 of user u5 has no effect in bucket 1: it applies only in the admin list',
    ])
  })
})
