// The nightly backup of `backpack start`.
// The scheduled backup runs at a low priority, so it gets almost no CPU time beside other tests.
import { changeBackupRecords, FileTree } from '@backpack/cluster-model'
import { until } from '@backpack/test-cluster/until'
import { runHosted } from '@backpack/test-cluster/command-host'
import { existsSync, mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { key, started, startedCommand } from '../start/started.js'
import { damage, Machine, unmount } from './machine.js'

const dayMs = 86_400_000
const status = async (directory: string) =>
  (await runHosted('backpack', ['status', '--file', directory])).stdout

async function ageRecords({ directory }: Machine, days: number): Promise<void> {
  await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
  const atMs = Date.now() - days * dayMs
  await changeBackupRecords(tree, (records) => records.map((each) => ({ ...each, succeededAtMs: atMs })))
}

test('a server backs up when a night was missed, verifies, and refuses a target that has become empty', async () => {
  const machine = new Machine()
  const { directory, target } = machine
  await machine.put({ cat: 'a cat' })
  const start = () =>
    startedCommand([directory, '--backup-to', target, '--backup-keep', '3d', '--backup-verify', '1mb'])
  let server = await start()
  expect(server.message).toContain(`Backing up to ${target} every day at 03:15.`)
  await server.command.printed(/Backup: Backed up /)
  expect(await status(directory)).toMatch(
    /^Backups .*backup: last backup \d+ s ago, verified .* 1 generation, scheduled daily$/m,
  )
  await server.stop()
  expect(await status(await machine.restore())).toContain('Backups  none recorded')

  await ageRecords(machine, 7)
  const mount = unmount(target)
  server = await start()
  await server.command.printed(/Backup: .* is empty, but should have an earlier backup/)
  await server.command.printed(/Problem: The last successful backup to the target of --backup-to is of/)
  await expect.poll(() => status(directory)).toMatch(/The backup to \S+ failed at/)
  await server.stop()
  expect(readdirSync(target)).toEqual([])

  mount()
  damage(target, 'a cat')
  server = await start()
  await server.command.printed(
    /Backup: Damaged or missing files of the backup were copied again: 1[^]*Backed up/,
  )
  await server.stop()
  expect((await runHosted('backpack', ['restore', target, '--list'])).stdout).toContain(
    '3 daily and 0 weekly',
  )
})

test('a scheduled backup is throttled, and ends when its server is killed', async () => {
  const machine = new Machine()
  const { directory, target } = machine
  await machine.put({ film: 'film'.repeat(1e6) })
  mkdirSync(target)
  const { command } = await startedCommand([directory, '--backup-to', target, '--backup-rate', '1kb'])
  const isLocked = () => readdirSync(target).some((name) => name.startsWith('backup-lock'))
  await until(() => existsSync(join(target, 'backup.json')), 'the backup has begun')
  expect(isLocked()).toBe(true)
  command.kill('SIGKILL')
  await until(() => !isLocked(), 'the backup has ended')
  expect(existsSync(join(target, 'segments'))).toBe(false)
})

test('a server backs up to a directory and to S3, which gets its credentials and its key', async () => {
  const remote = await started({
    accessKey: key.accessKeyId,
    secretKey: key.secretAccessKey,
    bucket: 'backups',
  })
  const machine = new Machine()
  await machine.put({ cat: 'a cat' })
  const env = {
    AWS_ACCESS_KEY_ID: key.accessKeyId,
    AWS_SECRET_ACCESS_KEY: key.secretAccessKey,
    BACKPACK_BACKUP_KEY: 'ab'.repeat(32),
  }
  const targets = ['--backup-to', machine.target, '--backup-to', 's3://backups/photos']
  const server = await startedCommand([machine.directory, ...targets, '--s3-endpoint', remote.url], env)
  await server.command.printed(/Without its key[^]*Backed up \S+ to s3:/)
  await server.command.printed(/Backed up \S+ to \S+backup:/)
  expect((await status(machine.directory)).match(/last backup .* scheduled daily/g)).toHaveLength(2)
  const forgotten = await runHosted('backpack', [
    'backup',
    machine.directory,
    's3://backups/photos',
    '--forget',
  ])
  expect([forgotten.code, forgotten.stderr]).toEqual([1, expect.stringContaining('every night')])
  expect(String(await remote.get('/backups'))).toContain('<Key>photos/backup.json</Key>')
})
