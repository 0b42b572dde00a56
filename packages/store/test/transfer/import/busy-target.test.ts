// A proxy or daemon that asks the import to come back later, in either form of RFC 9110, 10.2.3.
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { createServer } from 'node:http'
import { expect, onTestFinished, test } from 'vitest'
import { HttpTarget } from '@backpack/transfer'

test.each(['seconds', 'a date'])('the import waits as long as it is asked to in %s', async (form) => {
  let freeAtMs: number | undefined
  const server = createServer((_, response) => {
    // A date has whole seconds.
    freeAtMs ??= Math.ceil(Date.now() / 1_000) * 1_000 + 1_000
    if (Date.now() >= freeAtMs) {
      response.writeHead(404).end()
      return
    }
    const retryAfter = form === 'seconds' ? '2' : new Date(freeAtMs).toUTCString()
    response.writeHead(503, { 'Retry-After': retryAfter }).end()
  })
  const port = await listenOnFreePort(server)
  const target = new HttpTarget(new URL(`http://127.0.0.1:${port}`), { connectionsMax: 1 })
  onTestFinished(() => target.close())
  expect(await target.head('a.jpg')).toBeUndefined()
})
