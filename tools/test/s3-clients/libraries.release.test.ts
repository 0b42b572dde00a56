// The JavaScript of docs/applications/s3-clients.md. The script for each library is in tools/s3-clients/trials.
// @module-tag openssl
// @module-tag s3-clients
import { expect, test } from 'vitest'
import { Reader } from './reader.js'

const node = `'${process.execPath}'`

const trials = ['client-s3', 'checksums', 'lib-storage', 'strapi', 'payload', 'tus', 'minio', 'virtual-hosts']

// One process for all, because loading the AWS SDK takes longer than a trial.
test(`these libraries work: ${trials.join(', ')}`, async () => {
  const reader = await Reader.start()
  const printed = await reader.type(`${node} trials/run.mjs ${trials.join(' ')}`)
  expect(printed.match(/(?<=^passed: ).*/gm)).toEqual(trials)
})

test('the SDK shows what to change without path-style addresses, and at the plain port', async () => {
  const reader = await Reader.start()
  expect(await reader.type(`${node} trials/run.mjs wrong-endpoint`)).toContain('passed: wrong-endpoint')
})
