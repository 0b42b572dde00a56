// Pipelined requests to the gateway: all get their responses in order, and other clients are served meanwhile.
// @module-tag openssl
import { send } from '@backpack/test-cluster/http-request'
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { smallCluster } from '@backpack/test-cluster/small-cluster'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'

const count = 200
const photos = ['one', 'two', 'three']

test('pipelined HTTPS requests get their responses in order, while another client is served', async () => {
  const directory = temporaryDirectory()
  const { certFile, keyFile } = makeCertificate(directory, 'site')
  const any = '127.0.0.1:0'
  const proxy = { address: any, https_address: any, cert_file: certFile, key_file: keyFile }
  const configFile = join(directory, 'gateway.json')
  writeFileSync(configFile, JSON.stringify({ proxy }))
  const { coordinator } = await smallCluster({ nodesPerShard: [1] })
  const [plain, secure] = (await coordinator.listenGateway({ configFile })).doors.map(({ port }) => port)
  for (const photo of photos) {
    expect((await send(plain!, 'PUT', `/upload/1/${photo}`, { body: Buffer.from(photo) })).status).toBe(200)
  }
  const socket = connect({ port: secure!, host: '127.0.0.1', rejectUnauthorized: false })
  onTestFinished(() => void socket.destroy())
  await once(socket, 'secureConnect')
  const connection = new RawConnection(socket)
  const wanted = Array.from({ length: count }, (_, at) => photos[at % photos.length])
  connection.write(wanted.map((photo) => `GET /get/1/${photo} HTTP/1.1\r\nHost: x\r\n\r\n`).join(''))
  expect((await connection.read())?.body.toString()).toBe(wanted[0])
  expect((await send(plain!, 'GET', '/get/1/two')).body.toString()).toBe('two')
  for (const photo of wanted.slice(1)) expect((await connection.read())?.body.toString()).toBe(photo)
})
