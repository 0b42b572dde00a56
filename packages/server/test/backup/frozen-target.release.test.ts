// @module-tag linux
import { PartitionProxy } from '@backpack/test-cluster/partition-proxy'
import { canMount, mountFreezableDisk } from '@backpack/test-cluster/small-disk'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { alertInTime, watchedServer } from '../start/frozen-disk.js'
import { key, started } from '../start/started.js'
import { Machine } from './machine.js'

test.skipIf(!canMount())(
  'a disk and an S3 service that hang are reported within three minutes, and a slow backup is not',
  async () => {
    const remote = await started({
      accessKey: key.accessKeyId,
      secretKey: key.secretAccessKey,
      bucket: 'backups',
    })
    const link = await PartitionProxy.start(Number(new URL(remote.url).port))
    onTestFinished(() => link.close())
    const disk = mountFreezableDisk()
    const machine = new Machine()
    await machine.put({ film: 'film'.repeat(1e6) })
    const targets = [join(disk.path, 'backup'), 's3://backups/photos', machine.target]
    const args = [...targets.flatMap((target) => ['--backup-to', target]), '--backup-rate', '1kb']
    await disk.freeze()
    const { alerts, problems, stop } = await watchedServer(
      machine.directory,
      [...args, '--s3-endpoint', `http://${link.address}`],
      {
        AWS_ACCESS_KEY_ID: key.accessKeyId,
        AWS_SECRET_ACCESS_KEY: key.secretAccessKey,
        BACKPACK_BACKUP_KEY: 'ab'.repeat(32),
      },
    )
    const cutLink = async () => {
      await expect.poll(() => remote.keys('backups'), alertInTime).toContain('photos/backup.json')
      link.set('both ways')
      await expect.poll(alerts, alertInTime).toContain('the backup to s3://backups/photos')
    }
    await Promise.all([
      cutLink(),
      expect.poll(alerts, alertInTime).toContain(`the backup to ${targets[0]} hangs`),
    ])
    expect(alerts()).not.toContain(machine.target)
    link.set('none')
    await disk.thaw()
    await expect.poll(problems, alertInTime).not.toContain('hangs')
    expect((await stop()).code).toBe(0)
  },
)
