// @module-tag flock
// @module-tag linux
import type { AuditRecord } from '@backpack/cluster-model'
import { canMount, fillDisk, mountSmallDisk } from '@backpack/test-cluster/small-disk'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { runHosted } from '@backpack/test-cluster/command-host'
import { statSync } from 'node:fs'
import { hostname, userInfo } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { requestLogFile } from '../../../coordinator/test/helpers/request-log-file.js'
import { key, keyVariables, started, startedCommand } from '../start/started.js'

async function audit(directory: string, ...args: string[]): Promise<AuditRecord[]> {
  const { stdout, code } = await runHosted('backpack', ['audit', '--file', directory, '--json', ...args])
  expect(code).toBe(0)
  return stdout.split('\n').flatMap((line) => (line === '' ? [] : (JSON.parse(line) as AuditRecord)))
}

test('the owner of a server learns who changed what, and which key deleted an object', async () => {
  const directory = temporaryDirectory()
  const requests = requestLogFile()
  const args = [directory, '--log-level', 'silent', '--public-read', '--request-log', requests.path]
  const { signed, stop } = await startedCommand(args, keyVariables)
  const since = new Date().toISOString()
  const cors = '<CORSRule><AllowedOrigin>*</AllowedOrigin><AllowedMethod>GET</AllowedMethod></CORSRule>'
  const lifecycle =
    '<Rule><ID>a\u009b2Jb</ID><Status>Enabled</Status><Filter/><Expiration><Days>1</Days></Expiration></Rule>'
  const policy = {
    Version: '2012-10-17',
    Statement: [
      { Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: 'arn:aws:s3:::other/a/*' },
    ],
  }
  const newKey = { accessKey: 'spare', buckets: ['photos'], readOnly: true, admin: false }
  for (const [method, path, body] of [
    ['PUT', '/other'],
    ['PUT', '/other?policy', JSON.stringify(policy)],
    ['PUT', '/other?cors', `<CORSConfiguration>${cors}</CORSConfiguration>`],
    ['PUT', '/other?lifecycle', `<LifecycleConfiguration>${lifecycle}</LifecycleConfiguration>`],
    ['POST', '/-/ui/keys', JSON.stringify(newKey)],
    ['DELETE', '/photos/cat.jpg'],
  ] as const)
    expect(await signed.status(method, path, body), path).toBeLessThan(300)
  await expect.poll(() => signed.status('DELETE', '/other'), { timeout: 60_000, interval: 200 }).toBe(204)
  await stop()
  const env = { SUDO_USER: 'olga', SSH_CONNECTION: '192.0.2.7 50000 192.0.2.1 22' }
  await runHosted('backpack', ['key', 'revoke', 'app', '--file', directory], { env })

  const all = await audit(directory)
  const local = { user: userInfo().username, host: hostname() }
  const atStart = all.filter(({ actor }) => actor.via === 'start')
  expect(atStart.map(({ action }) => action)).toEqual(
    expect.arrayContaining(['key-created', 'bucket-created', 'access-granted', 'retention-changed']),
  )
  expect(atStart.find(({ action }) => action === 'bucket-created')).toMatchObject({
    actor: local,
    after: { publicRead: true },
  })
  const s3 = { via: 's3', key: 'app', address: '127.0.0.1' }
  const later = await audit(directory, '--since', since)
  expect(later.filter(({ action }) => !action.startsWith('access-'))).toMatchObject([
    { action: 'bucket-created', bucket: 'other', actor: s3 },
    { setting: 'publicAccess', after: { objects: ['a/*'] }, actor: s3 },
    { setting: 'cors', actor: s3 },
    { setting: 'lifecycle', after: [{ expireAfterDays: 1 }], actor: s3 },
    { action: 'key-created', key: 'spare', actor: { ...s3, via: 'console' } },
    { action: 'bucket-removed', bucket: 'other', actor: s3 },
    {
      action: 'key-removed',
      key: 'app',
      actor: { ...local, via: 'command', sudoUser: 'olga', address: '192.0.2.7' },
    },
  ])
  expect(await audit(directory, '--key', 'spare', '--bucket', 'photos')).toMatchObject([
    { action: 'access-granted', after: 'read', outcome: 'done' },
  ])
  const { stdout } = await runHosted('backpack-cluster', ['audit', '--file', directory])
  expect(stdout).toMatch(
    /key app +s3, 127\.0\.0\.1 +setting-changed bucket other, lifecycle: none -> .*a\\u009b2Jb/,
  )
  expect(stdout).toMatch(/user olga as \S+ +command, \S+, SSH from 192\.0\.2\.7 +key-removed key app\n/)
  expect(requests.lines()).toContainEqual(
    expect.objectContaining({ key: 'app', operation: 'DeleteObject', name: 'cat.jpg', status: 204 }),
  )
  expect(JSON.stringify(all) + requests.text()).not.toContain(key.secretAccessKey)
  const refused = await runHosted('backpack', ['audit', '--file', directory, '--since', 'yesterday'])
  expect(refused).toMatchObject({
    code: 2,
    stdout: '',
    stderr: expect.stringContaining('must be a time') as string,
  })
})

test.skipIf(!canMount())('on a full disk, a command revokes a key and records that', async () => {
  const disk = mountSmallDisk('200m')
  const directory = join(disk.path, 'data')
  const requestLog = join(disk.path, 'requests.jsonl')
  const server = await started({ directory, requestLog, accessKey: 'app', secretKey: key.secretAccessKey })
  const ballastBytes = () => statSync(join(directory, '.server-ballast'), { throwIfNoEntry: false })?.size
  await expect.poll(ballastBytes, { timeout: 60_000 }).toBe(1024 ** 2)
  fillDisk(disk.path)
  expect(await server.status('GET', '/photos/a')).toBe(404)
  expect(await runHosted('backpack', ['key', 'revoke', 'app', '--file', directory])).toMatchObject({
    code: 0,
  })
  await expect.poll(() => server.status('GET', '/photos/a'), { timeout: 60_000 }).toBe(403)
  expect(await audit(directory, '--key', 'app')).toContainEqual(
    expect.objectContaining({ action: 'key-removed', outcome: 'done' }),
  )
})
