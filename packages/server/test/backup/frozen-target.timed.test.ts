// @module-tag linux
import { canMount, mountFreezableDisk } from '@backpack/test-cluster/small-disk'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { alertInTime, shortLimits, watchedServer } from '../start/frozen-disk.js'
import { Machine } from './machine.js'

test.skipIf(!canMount())(
  'a slow backup raises an alarm only while its target hangs, and does not keep the server from stopping',
  async () => {
    const disk = mountFreezableDisk()
    const target = join(disk.path, 'backup')
    const machine = new Machine()
    await machine.put({ film: 'film'.repeat(1e6) })
    const args = ['--backup-to', target, '--backup-rate', '1kb']
    const { alerts, problems, signed, stop } = await watchedServer(machine.directory, args, shortLimits)
    await expect.poll(() => existsSync(join(target, 'backup.json')), alertInTime).toBe(true)
    await disk.freeze()
    await expect.poll(alerts, alertInTime).toContain(`the backup to ${target} hangs`)
    expect(await signed.status('PUT', '/photos/cat', 'a cat')).toBe(200)
    await disk.thaw()
    await expect.poll(problems, alertInTime).not.toContain('hangs')
    await disk.freeze()
    expect((await stop()).code).toBe(0)
  },
)
