// Which side is blamed for a slow body. The clock is fake, so that machine load has no effect.
import type { IncomingMessage } from 'node:http'
import { Readable } from 'node:stream'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { BodyReader } from '../../src/bodies/body-reader.js'
import { serverLimits } from '../server-limits.js'

const windowMs = 100_000
const silenceMs = 80_000
const partBytes = 1_000
const limits = {
  ...serverLimits,
  // No other interval in this process has this length, so the test controls its timer.
  checkEveryMs: 1_001,
  bodyWindowMs: windowMs,
  bodySilenceMs: silenceMs,
  // One chunk per window is too little, two are enough.
  bodyBytesPerSecondMin: (2 * partBytes * 1_000) / windowMs,
}

let bodies: BodyReader
let body: Readable
let parts: AsyncGenerator<Buffer>
const send = () => body.push(Buffer.alloc(partBytes))

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] })
  body = new Readable({ read: () => undefined })
  bodies = new BodyReader(limits, {
    cutShort: (message, cause) => new Error(`cut short: ${message}`, { cause }),
    tooSlow: (message) => new Error(message),
    damaged: (message) => new Error(message),
  })
  parts = bodies.chunks(Object.assign(body, { headers: {} }) as IncomingMessage)
  send()
  await parts.next()
})

afterEach(() => {
  bodies.close()
  vi.useRealTimers()
})

test('the time the server spends on a chunk does not count against the client', async () => {
  vi.advanceTimersByTime(3 * windowMs)
  const next = parts.next()
  vi.advanceTimersByTime(windowMs / 2)
  send()
  expect((await next).value).toHaveLength(partBytes)
})

test('a client that keeps sending, but too slowly, is dropped', async () => {
  for (const pauseMs of [70_000, 70_000]) {
    const next = parts.next()
    vi.advanceTimersByTime(pauseMs)
    send()
    await next
  }
  const last = expect(parts.next()).rejects.toThrow('must send at least')
  vi.advanceTimersByTime(silenceMs - 10_000)
  await last
})

test('a client may continue after a short silence, and is dropped after a long one', async () => {
  const next = parts.next()
  vi.advanceTimersByTime(silenceMs - 5_000)
  send()
  expect((await next).value).toHaveLength(partBytes)
  const last = expect(parts.next()).rejects.toThrow('The upload sent no data')
  vi.advanceTimersByTime(silenceMs + 5_000)
  await last
})
