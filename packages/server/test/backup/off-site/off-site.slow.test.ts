// A backup to another Backpack over S3, and its restore.
import { runHosted } from '@backpack/test-cluster/command-host'
import { readProcedures, runAsTyped } from '@backpack/test-cluster/page-commands'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { key, started } from '../../start/started.js'
import { lost, Machine, type Report } from '../machine.js'
import { credentials, newKey } from './minio.js'

test('with another Backpack as the target, a wrong key, bucket or endpoint changes nothing, and tampering is found', async () => {
  const remote = await started({
    accessKey: key.accessKeyId,
    secretKey: key.secretAccessKey,
    bucket: 'backups',
  })
  const machine = Object.assign(new Machine(), { target: 's3://backups/photos' })
  const env = { ...credentials, AWS_ENDPOINT_URL: remote.url, BACKPACK_BACKUP_KEY: newKey() }
  await machine.put({ cat: 'a cat'.padEnd(70_000), dog: 'a dog'.padEnd(70_000), eel: 'an eel' })
  await machine.backUp({ env })
  const listing = async () => String(await remote.get('/backups'))
  const before = await listing()

  for (const [changed, code, message] of [
    [{ BACKPACK_BACKUP_KEY: newKey() }, 1, 'is encrypted with another key'],
    [{ BACKPACK_BACKUP_KEY: 'a passphrase' }, 2, '64 hexadecimal digits'],
    [{ AWS_SECRET_ACCESS_KEY: 'wrong' }, 1, 'SignatureDoesNotMatch'],
    [{ AWS_ENDPOINT_URL: `http://127.0.0.1:${await freePort()}` }, 1, 'cannot be reached'],
  ] as const)
    for (const args of [
      ['backup', machine.directory, machine.target],
      ['restore', machine.target, join(machine.root, 'new')],
    ])
      expect(await runHosted('backpack', args, { env: { ...env, ...changed } })).toMatchObject({
        code,
        stderr: expect.stringContaining(message) as unknown,
      })
  for (const [target, message] of [
    ['s3://missing/a', 'NoSuchBucket'],
    ['s3://backups', 'is not a backup, and not empty'],
  ] as const)
    expect((await runHosted('backpack', ['backup', machine.directory, target], { env })).stderr).toContain(
      message,
    )
  expect(await listing()).toBe(before)

  const segment = /<Key>(photos\/segments[^<]*)<\/Key>(?:(?!<Key>).)*<Size>1\d{5}</.exec(before)![1]!
  const body = Buffer.from(await (await remote.request('GET', `/backups/${segment}`)).arrayBuffer())
  body[100]! ^= 1
  await remote.status('PUT', `/backups/${segment}`, body)
  await machine.restore({ env, endsWith: 'failure' })
  expect(
    Object.entries(
      await machine.restoredObjects({ env, args: ['--skip-damaged'], endsWith: 'problems' }),
    ).flatMap(([key, body]) => (body === lost ? [] : key)),
  ).toEqual(['dog', 'eel'])

  writeFileSync(join(machine.root, 'backup.key'), env.BACKPACK_BACKUP_KEY, { mode: 0o600 })
  const here = new Map([
    [`${machine.root}/var/lib/backpack`, machine.directory],
    ['/etc/backpack/backup.key', 'backup.key'],
    ['https://s3.example.com', remote.url],
  ])
  const typed = `${readProcedures().get('Backing up off site')!.at(-1)} --verify --json || test $? = 3`
  const report = JSON.parse(await runAsTyped(typed, { root: machine.root, here, env: credentials })) as Report
  expect(report.problems).toEqual([expect.stringContaining('copied again: 1')])
  await machine.restore({ env })
})
