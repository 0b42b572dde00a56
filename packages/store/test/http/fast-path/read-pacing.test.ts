import { until } from '@backpack/test-cluster/until'
import { once } from 'node:events'
import { connect } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { runDaemon } from '../../helpers/daemon.js'
import { get, patternBytes } from '../corpus-request.js'

test('a new connection is accepted without serving every busy connection first', async () => {
  const { store, port } = await runDaemon()
  await store.put('small', patternBytes(100))
  const count = 200
  const open = () => {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined)
    onTestFinished(() => void socket.destroy())
    socket.write(get('/small'))
    return socket
  }
  const busy = Array.from({ length: count }, () => ({ socket: open(), responses: 0 }))
  await Promise.all(busy.map(({ socket }) => once(socket, 'data')))
  for (const client of busy) {
    client.socket.on('data', () => {
      client.responses++
      client.socket.write(get('/small'))
    })
    client.socket.write(get('/small'))
  }

  await Promise.all(Array.from({ length: count }, () => once(open(), 'data')))
  expect(Math.max(...busy.map(({ responses }) => responses))).toBeLessThan(count / 5)
  for (const client of busy) client.responses = 0
  await until(() => busy.every(({ responses }) => responses > 0), 'every busy connection is served again')
})
