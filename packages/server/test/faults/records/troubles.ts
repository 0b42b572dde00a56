// For each record that the tables call evidence: a trouble that it records, and how the owner hears of that. No trouble knows what
// happens to the server in between.
import {
  changeBackupRecords,
  type ClusterTree,
  readCluster,
  treePaths,
  writeNode,
  type znodeTable,
} from '@backpack/cluster-model'
import type { TestServer } from '@backpack/test-cluster/test-server'
import { until } from '@backpack/test-cluster/until'
import { randomUUID } from 'node:crypto'
import { renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { dataFileTable, storeFileTable } from '../../../src/directory/file-table.js'
import type { EventReceiver } from '../../admin/event-receiver.js'
import { flipBitOf } from '../owner/disk-contents.js'

export interface Site {
  readonly server: TestServer
  readonly receiver: EventReceiver
  readonly origin: string
  readonly storePath: string
}

export interface Trouble {
  /** Runs once. */
  readonly prepare?: (site: Site) => Promise<void>
  /** These two run before each operation: the first while the server runs, and the second when it has stopped. */
  readonly cause?: (site: Site, tree: ClusterTree) => Promise<void>
  readonly leave?: (site: Site, tree: ClusterTree) => Promise<void>
  /** Matches the output of `status` and `doctor`, or the notices of the receiver. */
  readonly verdict: RegExp
  /** Is accepted instead where the table does not keep the record. */
  readonly unknown?: RegExp
  /** A further check after each operation that leaves the record readable. */
  readonly check?: (site: Site) => Promise<void>
  /** Another trouble has the same verdict, and would hide its loss. */
  readonly isAlone?: true
}

type Tables = typeof znodeTable & typeof storeFileTable & { queueFiles: (typeof dataFileTable)['queue'] }
export type Evidence = {
  [Name in keyof Tables]: Tables[Name]['kind'] extends 'evidence' ? Name : never
}[keyof Tables]

const json = (fields: object) => Buffer.from(JSON.stringify({ format: 1, ...fields }))

async function send({ server }: Site, method: string, key: string, init?: RequestInit): Promise<void> {
  const response = await fetch(`${server.url}/other/${key}`, { method, ...init })
  expect(response.ok, await response.text()).toBe(true)
}

const lostQueue: Trouble = {
  cause: (_, tree) =>
    until(async () => (await tree.get(treePaths.eventTargets)) !== undefined, 'the queue is in use'),
  leave: ({ server }) => Promise.resolve(rmSync(join(server.directory, 'queue'), { recursive: true })),
  verdict: /EventsDropped/,
  isAlone: true,
}

/** A text says why one server with one disk cannot have the trouble. */
export const troubles: Record<Evidence, Trouble | string> = {
  originProgress: {
    async prepare({ server, origin }) {
      for (const name of ['a.jpg', 'b.jpg']) writeFileSync(join(origin, name), name)
      symlinkSync('a.jpg', join(origin, 'link.jpg'))
      await server.run('bucket', 'origin', 'photos', origin)
    },
    async check({ server, origin }) {
      renameSync(join(origin, 'b.jpg'), join(origin, '.b'))
      const { stderr } = await server.attempt('bucket', 'origin', 'photos', '--list', '--dry-run')
      renameSync(join(origin, '.b'), join(origin, 'b.jpg'))
      expect.soft(stderr, 'A part of the origin is unmounted').toContain('The origin had 3 files')
    },
    verdict: /has left 1 file behind/,
    unknown: /unknown whether bucket photos has left files behind/,
  },
  pendingEvents: {
    // This is what a killed import leaves.
    leave: (_, tree) =>
      writeNode(tree, `${treePaths.pendingEvents}/killed`, json({ bucket: 'photos', sinceMs: Date.now() })),
    verdict: /EventsDropped/,
  },
  eventTargets: lostQueue,
  queueFiles: 'The trouble of eventTargets removes it',
  privateUploads: {
    cause: (site) =>
      send(site, 'PUT', 'passport.jpg', { body: 'private', headers: { 'x-amz-acl': 'private' } }),
    verdict: /have asked for a private ACL/,
  },
  massDeletions: {
    // A start would not find so small a deletion by itself, just as it would not find one that is older than a day.
    async cause(site, tree) {
      const key = randomUUID()
      await send(site, 'PUT', key, { body: 'deleted' })
      const toMs = Date.now() + 5
      await until(() => Date.now() > toMs + 5, 'the clock has advanced')
      await send(site, 'DELETE', key)
      const { namespace } = (await readCluster(tree)).buckets.get('other')!
      const data = json({ bucket: 'other', found: { toMs, versionMs: toMs, objects: 1, lost: 1 } })
      await until(
        () => writeNode(tree, `${treePaths.massDeletions}/${namespace}`, data).then(() => true),
        'it is recorded',
      )
    },
    verdict: /objects of bucket other were deleted/,
  },
  backups: {
    cause: ({ origin }, tree) =>
      changeBackupRecords(tree, () => [
        { target: `${origin}-backup`, succeededAtMs: Date.now(), failedAtMs: Date.now() },
      ]),
    verdict: /The backup to .* failed at/,
    unknown: /No backup of this server is recorded/,
  },
  'damaged.json': {
    async cause(site) {
      const body = randomUUID()
      await send(site, 'PUT', 'damaged.jpg', { body })
      flipBitOf(site.storePath, body)
      await fetch(`${site.server.url}/other/damaged.jpg`).then((response) => response.text())
    },
    verdict: /damaged photo|damaged\.jpg/,
  },
  'history.json': 'It needs a history with a gap, as in the tests of history-bounds',
  'lineage.json': 'It needs several disks, as in the model test',
  lineage: 'It needs several disks, as in the model test',
  repairStates: 'It needs several disks, as in the model test',
  shardCoordinators: 'It needs several disks, as in plan-comparisons.slow.test.ts',
  currentCopies: 'It needs several disks, as in member/promote.slow.test.ts and current-disk.slow.test.ts',
  diskRecords: 'It needs a copy of the disk, as in older-copy.slow.test.ts',
  incompleteShards: 'It needs several shards, as in the model test',
  checkpoints: 'It needs a cluster, as in older-zookeeper.slow.test.ts',
}
