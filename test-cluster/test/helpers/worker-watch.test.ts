import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { WorkerWatch } from '../../src/helpers/worker-watch.js'

const hourMs = 3_600_000
const watch = WorkerWatch.get()
const startedHere = () => watch.leftovers().filter((text) => text.includes('worker-watch.test.ts'))

/** Each starts something, and returns the function that stops it. */
const starters: Record<string, () => (() => unknown) | Promise<() => unknown>> = {
  'A timeout of 3600000 ms'() {
    const timer = setTimeout(() => undefined, hourMs).unref()
    return () => clearTimeout(timer)
  },
  'An interval of 3600000 ms'() {
    const timer = setInterval(() => undefined, hourMs).unref()
    return () => clearInterval(timer)
  },
  'A delay of 3600000 ms'() {
    const stop = new AbortController()
    const ended = delay(hourMs, undefined, { ref: false, signal: stop.signal }).catch(() => undefined)
    return () => (stop.abort(), ended)
  },
  async 'A server at'() {
    const server = createServer().listen(0, '127.0.0.1').unref()
    await once(server, 'listening')
    return () => once(server.close(), 'close')
  },
  async 'A connection from port'() {
    const server = createServer((accepted) => accepted.resume()).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1').unref()
    await once(server, 'connection')
    server.close()
    return () => once(socket.end(), 'close')
  },
  'The process'() {
    const child = spawn('cat')
    return () => (child.kill(), once(child, 'close'))
  },
}

test.each(Object.entries(starters))(
  '"%s" is reported with its origin until it is stopped',
  async (text, start) => {
    const stop = await start()
    const reported = startedHere()
    await stop()
    expect(reported).toEqual([expect.stringContaining(text)])
    expect(startedHere()).toEqual([])
  },
)

test('what is started for the whole worker is not reported, but is counted', async () => {
  const before = watch.processStarts
  const stop = await watch.share(starters['The process']!)
  const reported = startedHere()
  await stop()
  expect([reported, watch.processStarts]).toEqual([[], before + 1])
})

test('stopLeftovers() ends timers, servers, connections and processes', async () => {
  for (const [text, start] of Object.entries(starters)) if (!text.startsWith('A delay')) await start()
  watch.stopLeftovers()
  await expect.poll(startedHere).toEqual([])
})
