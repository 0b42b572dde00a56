import { type BackupRecord, emptyCopyRecord } from '@backpack/cluster-model'
import { expect, test } from 'vitest'
import { alarmCodes, raise } from '../../../src/core/alarms/alarm.js'
import { generalRemedy, withRemedy } from '../../../src/core/alarms/remedies.js'
import { serverOf, shardOf, someFacts } from './some-facts.js'

const home = { target: '/my backup', succeededAtMs: 1 }
const offSite = { target: 's3://vault/photos/ at s3.example.com', succeededAtMs: 2 }

test.each<[string, number, BackupRecord[], string]>([
  [
    'one disk and a backup',
    1,
    [home],
    "no other copy, so restore the photos of each bucket with `backpack rewind BUCKET --to now --from-backup '/my backup' --file /data`",
  ],
  ['a later backup off site', 1, [home, offSite], '--from-backup s3://vault/photos/ --s3-endpoint URL'],
  [
    'no successful backup',
    1,
    [{ target: '/backup' }],
    'upload the photos again, because no backup is recorded. `backpack volumes /data/store-1`',
  ],
  ['two disks', 2, [home], '`backpack repair --file /data` restores the photos from another copy'],
])('the remedy for damaged photos on a server with %s', (_case, disks, backups, text) => {
  const nodes = ['1', '2'].slice(0, disks).map((id) => ({ ...serverOf(id), localDirectory: `store-${id}` }))
  const model = {
    ...someFacts().model,
    dataDirectory: '/data',
    setup: 'server' as const,
    servers: new Map(nodes.map((node) => [node.id, node])),
    shards: new Map([['1', shardOf('1', nodes)]]),
  }
  const alarm = raise('PHOTOS_DAMAGED', 'Disk 1 has 1 damaged photo', { node: '1', shard: '1' })
  expect(withRemedy(alarm, someFacts({ model, backups })).remedy).toContain(text)
})

test.each(['server', 'member'] as const)('no remedy for a %s mentions separate daemons', (setup) => {
  const remedies = alarmCodes.map((code) => generalRemedy(code, setup))
  expect(remedies.filter((remedy) => /backpack-|replicator|coordinator|daemon/i.test(remedy))).toEqual([])
})

test.each(['BACKUP_FAILING', 'BACKUP_DAMAGED', 'BACKUP_LATE'] as const)(
  'the remedy for %s begins no new backup in an empty mount point',
  (code) => {
    expect(generalRemedy(code, 'server')).toContain('--require-existing')
  },
)

test.each([false, true])(
  'a remedy promises that other copies serve unless the configuration is unreachable: %s',
  (isTreeUnreachable) => {
    const nodes = ['1', '2'].map((id) => ({ ...serverOf(id), localDirectory: `store-${id}` }))
    const servers = new Map(nodes.map((node) => [node.id, node]))
    const model = {
      ...someFacts().model,
      dataDirectory: '/data',
      setup: 'server' as const,
      servers,
      shards: new Map([['1', shardOf('1', nodes)]]),
    }
    const alarm = raise('NODE_DOWN', 'Disk 1 is unreachable', { node: '1', shard: '1' })
    const { remedy } = withRemedy(alarm, someFacts({ model, isTreeUnreachable }))
    expect(remedy.includes('The other copies serve')).toBe(!isTreeUnreachable)

    const stores = {
      1: { shard: '1', state: 'outdated', revision: 2, isUnmerged: true },
      2: { shard: '1', state: 'current', revision: 2 },
    } as const
    const promoted = someFacts({ model, copyRecord: { ...emptyCopyRecord, stores } })
    expect(withRemedy(alarm, promoted).remedy).toMatch(/may have writes that.* --force/)
  },
)

test('the remedy for lost photos names the way back although no backup is recorded, as after a restore', () => {
  const model = { ...someFacts().model, setup: 'server' as const }
  const alarm = raise('PHOTOS_LOST', 'Shard 1 has no intact copy of 1 photo', { shard: '1' })
  expect(withRemedy(alarm, someFacts({ model, backups: [] })).remedy).toMatch(
    /If you have a backup.*--from-backup TARGET/,
  )
})

test('the remedy for a single machine says how one with a mistyped root can join', () => {
  expect(generalRemedy('SINGLE_MACHINE', 'member')).toContain('an empty data directory and empty disks')
})
