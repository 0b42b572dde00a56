// Which half-closed connections count as departures after a stall or a suspension.
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { noteOpened } from '../../src/connections/connection-times.js'
import { Departures } from '../../src/connections/departures.js'

const stallMs = 60_000

async function beginRequest({ isAfterStall = false } = {}) {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1')
  const [socket] = (await once(server, 'connection')) as [Socket]
  noteOpened(socket)
  const departures = new Departures({ stallMs, halfCloseMs: 10 * stallMs })
  const [wallNow, monotonicNow] = [Date.now, performance.now.bind(performance)]
  const ahead = { wallMs: 0, monotonicMs: 0 }
  vi.spyOn(Date, 'now').mockImplementation(() => wallNow() + ahead.wallMs)
  vi.spyOn(performance, 'now').mockImplementation(() => monotonicNow() + ahead.monotonicMs)
  onTestFinished(() => {
    vi.restoreAllMocks()
    departures.close()
    for (const each of [client, socket]) each.destroy()
    server.close()
  })
  if (isAfterStall) ahead.wallMs = ahead.monotonicMs = 1.6 * stallMs
  return {
    requester: departures.ofSocket(socket),
    async halfClose() {
      client.end()
      await once(socket.resume(), 'end')
      departures.stalls(performance.now())
    },
    pause(kind: string) {
      ahead.wallMs += 2 * stallMs
      if (kind === 'stall') ahead.monotonicMs += 2 * stallMs
    },
  }
}

test.each(['stall', 'suspension'])('a client that half-closed before a %s still waits', async (kind) => {
  const { requester, halfClose, pause } = await beginRequest()
  await halfClose()
  pause(kind)
  expect(await requester.hasLeft()).toBe(false)
})

test.each(['stall', 'suspension'])('an end after a %s is a departure, even after another', async (kind) => {
  const { requester, halfClose, pause } = await beginRequest()
  pause(kind)
  await halfClose()
  expect(await requester.hasLeft()).toBe(true)
  pause(kind)
  expect(await requester.hasLeft()).toBe(true)
})

test('an idle daemon notices a short stall before a request', async () => {
  const { requester, halfClose } = await beginRequest({ isAfterStall: true })
  await halfClose()
  expect(await requester.hasLeft()).toBe(true)
})
