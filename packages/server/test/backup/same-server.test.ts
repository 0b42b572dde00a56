import { expect, test } from 'vitest'
import type { Source } from '../../src/backup/backup-source.js'
import { checkSameServer } from '../../src/backup/copy-source.js'
import type { BackupContents } from '../../src/backup/manifest.js'

function checkNewDisks(serverId: string, daily: number) {
  const source = { serverId, shards: [{ id: '1', nodes: [{ uuid: 'new' }] }] } as unknown as Source
  const shards = [{ id: '1', nodeUuids: ['old'], stores: [] }]
  const previous = { serverId: 'same', keep: { daily, weekly: 0 }, shards } as unknown as BackupContents
  checkSameServer('data', source, previous)
}

test('a server whose disks are all new can use its target only if that keeps generations', () => {
  expect(() => checkNewDisks('same', 7)).not.toThrow()
  expect(() => checkNewDisks('same', 1)).toThrow('All disks of shard 1 were replaced')
  expect(() => checkNewDisks('other', 7)).toThrow('the backup of another server')
})
