// A proxy or daemon that asks the import to retry later, in either form of RFC 9110, 10.2.3.
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { createServer } from 'node:http'
import { expect, onTestFinished, test } from 'vitest'
import { HttpTarget } from '@backpack/transfer'

/** Timers and Date are different clocks. */
const toleranceMs = 50

/** Returns how long before the requested time the second request came. */
async function earlinessMs(form: 'seconds' | 'a date'): Promise<number> {
  let freeAtMs: number | undefined
  let earlyMs = Number.POSITIVE_INFINITY
  const server = createServer(({ method }, response) => {
    if (method === 'HEAD' && freeAtMs === undefined) {
      // A date has whole seconds. Both forms ask for more than the second that an import waits by default.
      freeAtMs = form === 'seconds' ? Date.now() + 2_000 : Math.ceil((Date.now() + 1_200) / 1_000) * 1_000
      const retryAfter = form === 'seconds' ? '2' : new Date(freeAtMs).toUTCString()
      response.writeHead(503, { 'Retry-After': retryAfter }).end()
      return
    }
    if (method === 'HEAD') earlyMs = (freeAtMs ?? 0) - Date.now()
    response.writeHead(404).end()
  })
  const port = await listenOnFreePort(server)
  const target = new HttpTarget(new URL(`http://127.0.0.1:${port}`), { connectionsMax: 1 })
  onTestFinished(() => target.close())
  expect(await target.head('a.jpg')).toBeUndefined()
  return earlyMs
}

test('the import waits as long as it is asked to, in seconds or by a date', async () => {
  const [bySeconds, byDate] = await Promise.all([earlinessMs('seconds'), earlinessMs('a date')])
  expect(bySeconds).toBeLessThan(toleranceMs)
  expect(byDate).toBeLessThan(toleranceMs)
})
