// Plain reads from nodes that send unusual or truncated responses.
import { DeadlineClock, deadlineMs } from '@backpack/test-cluster/deadline-clock'
import { until } from '@backpack/test-cluster/until'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { createServer, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { KnownHeads, type RawClient, forwardRawRead, StoreRequests } from '../../src/index.js'

/** Calls `answer` for each request, with how many came on its connection before. */
async function nodeThat(response: (socket: Socket, before: number) => void, silenceMsMax = 60_000) {
  let connections = 0
  const server = createServer((socket) => {
    connections++
    let count = 0
    socket.on('error', () => undefined)
    socket.on('data', () => response(socket, count++))
  })
  const port = await listenOnFreePort(server)
  const stores = new StoreRequests({ connectionsPerNodeMax: 4, connectMs: 60_000, silenceMsMax })
  onTestFinished(() => stores.close())
  return { node: { id: '1', url: `http://127.0.0.1:${port}` }, stores, connections: () => connections }
}

const heads = new KnownHeads(() => '')

async function read({ node, stores }: Awaited<ReturnType<typeof nodeThat>>, method: 'GET' | 'HEAD' = 'GET') {
  let text = ''
  let isBroken = false
  const client: RawClient = {
    isGone: () => isBroken,
    headOf: (status, headers) => `${status} ${headers['content-type']} `,
    write(bytes) {
      text += bytes.toString('latin1')
      return true
    },
    breakOff() {
      isBroken = true
    },
  }
  const end = await forwardRawRead({ stores, node, method, path: '/a', lifetime: {}, heads }, client)
  return { end, text, isBroken }
}

const head = (sizeBytes: number, status = '200 OK') =>
  `HTTP/1.1 ${status}\r\nContent-Type: image/png\r\nContent-Length: ${sizeBytes}\r\n\r\n`
const whole = { outcome: 'sent', whole: true }

test('a response that arrives byte by byte is reassembled', async () => {
  const node = await nodeThat((socket) => {
    const bytes = [...`${head(4)}meow`]
    const next = () => {
      const byte = bytes.shift()
      if (byte === undefined) return
      socket.write(byte)
      setImmediate(next)
    }
    next()
  })
  expect(await read(node)).toEqual({ end: whole, text: '200 image/png meow', isBroken: false })
  expect(await read(node)).toEqual({ end: whole, text: '200 image/png meow', isBroken: false })
  expect(node.connections()).toBe(1)
})

test('a response without a body, and one to HEAD, end with their heads', async () => {
  const node = await nodeThat((socket, before) => socket.write(head(before === 0 ? 0 : 7)))
  expect(await read(node)).toEqual({ end: whole, text: '200 image/png ', isBroken: false })
  expect(await read(node, 'HEAD')).toEqual({ end: whole, text: '200 image/png ', isBroken: false })
})

test('no read fails because the node has closed an idle connection', async () => {
  const node = await nodeThat((socket, before) => {
    if (before === 0) socket.write(`${head(4)}meow`)
    else socket.destroy()
  })
  for (let count = 1; count <= 3; count++) {
    expect((await read(node)).end).toEqual(whole)
    expect(node.connections()).toBe(count)
  }
})

test('a node that stops responding is not retried', async () => {
  const clock = new DeadlineClock()
  let isSilent = false
  const node = await nodeThat((socket, before) => {
    if (before === 0) socket.write(`${head(4)}meow`)
    else isSilent = true
  }, deadlineMs)
  expect((await read(node)).end).toEqual(whole)
  const unanswered = read(node)
  await until(() => isSilent, 'the node has the request')
  expect((await clock.expire(unanswered)).end).toMatchObject({ outcome: 'failed', status: undefined })
  expect(node.connections()).toBe(1)
})

test('truncation is a node failure before the first byte, and aborts the response after it', async () => {
  const node = await nodeThat((socket) => socket.end(`${head(4)}`))
  expect(await read(node)).toMatchObject({
    end: { outcome: 'failed', status: 200 },
    text: '',
    isBroken: false,
  })
  const later = await nodeThat((socket) => socket.end(`${head(4)}me`))
  expect(await read(later)).toEqual({
    end: { outcome: 'sent', whole: false },
    text: '200 image/png me',
    isBroken: true,
  })
})

test.each([
  ['in chunks', 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nmeow\r\n0\r\n\r\n'],
  ['without a length', 'HTTP/1.1 200 OK\r\n\r\nmeow'],
])('a response %s is left to node:http', async (_, bytes) => {
  const node = await nodeThat((socket) => socket.write(bytes))
  expect(await read(node)).toEqual({ end: undefined, text: '', isBroken: false })
})

test.each([
  ['with a header twice', head(4, '200 OK\r\nA: 1\r\nA: 2')],
  ['that is not final', `HTTP/1.1 103 Early Hints\r\n\r\n${head(4)}`],
  ['with a large head', head(4, `200 OK\r\nA: ${'a'.repeat(4_000)}`)],
])('a response %s falls back to the full HTTP client', async (_, bytes) => {
  const node = await nodeThat((socket) => socket.write(`${bytes}meow`))
  expect(await read(node)).toEqual({ end: whole, text: '200 image/png meow', isBroken: false })
  expect(node.connections()).toBe(2)
})

test('a node that sends nothing, and one that sends too much, count as failed', async () => {
  const silent = await nodeThat(() => undefined, 50)
  expect((await read(silent)).end).toMatchObject({ outcome: 'failed', status: undefined })
  const talkative = await nodeThat((socket) => socket.write(`${head(4)}meow meow`))
  expect((await read(talkative)).end).toMatchObject({ outcome: 'failed', status: 200 })
})

test('a node reports which photo is damaged', async () => {
  const text = '{"code":"BLOB_DAMAGED"}'
  const node = await nodeThat((socket) => socket.write(`${head(text.length, '500 Oh')}${text}`))
  expect((await read(node)).end).toMatchObject({ outcome: 'failed', status: 500, damaged: true })
  const missing = await nodeThat((socket) => socket.write(head(0, '404 Not Found')))
  expect((await read(missing)).end).toEqual({ outcome: 'missing' })
})
