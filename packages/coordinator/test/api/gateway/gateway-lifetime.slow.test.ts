// The gateway lifecycle tests that need a certificate from openssl.
// @module-tag openssl
import { isListening } from '@backpack/test-cluster/is-listening'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { smallCluster } from '@backpack/test-cluster/small-cluster'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { makeCertificate } from '@backpack/test-cluster/make-certificate'

test('a gateway that is still starting when the coordinator is closed does not listen afterwards', async () => {
  const port = await freePort()
  const directory = temporaryDirectory()
  const { certFile, keyFile } = makeCertificate(directory, 'site')
  let closed: Promise<void> | undefined
  // The warning about an ignored setting is the last log line before the gateway starts; loading its certificate takes a while.
  const note = (_details: object, message: string) => {
    if (!message.includes('mean nothing here')) return
    setImmediate(() => {
      closed = coordinator.close()
    })
  }
  const log = { info: note, warn: () => undefined, error: () => undefined }
  const { coordinator } = await smallCluster({ nodesPerShard: [1], options: { log } })
  const proxy = {
    https_address: `127.0.0.1:${port}`,
    cert_file: certFile,
    key_file: keyFile,
    'redirect-root': '/srv',
  }
  const configFile = join(directory, 'gateway.json')
  writeFileSync(configFile, JSON.stringify({ proxy }))
  const starting = coordinator.listenGateway({ configFile })
  await expect(starting).rejects.toMatchObject({ code: 'COORDINATOR_CLOSED' })
  expect(closed).toBeDefined()
  await closed
  expect(await isListening(port)).toBe(false)
})
