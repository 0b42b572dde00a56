// @module-tag openssl
// A client that leaves is no failure of the server, at whichever step it leaves.
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { TestServer } from '@backpack/test-cluster/test-server'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { connect as connectTls } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'
import { slowDrawing } from '../../../coordinator/test/api/images/small-images.js'

const svg = '<svg xmlns="http://www.w3.org/2000/svg" width="80" height="60"/>'
const ways = ['end', 'destroy', 'reset'] as const

test.each([false, true])('clients that leave are client errors (workers and TLS: %s)', async (isTls) => {
  const configFile = join(temporaryDirectory(), 'images.yaml')
  writeFileSync(configFile, 'limits: { workers: 1, workMs: 10m, waitMs: 10m, shortWaitMs: 10m }')
  const tls = isTls ? makeCertificate(temporaryDirectory(), 'server') : undefined
  const server = await new TestServer({ args: ['--reserve-bytes=0', `--images-config=${configFile}`] }).start(
    ...(tls ? ['--workers=2', `--tls-cert=${tls.certFile}`, `--tls-key=${tls.keyFile}`] : []),
  )

  async function begin(line: string, headers: string, body: Buffer | string = '') {
    const raw = connect(Number(new URL(server.url).port), '127.0.0.1').on('error', () => undefined)
    const socket = isTls ? connectTls({ socket: raw, rejectUnauthorized: false }) : raw
    onTestFinished(() => void socket.destroy())
    await once(socket, isTls ? 'secureConnect' : 'connect')
    socket.on('error', () => undefined).write(`${line} HTTP/1.1\r\nHost: localhost\r\n${headers}\r\n\r\n`)
    await new Promise((resolve) => socket.write(body, resolve))
    const leave = {
      end: () => socket.end(),
      destroy: () => socket.destroy(),
      reset: () => raw.resetAndDestroy(),
    }
    return { socket, leave }
  }
  const ask = async (line: string, body: Buffer | string = '') =>
    text((await begin(line, `Connection: close\r\nContent-Length: ${body.length}`, body)).socket)
  const metric = async (name: string) =>
    Number.parseFloat((await ask('GET /-/metrics')).split(`\nbackpack_${name} `)[1] ?? '')
  const ofBucket = (name: string) => metric(`bucket_${name}_total{bucket="photos"}`)

  await expect.poll(() => ask('GET /-/ready')).toContain(' 200 ')
  const photos = { small: svg, slow: slowDrawing, large: Buffer.alloc(24 * 1024 ** 2) }
  for (const [name, body] of Object.entries(photos))
    expect(await ask(`PUT /photos/${name}`, body)).toContain(' 200 ')
  // A process uses its fast path from its second image on.
  for (const width of [1, 2]) expect(await ask(`GET /photos/small?w=${width}&fm=png`)).toContain(' 200 ')
  expect(await ask('GET /photos?replication')).toContain(' 501 ')
  expect(await ask('PUT /photos?accelerate')).toContain(' 501 ')
  let requests = 7
  /** The next step begins when the server has finished with this one. */
  const untilCounted = () => expect.poll(() => ofBucket('requests')).toBe(++requests)

  // One of these occupies the only image process.
  const slow = [
    await begin('GET /photos/slow?w=1999', 'A: a'),
    await begin('GET /photos/slow?w=1998', 'A: a'),
  ]
  await expect.poll(() => metric('images_waiting')).toBe(1)
  // Only `keep-alive` takes the fast path.
  for (const connection of ['Connection: keep-alive', 'Connection: close']) {
    for (const way of ways) {
      const waiting = await begin(`GET /photos/small?w=${requests}&fm=png`, connection)
      // A reset would discard a request that the server has not read yet.
      if (way === 'reset') await expect.poll(() => metric('images_waiting')).toBe(2)
      waiting.leave[way]()
      await untilCounted()

      const download = await begin('GET /photos/large', connection)
      await once(download.socket, 'data')
      download.leave[way]()
      await untilCounted()

      const upload = await begin(
        'PUT /photos/a',
        `${connection}\r\nContent-Length: 900\r\nExpect: 100-continue`,
      )
      await once(upload.socket, 'data')
      upload.leave[way]()
      await untilCounted()
    }
  }
  expect(await ofBucket('server_errors')).toBe(0)
  expect(await ofBucket('client_errors')).toBe(2 + 4 * ways.length)
  expect(await metric('coordinator_files_failed_total')).toBe(0)
  expect(`${server.process?.stdout}${server.process?.stderr}`).not.toMatch(/request failed|was interrupted/)
  for (const { leave } of slow) leave.reset()
  await server.stop('SIGKILL')
})
