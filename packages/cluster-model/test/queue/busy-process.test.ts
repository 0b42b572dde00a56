// @module-tag redis
import { execFileSync } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import { claimAll, pathsOf } from './queue-contract.js'
import { copyTask } from './some-tasks.js'
import { patientMs, TestServers } from './test-servers.js'

const servers = new TestServers(1)

test('a process blocked for longer than the timeout accepts the responses that arrived meanwhile', async () => {
  const queue = servers.open()
  await queue.push([copyTask(1)])
  // Continues in the timers phase of the event loop, where a real timeout fires.
  await sleep(0)
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  let pushed: Promise<void>
  try {
    pushed = queue.push([copyTask(2)])
    // The command is sent within this turn of the event loop. Nothing is read before the next one.
    for (let step = 0; step < 20; step++) await Promise.resolve()
    expect(vi.getTimerCount()).toBeGreaterThan(0)
    // Blocks until Redis has responded to a later command, and therefore to the push.
    execFileSync('redis-cli', ['-h', '127.0.0.1', '-p', String(servers.addresses[0]?.port), 'PING'])
    vi.advanceTimersByTime(patientMs)
  } finally {
    vi.useRealTimers()
  }
  await pushed
  expect(pathsOf(await claimAll(queue))).toEqual([copyTask(1).path, copyTask(2).path])
})
