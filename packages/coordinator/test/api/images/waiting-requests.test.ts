import { expect, test } from 'vitest'
import { type AwaitedJob, WaitingRequests } from '../../../src/api/images/waiting-requests.js'
import type { Core } from '../../../src/core/index.js'

test('a stop gives up only the variants that have not begun, so that the pool does not interrupt the others', async () => {
  const core = {
    limits: { connectionsMax: 10, imageRequestsWaitingMax: 10 },
    served: { listeners: new Set() },
  }
  const waiting = new WaitingRequests(core as Core)
  const jobs = [true, false].map(
    (hasBegun): AwaitedJob => ({ hasBegun, priority: { kind: 'read', waiters: [] } }),
  )
  const outcomes = jobs.map((job) => waiting.wait(job, { client: 'a' }, async () => 'made').catch(String))
  waiting.release()
  expect(jobs.map(({ priority }) => priority.waiters[0]?.isGone?.())).toEqual([false, true])
  expect(await Promise.all(outcomes)).toEqual(['made', expect.stringContaining('The server is stopping')])
})
