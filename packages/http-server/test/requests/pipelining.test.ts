// Many requests on one connection: all get their responses in order, and only a few are in flight at a time.
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { RawConnection, requestOnce } from '@backpack/test-cluster/raw-http'
import { until } from '@backpack/test-cluster/until'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { expect, test } from 'vitest'
import { makeServer } from '../../src/connections/make-server.js'
import { RequestRules } from '../../src/requests/request-rules.js'
import { serverLimits } from '../server-limits.js'

const pipelinedMax = 4

interface Running {
  readonly port: number
  /** Targets in the order in which node:http has parsed them. */
  readonly parsed: string[]
  readonly sockets: Socket[]
}

async function run(serve: (request: IncomingMessage, response: ServerResponse) => void): Promise<Running> {
  const parsed: string[] = []
  const sockets: Socket[] = []
  const limits = { ...serverLimits, pipelinedMax }
  const rules = new RequestRules(limits)
  const server = makeServer((request, response) => {
    parsed.push(request.url ?? '')
    rules.admit(request, response, () => serve(request, response))
  }, limits)
  rules.watch(server)
  server.on('connection', (socket: Socket) => sockets.push(socket))
  return { port: await listenOnFreePort(server), parsed, sockets }
}

/** Responds with the target and the body. */
function echo(request: IncomingMessage, response: ServerResponse): void {
  const parts: Buffer[] = []
  request.on('data', (part: Buffer) => parts.push(part))
  request.on('end', () => response.end(`${request.url} ${Buffer.concat(parts).toString('latin1')}`))
}

function get(target: string, ...headers: string[]): string {
  return [`GET ${target} HTTP/1.1`, 'Host: x', ...headers, '', ''].join('\r\n')
}

const count = 3_000
const targets = Array.from({ length: count }, (_, at) => `/${at}`)

test('only a few requests are accepted while the first one is served', async () => {
  const responses: ServerResponse[] = []
  const { port, parsed, sockets } = await run((_request, response) => void responses.push(response))
  const connection = await RawConnection.open(port)
  connection.write(targets.map((target) => get(target)).join(''))
  await until(() => responses.length === 1 && sockets[0]?.isPaused() === true, 'the connection is not read')
  expect(parsed).toEqual(targets.slice(0, 1 + pipelinedMax))
  responses[0]?.end()
  await until(() => responses.length === 2, 'the second one is served')
  await until(() => parsed.length === 2 + pipelinedMax, 'another one is taken')
})

test('all requests get responses in order, even if the client half-closes after them', async () => {
  const { port } = await run(echo)
  const connection = await RawConnection.open(port)
  connection.socket.end(targets.map((target) => get(target)).join(''))
  for (const target of targets) expect((await connection.read())?.body.toString()).toBe(`${target} `)
  expect(await connection.ended()).toHaveLength(0)
})

test('bodies are not mistaken for requests, wherever the chunks end', async () => {
  const { port } = await run(echo)
  const blank = `${get('/no')}${get('/no')}`
  const chunked = `Transfer-Encoding: chunked\r\n\r\n${blank.length.toString(16)}\r\n${blank}\r\n0\r\n\r\n`
  const requests = [
    `PUT /length HTTP/1.1\r\nHost: x\r\nContent-Length: ${blank.length}\r\n\r\n${blank}`,
    `PUT /chunks HTTP/1.1\r\nHost: x\r\n${chunked}`,
    get('/none'),
  ]
  const bytes = requests.join('').repeat(3)
  const responses = [`/length ${blank}`, `/chunks ${blank}`, '/none ']
  for (const pieceBytes of [7, 50, 131, bytes.length]) {
    const connection = await RawConnection.open(port)
    for (let at = 0; at < bytes.length; at += pieceBytes) {
      connection.write(bytes.slice(at, at + pieceBytes))
      await new Promise(setImmediate)
    }
    for (const reply of [...responses, ...responses, ...responses]) {
      expect((await connection.read())?.body.toString()).toBe(reply)
    }
  }
})

test('no body hides the requests that follow it', async () => {
  const fake = 'PUT /fake HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000\r\n\r\n'
  const chunk = `${fake.length.toString(16)}\r\n${fake}\r\n`
  const bodies = [
    `Transfer-Encoding: chunked\r\n\r\n${chunk}${chunk}0\r\n\r\n`,
    `Content-Length: ${fake.length}\r\n\r\n${fake}`,
  ]
  for (const body of bodies) {
    const responses: ServerResponse[] = []
    const { port, parsed, sockets } = await run((request, response) => {
      request.resume()
      responses.push(response)
    })
    const connection = await RawConnection.open(port)
    const put = `PUT /body HTTP/1.1\r\nHost: x\r\n${body}`
    connection.write(put + targets.map((target) => get(target)).join(''))
    await until(() => responses.length === 1 && sockets[0]?.isPaused() === true, 'the connection is not read')
    expect(parsed).toEqual(['/body', ...targets.slice(0, pipelinedMax)])
  }
})

test('a connection that always has a request does not starve the others', async () => {
  let served = 0
  const { port } = await run((_request, response) => {
    served++
    response.end()
  })
  const greedy = await RawConnection.open(port)
  greedy.write(targets.map((target) => get(target)).join(''))
  await until(() => served > 0, 'the first one is served')
  await requestOnce(port, get('/other'))
  expect(served).toBeLessThan(count)
})

test('the server stops reading from a client that reads no responses', async () => {
  const body = Buffer.alloc(100_000)
  const { port, parsed, sockets } = await run((_request, response) => void response.end(body))
  const greedy = await RawConnection.open(port)
  greedy.socket.pause()
  const bytes = Buffer.from(targets.map((target) => get(target)).join(''))
  await until(() => {
    for (let writes = 0; writes < 10 && !greedy.socket.writableNeedDrain; writes++) greedy.write(bytes)
    return greedy.socket.writableNeedDrain && sockets[0]?.isPaused() === true
  }, 'the daemon takes no more')
  expect(sockets[0]?.readableLength).toBeLessThan(1_000_000)
  expect(parsed.length).toBeLessThan(count)
})
