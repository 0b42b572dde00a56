// The disk of another shard may have other photos under the same names. Nobody may see or change them there.
import { batchReadTarget, batchTarget } from '@backpack/protocol'
import { expect, test } from 'vitest'
import { memoryLog, runDaemon } from '../../helpers/daemon.js'

test('a store with the disk of another shard serves and accepts no photos until that is fixed', async () => {
  const { log, written } = memoryLog('info')
  const { store, url } = await runDaemon({ log })
  await store.put('cat', Buffer.from('of shard 2'))
  const tell = (verdict: string) => fetch(`${url}-/lineage?node=1&verdict=${verdict}`, { method: 'POST' })
  expect((await tell('misplaced')).status).toBe(200)

  const requests = [
    ['GET', '/cat'],
    ['GET', '/unknown'],
    ['PUT', '/cat'],
    ['DELETE', '/cat'],
    ['POST', '/-/undelete/cat'],
    ['POST', batchTarget],
    ['POST', batchReadTarget],
  ] as const
  for (const [method, target] of requests) {
    const body = method === 'PUT' || method === 'POST' ? 'of shard 1' : null
    const response = await fetch(new URL(target, url), { method, body })
    const { code } = (await response.json()) as { code: string }
    expect([method, target, response.status, code]).toEqual([method, target, 502, 'STORE_MISPLACED'])
  }
  expect((await fetch(`${url}cat`, { method: 'HEAD' })).status).toBe(502)
  expect((await fetch(`${url}-/stats`)).status).toBe(200)

  // It does not log a line per request.
  expect(written.map((line) => (JSON.parse(line) as { msg: string }).msg)).toEqual([
    expect.stringMatching('the disk of another shard'),
  ])

  await tell('sound')
  expect(await (await fetch(`${url}cat`)).text()).toBe('of shard 2')
})
