// A client may half-close right after its request, also over HTTPS. The certificate needs openssl.
// @module-tag openssl
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { once } from 'node:events'
import { connect as connectTcp } from 'node:net'
import { connect } from 'node:tls'
import { onTestFinished, test } from 'vitest'
import { expectGatewayResponses, statusesOf } from './half-closed-requests.js'

async function overTls(port: number, bytes: string): Promise<number[]> {
  const tcp = connectTcp({ port, host: '127.0.0.1', allowHalfOpen: true })
  const socket = connect({ socket: tcp, rejectUnauthorized: false })
  onTestFinished(() => void socket.destroy())
  await once(socket, 'secureConnect')
  const connection = new RawConnection(socket)
  socket.end(bytes)
  return statusesOf(connection)
}

test('a gateway responds over HTTPS', async () => {
  const { certFile, keyFile } = makeCertificate(temporaryDirectory(), 'site')
  const proxy = { address: undefined, https_address: '127.0.0.1:0', cert_file: certFile, key_file: keyFile }
  await expectGatewayResponses(overTls, proxy)
})
