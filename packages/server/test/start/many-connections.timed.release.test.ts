// Behind a proxy, all connections come from one address.
import { send } from '@backpack/test-cluster/http-request'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, test } from 'vitest'
import { jpegOf } from '../../../coordinator/test/api/images/small-images.js'
import { started, startedCommand } from './started.js'

const head = (line: string, ...headers: string[]) =>
  [`${line} HTTP/1.1`, 'Host: 127.0.0.1', ...headers, '', ''].join('\r\n')

test('4,000 busy connections get no error with the default options', async () => {
  const { url } = await startedCommand([temporaryDirectory()])
  const port = Number(new URL(url).port)
  await send(port, 'PUT', '/photos/cat.jpg', { body: await jpegOf(200, 100) })
  await send(port, 'GET', '/photos/cat.jpg?w=50')
  const connections: RawConnection[] = []
  while (connections.length < 4_000) {
    const opened = await Promise.all(Array.from({ length: 500 }, () => RawConnection.open(port)))
    for (const connection of opened) connection.write(head('GET /-/live'))
    await Promise.all(opened.map((connection) => connection.read()))
    connections.push(...opened)
  }
  const statuses = async () =>
    new Set(await Promise.all(connections.map(async (each) => (await each.read())?.status)))

  // No body is sent until all uploads are in progress.
  const body = patternBytes(1_000)
  for (const [at, connection] of connections.entries())
    connection.write(head(`PUT /photos/${at}`, `Content-Length: ${body.length}`, 'Expect: 100-continue'))
  expect(await statuses()).toEqual(new Set([100]))
  for (const connection of connections) connection.write(body)
  expect(await statuses()).toEqual(new Set([200]))

  for (const [at, connection] of connections.entries()) {
    const other = at % 2 === 0 ? `/photos/${at}` : '/photos/cat.jpg?w=50'
    connection.write(head(`GET ${at < 500 ? '/photos?max-keys=1' : other}`))
  }
  expect(await statuses()).toEqual(new Set([200]))
})

/** The status that a new connection gets while another one has an upload in progress. */
async function statusOfSecond(url: string): Promise<number> {
  const port = Number(new URL(url).port)
  const first = await RawConnection.open(port)
  first.write(head('PUT /photos/slow', 'Content-Length: 1', 'Expect: 100-continue'))
  expect((await first.read())?.status).toBe(100)
  return (await send(port, 'GET', '/photos')).status
}

test('the connection limit is an option of the command and the library, and is logged when it is reached', async () => {
  const { command, url } = await startedCommand([temporaryDirectory(), '--connections-max', '1'])
  expect(await statusOfSecond(url)).toBe(503)
  await command.printed(/"connectionsMax":1,[^\n]*the connection limit is reached[^\n]*--connections-max/)
  expect(await statusOfSecond((await started({ connectionsMax: 1 })).url)).toBe(503)
})
