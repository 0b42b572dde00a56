// A refused request closes its connection: the client sees why, and later pipelined requests are ignored.
import { once } from 'node:events'
import { connect } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { requestOnce } from '@backpack/test-cluster/raw-http'
import { runDaemon } from '../helpers/daemon.js'
import { get } from './corpus-request.js'
import { openConnections } from './open-connections.js'

const mebibyte = 1024 * 1024

test('requests pipelined after an error response that closes the connection are not executed', async () => {
  const { port, store } = await runDaemon()
  // Its own side stays open when the other one closes.
  const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true })
  onTestFinished(() => void socket.destroy())
  socket.write('PUT /a HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n')
  const [response] = (await once(socket, 'data')) as [Buffer]
  expect(response.toString('latin1')).toMatch(/^HTTP\/1\.1 411 .*\r\nConnection: close\r\n/is)
  socket.end('PUT /behind HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\nx')
  await until(async () => (await openConnections(port)) === 0, 'the refused connection is closed')
  // Writes are committed in order, so an upload that had begun would be there after this one.
  await store.put('later', Buffer.from('x'))
  expect((await requestOnce(port, get('/behind'))).status).toBe(404)
})

test.each([
  ['no Host', '', 400],
  ['an expectation', 'Host: x\r\nExpect: more\r\n', 417],
])('a client that sends a large body first sees why it is refused: %s', async (_, headers, status) => {
  const { port } = await runDaemon()
  const socket = connect(port, '127.0.0.1').pause()
  onTestFinished(() => void socket.destroy())
  socket.write(`PUT /a HTTP/1.1\r\n${headers}Content-Length: ${8 * mebibyte}\r\n\r\n`)
  if (!socket.write(Buffer.alloc(8 * mebibyte))) await once(socket, 'drain')
  const [response] = (await once(socket.resume(), 'data')) as [Buffer]
  expect(response.toString('latin1')).toMatch(new RegExp(`^HTTP/1\\.1 ${status} `))
})
