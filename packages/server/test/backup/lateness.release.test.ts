// How a server reports the age of its backups, and which schedules it refuses.
import { runHosted } from '@backpack/test-cluster/command-host'
import { runCommand } from '@backpack/test-cluster/run-command'
import { existsSync } from 'node:fs'
import { expect, test } from 'vitest'
import { startedCommand } from '../start/started.js'
import { daysAgo, Machine } from './machine.js'

test('a backup that cron started shows in status, metrics and doctor, and raises an alarm when it is late', async () => {
  const machine = new Machine()
  const { directory } = machine
  const { url, command } = await startedCommand([directory])
  const doctor = async () => (await runHosted('backpack', ['doctor', directory])).stdout
  const metrics = async () => (await fetch(`${url}/-/metrics`)).text()
  expect(await doctor()).toMatch(/^warn +backup +No backup/m)
  await machine.backUp(daysAgo(2))
  await command.printed(/Problem: The last successful backup is of/)
  expect(await metrics()).toMatch(/^backpack_coordinator_backup_age_seconds 17\d{4}$/m)
  expect(await doctor()).toMatch(/^warn +backup .* It is late/m)
  await machine.backUp(daysAgo(2, '--late-after', '8d'))
  await command.printed(/Resolved: The last successful backup/)
  expect(await doctor()).toMatch(/^ok +backup .*last backup 2 d/m)
  expect(await doctor()).toMatch(/^warn +backup .* is on the same file system as the photos/m)

  const second = `${machine.target}-2`
  await runHosted('backpack', ['backup', directory, second], daysAgo(3))
  await command.printed(/Problem: The last successful backup to \S+backup-2 is of/)
  expect(await metrics()).toMatch(/_backup_target_age_seconds\{target="\S+backup-2"\} 25\d{4}$/m)
  const forget = () => runHosted('backpack', ['backup', directory, second, '--forget'])
  expect(await forget()).toMatchObject({ code: 0 })
  await command.printed(/Resolved: The last successful backup to \S+backup-2/)
  expect([(await forget()).code, existsSync(`${second}/backup.json`)]).toEqual([1, true])
})

test.each([
  [['--backup-at', '03:00'], 'only with --backup-to'],
  [['--backup-to', 'b', '--backup-at', '25:00'], 'backup-at: must be a time of day'],
  [['--backup-to', 'b', '--backup-keep', 'all'], 'backup-keep: must be'],
  [['--backup-to', 'b', '--backup-verify', '20'], 'backup-verify: must be a size'],
  [['--backup-to', 'b', '--backup-to', 'b/c'], 'b/c overlaps'],
  [['--backup-to', 'b', '--backup-keep', '1', '--backup-keep', '2'], 'once for each --backup-to'],
  [['--backup-to', 's3://b/c', '--s3-endpoint', 'http://127.0.0.1:1'], 'give its key with --backup-key-file'],
])('%j is refused before anything is created', async (args, message) => {
  const { directory } = new Machine()
  const { code, stderr } = await runCommand('backpack', ['start', directory, '--port', '0', ...args])
  expect([code, stderr, existsSync(directory)]).toEqual([2, expect.stringContaining(message), false])
})
