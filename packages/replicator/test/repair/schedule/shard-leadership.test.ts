import { expect, test } from 'vitest'
import { ShardLeadership } from '../../../src/repair/schedule/shard-leadership.js'

test('a repair that has failed is repeated at once only if a need has arisen since it began', () => {
  const hourMs = 3_600_000
  const times = { repairEveryMs: hourMs, retryMsMin: hourMs, retryMsMax: hourMs }
  const leadership = new ShardLeadership({} as never, {} as never, {} as never, times)
  leadership.begin()
  leadership.retryNow()
  leadership.retryLater()
  expect(leadership.mayRetry()).toBe(true)
  leadership.begin()
  leadership.retryLater()
  expect(leadership.mayRetry()).toBe(false)
})
