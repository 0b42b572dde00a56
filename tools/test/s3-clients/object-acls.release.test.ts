// docs/applications/object-acls.md with the real providers. The scripts are in tools/s3-clients/trials.
// @module-tag boto3
// @module-tag django
// @module-tag openssl
// @module-tag s3-clients
import { expect, test } from 'vitest'
import { python, pythonPackages } from '../../setup/programs.mjs'
import { Reader } from './reader.js'

test('a stranger gets exactly the public files of Medusa, flydrive and Django', async () => {
  const reader = await Reader.start('applications/object-acls.md')
  await reader.follow('Turning ACLs on')
  await reader.type(`PYTHONPATH='${pythonPackages}' ${python} trials/django_acls.py http://127.0.0.1:12002`)
  const printed = await reader.type(`'${process.execPath}' trials/run.mjs object-acls`)
  expect(printed.match(/(?<=^stranger: ).*/gm)).toEqual([
    ...Array<string>(8).fill('private 403'),
    ...Array<string>(8).fill('public 200'),
  ])
})
