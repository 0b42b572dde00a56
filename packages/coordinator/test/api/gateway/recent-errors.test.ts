import { describe, expect, test } from 'vitest'
import { withoutSignature } from '../../../src/api/common/without-signature.js'
import { RecentErrors } from '../../../src/api/gateway/recent-errors.js'

describe('recent errors', () => {
  const failed = { method: 'GET', remoteAddress: '::1:1', url: '/get/1/a', error: 'no', status: 404 }

  test('are the last 128, oldest first, each truncated', () => {
    const errors = new RecentErrors()
    for (let at = 1; at <= 200; at++)
      errors.add({ ...failed, error: 'x'.repeat(5_000), url: '/'.repeat(9_000) }, at)
    const shown = errors.describe()
    expect([shown.length, shown[0]?.Tnsec, shown[127]?.Tnsec]).toEqual([128, 73_000_000, 200_000_000])
    expect([shown[0]?.Error.length, shown[0]?.URL.length]).toEqual([1_024, 2_048])
  })

  test.each([
    ['/get/1/a?signature=ab', '/get/1/a?signature='],
    ['/a?x=1&signature=ab&signature=cd&y', '/a?x=1&signature=&signature=&y'],
    ['/a?%73ignature=ab', '/a?%73ignature='],
    ['/a?Signature=ab', '/a?Signature='],
    ['/a?signature', '/a?signature='],
    ['/a/signature=ab', '/a/signature=ab'],
    ['/a?signatures=ab', '/a?signatures=ab'],
    ['/a?user=b?signature=ab', '/a?user=b?signature=ab'],
  ])('show %s as %s', (target, shown) => {
    expect(withoutSignature(target)).toBe(shown)
  })
})
