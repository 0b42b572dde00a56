import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { createServer } from 'node:http'
import { Readable } from 'node:stream'
import { expect, onTestFinished, test } from 'vitest'
import { GatewayClient } from '../../src/client/gateway-client.js'

test('a stream whose size differs from the declared one never completes an upload', async () => {
  const bodies: string[] = []
  const server = createServer((request, response) => {
    let text = ''
    request.on('error', () => undefined)
    request.on('data', (part: Buffer) => (text += part.toString()))
    request.on('end', () => {
      bodies.push(text)
      response.end('{"bucket":"1","key":"a"}')
    })
  })
  const client = new GatewayClient({ url: `http://127.0.0.1:${await listenOnFreePort(server)}` })
  onTestFinished(() => client.close())
  const streamOf = (...pieces: string[]) => Readable.from(pieces.map((piece) => Buffer.from(piece)))
  for (const pieces of [['hello', ' world'], ['he']]) {
    const body = streamOf(...pieces)
    await expect(client.upload('a', body, { bucket: '1', sizeBytes: 5 })).rejects.toThrow(/^sizeBytes: /)
    expect(body.destroyed).toBe(true)
  }
  await client.upload('a', streamOf('he', 'llo'), { bucket: '1', sizeBytes: 5 })
  expect(bodies).toEqual(['hello'])
})
