// Configurations with real certificates, which openssl makes.
// @module-tag openssl
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { LiveConfig } from '../../../../src/api/gateway/config/live-config.js'
import { readConfigFile } from '../../../../src/api/gateway/config/read-config-file.js'

/** Writes a configuration with only an HTTPS address, the certificate `site` and the key of this name. */
function configWithKey(keyName: string): string {
  const directory = temporaryDirectory()
  for (const name of new Set(['site', keyName])) makeCertificate(directory, name)
  const file = join(directory, 'gateway.yaml')
  writeFileSync(
    file,
    `proxy:\n  https_address: 127.0.0.1:0\n  cert_file: site.crt\n  key_file: ${keyName}.key\n`,
  )
  return file
}

test('an HTTPS address alone is enough', async () => {
  const live = await LiveConfig.open(configWithKey('site'), { log: { info() {}, warn() {}, error() {} } })
  await live.close()
  expect(live.config.httpsAddress?.port).toBe(0)
})

test('a key that does not belong to the certificate is refused', async () => {
  await expect(readConfigFile(configWithKey('other'))).rejects.toMatchObject({
    code: 'INVALID_OPTIONS',
    details: { problems: [expect.stringContaining('are not a certificate and its private key')] },
  })
})
