import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { exchange } from '../src/dispatch/exchange.js'
import { NodePools } from '../src/transports/undici-transport.js'
import { httpNode } from './listening-node.js'

const minuteMs = 60_000

test('a pool unused for a minute is closed when another is requested; requests in flight complete', async () => {
  const answers: (() => void)[] = []
  const node = await httpNode((_request, response) => answers.push(() => response.end('late')))
  const pools = new NodePools({ connectionsPerNodeMax: 2, connectMs: 10_000 })
  onTestFinished(() => pools.close())
  const nowMs = performance.now()
  const pool = pools.get(node.url, nowMs)
  const place = { pool, nodeText: 'one', nodeId: '1', silenceMsMax: minuteMs }
  const asked = exchange(place, { method: 'GET', path: '/', headers: {} })
  while (answers.length === 0) await new Promise(setImmediate)
  expect(pools.get(node.url, nowMs + minuteMs - 1)).toBe(pool)

  const other = await httpNode((_request, response) => response.end())
  pools.get(other.url, nowMs + 3 * minuteMs)
  expect(pools.size).toBe(1)
  for (const answer of answers) answer()
  expect(await text((await asked).body)).toBe('late')
  expect(pools.get(node.url, nowMs + 3 * minuteMs)).not.toBe(pool)
})
