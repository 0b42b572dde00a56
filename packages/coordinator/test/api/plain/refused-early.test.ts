// An upload that cannot be accepted is rejected before its body is sent.
import { smallCluster } from '@backpack/test-cluster/small-cluster'
import { once } from 'node:events'
import { connect } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { RawConnection, requestOnce } from '@backpack/test-cluster/raw-http'

const mebibyte = 1024 * 1024

/** The status of the first response to an upload that sends none of its body. */
async function firstStatus(
  port: number,
  sizeBytes: number,
  ...headers: string[]
): Promise<number | undefined> {
  const connection = await RawConnection.open(port)
  const lines = [
    'PUT /a HTTP/1.1',
    'Host: x',
    `Content-Length: ${sizeBytes}`,
    'Expect: 100-continue',
    ...headers,
  ]
  connection.write([...lines, '', ''].join('\r\n'))
  return (await connection.read())?.status
}

test('an upload larger than the shards’ free space is rejected early', async () => {
  const { port } = await smallCluster({ nodesPerShard: [1], capacityBytes: 4 * mebibyte })
  expect(await firstStatus(port, 3 * mebibyte)).toBe(100)
  expect(await firstStatus(port, 5 * mebibyte)).toBe(500)
  expect(await firstStatus(port, 5 * mebibyte, 'X-Backpack-Shard: 1')).toBe(507)
})

test('an upload over the blob size limit is rejected early', async () => {
  const { port } = await smallCluster({ nodesPerShard: [1] })
  expect(await firstStatus(port, 1024 * mebibyte + 1)).toBe(413)
})

/** Like a client that sends the whole body before it reads the response, and gives up when the connection breaks. */
async function statusOfSendingOn(port: number, target: string, sizeBytes: number): Promise<number> {
  const socket = connect(port, '127.0.0.1')
  onTestFinished(() => void socket.destroy())
  socket.pause()
  socket.write(`PUT ${target} HTTP/1.1\r\nHost: x\r\nContent-Length: ${sizeBytes}\r\n\r\n`)
  for (let sentBytes = 0; sentBytes < sizeBytes; sentBytes += mebibyte) {
    if (!socket.write(Buffer.alloc(mebibyte))) await once(socket, 'drain')
  }
  const [response] = (await once(socket.resume(), 'data')) as [Buffer]
  return Number(/^HTTP\/1\.1 (\d{3}) /.exec(response.toString('latin1'))?.[1])
}

test('the error response reaches a client that keeps sending', async () => {
  const { port } = await smallCluster({ nodesPerShard: [1], capacityBytes: 4 * mebibyte })
  expect(await statusOfSendingOn(port, '/a', 30 * mebibyte)).toBe(500)
  expect(await statusOfSendingOn(port, '/-/nothing', 30 * mebibyte)).toBe(404)
})

test('an upload that would use the spool’s reserve is rejected early, while small bodies need no spool', async () => {
  const { port } = await smallCluster({
    nodesPerShard: [1],
    options: { spoolReserveBytes: Number.MAX_SAFE_INTEGER },
  })
  expect(await firstStatus(port, 2 * mebibyte)).toBe(507)
  const response = await requestOnce(port, 'PUT /a HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\nx')
  expect(response.status).toBe(200)
})
