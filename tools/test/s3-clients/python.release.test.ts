// boto3 with its default signatures, and docs/applications/django.md. The scripts are in tools/s3-clients/trials.
// @module-tag boto3
// @module-tag django
// @module-tag openssl
// @module-tag s3-clients
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { python, pythonPackages } from '../../setup/programs.mjs'
import { Reader } from './reader.js'

test('the links and forms of boto3 work, and Django saves, displays, opens and deletes a photo', async () => {
  const reader = await Reader.start('applications/django.md')
  const run = (script: string) => reader.type(`PYTHONPATH='${pythonPackages}' ${python} trials/${script}`)
  expect(await run('boto3_links.py http://127.0.0.1:12002')).toContain('passed: boto3')
  expect(await run('django_site.py')).toContain('passed: django')
  const thumbnail = readFileSync(join(reader.home, 'thumbnail.jpg'))
  expect(thumbnail.toString('hex', 0, 2)).toBe('ffd8')
  expect(thumbnail.equals(readFileSync(join(reader.home, 'cat.jpg')))).toBe(false)
})
