import { isListening } from '@backpack/test-cluster/is-listening'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { expect, test } from 'vitest'
import { ReservedPorts } from '../../src/workers/reserved-ports.js'

const host = '127.0.0.1'

test('no other socket gets a port that was chosen for 0 until it is released', async () => {
  await using ports = new ReservedPorts()
  const { port } = (await ports.reserve({ host, port: 0 }))!
  const other = createServer()
  await expect(once(other.listen(port, host), 'listening')).rejects.toMatchObject({ code: 'EADDRINUSE' })
  await ports.release()
  await once(other.listen(port, host), 'listening')
  other.close()
})

test('a given port refuses connections, so that a probe does not take the server for ready', async () => {
  await using ports = new ReservedPorts()
  const port = await freePort()
  expect(await ports.reserve({ host, port })).toEqual({ host, port })
  expect(await isListening(port)).toBe(false)
})
