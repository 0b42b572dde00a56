// @module-tag zookeeper
import { Secret } from '@backpack/protocol'
import {
  appendFileSync,
  chmodSync,
  chownSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { hostname } from 'node:os'
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import type { ClientActor } from '../../src/audit/actor.js'
import { auditLimits, readAuditLog, withAudit } from '../../src/audit/audit-log.js'
import {
  addBucket,
  allowUser,
  createKey,
  denyUser,
  provisionAccess,
  removeBucket,
  revokeKey,
  setBucketSettings,
} from '../../src/edit/edit-buckets.js'
import { addServer, addShard, initCluster } from '../../src/edit/edit-cluster.js'
import { recordEmptied, setRetention } from '../../src/edit/edit-retention.js'
import { readModelNodes, restoreModel } from '../../src/edit/saved-model.js'
import type { ClusterTree, LogSegments } from '../../src/tree/cluster-tree.js'
import { readCluster } from '../../src/watch/watch-cluster.js'
import { interceptTree } from '../edit/intercept-tree.js'
import { dumpTree, treeKinds, useTreeBackend } from '../tree-backends.js'

const secretKey = new Secret('the secret of the app')
const client: ClientActor = { via: 's3', key: 'app', address: '192.0.2.7' }
const byClient = { actor: client }

const corsOf = (origin: string) => ({
  name: 'photos',
  settings: { cors: [{ origins: [origin], methods: ['GET' as const], headers: [], exposeHeaders: [] }] },
})

describe.each(treeKinds)('the audit log in %s', (kind) => {
  const backend = useTreeBackend(kind)
  let tree: ClusterTree
  let seen = 0

  beforeEach(async () => {
    tree = await backend.open()
    await initCluster(tree, { queueKey: 'q', queueServers: [], skipsRetention: true })
    await addServer(tree, { id: '1', url: 'http://store:1', ifExists: 'refuse' })
    await addShard(tree, { id: '1', nodes: ['1'], capacityBytes: 2 ** 30, ifExists: 'refuse' })
    await addBucket(tree, { name: 'photos', shardIds: ['1'] })
    await createKey(tree, { accessKey: 'app', secretKey, buckets: ['photos'] })
    seen = (await readAuditLog(tree)).records.length
  })

  /** The records since the last call. */
  async function news() {
    const { records } = await readAuditLog(tree)
    const added = records.slice(seen)
    seen = records.length
    return added
  }

  const withSegments = (changes: Partial<LogSegments>): ClusterTree => {
    const plain = interceptTree(tree, {})
    return { ...plain, auditSegments: { ...plain.auditSegments!, ...changes } }
  }

  test('has what each edit changed, who made it, and no secret', async () => {
    const actor = { via: 'library', host: hostname(), pid: process.pid }
    expect((await readAuditLog(tree)).records).toMatchObject([
      { action: 'bucket-created', bucket: 'photos', after: { open: true }, actor, outcome: 'done' },
      { action: 'key-created', key: 'app' },
      { action: 'setting-changed', bucket: 'photos', setting: 'open', before: true, after: false },
      { action: 'access-granted', bucket: 'photos', key: 'app', after: 'read, write' },
    ])
    const token = new Secret('another secret')
    await allowUser(tree, { name: 'photos', user: 'app', token, flags: 0 }, byClient)
    await createKey(tree, { accessKey: 'root', secretKey, buckets: ['photos'], admin: true })
    await denyUser(tree, { name: 'photos', user: 'root' })
    await revokeKey(tree, { accessKey: 'app' })
    expect(await news()).toMatchObject([
      { action: 'access-changed', key: 'app', before: 'read, write', after: 'read', actor: client },
      { action: 'secret-changed', key: 'app', bucket: 'photos' },
      { action: 'key-created', key: 'root' },
      { action: 'access-granted', key: 'root', bucket: 'photos' },
      { action: 'setting-changed', setting: 'open', after: false },
      { action: 'access-granted', key: 'root', after: 'admin' },
      // The key is still in the admin list.
      { action: 'access-removed', key: 'root', bucket: 'photos' },
      { action: 'key-removed', key: 'app' },
      { action: 'access-removed', key: 'app', before: 'read' },
    ])
    const namespace = (await readCluster(tree)).buckets.get('photos')!.namespace
    await setRetention(tree, { keepDeletedMs: 5_000 })
    await recordEmptied(tree, { namespace, atMs: 123 })
    await removeBucket(tree, { name: 'photos' })
    expect(await news()).toMatchObject([
      { action: 'retention-changed', after: { keepDeletedMs: 5_000 } },
      { action: 'trash-emptied', bucket: 'photos', details: { namespace, untilMs: 123 } },
      { action: 'bucket-removed', bucket: 'photos', before: { namespace } },
    ])
    expect(JSON.stringify(await readAuditLog(tree))).not.toMatch(/the secret|another secret|token/)
  })

  test('has no record of a dry run, a refusal or an edit that changes nothing', async () => {
    await setBucketSettings(tree, corsOf('https://a.example'), { dryRun: true })
    await expect(revokeKey(tree, { accessKey: 'nobody' })).rejects.toMatchObject({ code: 'EDIT_REFUSED' })
    await setBucketSettings(tree, { name: 'photos', settings: { cors: [] } })
    await provisionAccess(tree, { publicRead: false })
    expect(await news()).toEqual([])
  })

  test('has the keys of a restored configuration', async () => {
    const nodes = await readModelNodes(tree)
    for (const path of Object.keys(nodes)) await tree.remove(path)
    await restoreModel(tree, nodes)
    expect((await news()).map(({ action }) => action)).toEqual([
      'key-created',
      'bucket-created',
      'access-granted',
    ])
  })

  test('has the record before the change is written, and its outcome afterwards', async () => {
    let during: unknown
    const beforeWrite = async (path: string) => {
      if (path !== '/buckets-map') return
      during = (await readAuditLog(tree)).records.slice(seen)
      throw new Error('killed')
    }
    const edit = setBucketSettings(interceptTree(tree, { beforeWrite }), corsOf('https://a.example'))
    await expect(edit).rejects.toThrow('killed')
    expect(during).toMatchObject([{ setting: 'cors', outcome: 'unknown' }])
    expect(await news()).toMatchObject([{ setting: 'cors', outcome: 'failed' }])
  })

  test('keeps the records of concurrent actions, with their results and with names as text', async () => {
    const names = Array.from({ length: 8 }, (_, at) => `${at}\n"\u001b\u009b\u2028\ud800`)
    const trees = [tree, await backend.open()]
    await Promise.all(
      names.map((prefix, at) => {
        const action = {
          actor: client,
          events: [{ action: 'rewind', details: { prefix } }],
          onWarning: vi.fn(),
        }
        return withAudit(
          trees[at % 2]!,
          action,
          async () => prefix,
          (result) => result,
        )
      }),
    )
    const records = await news()
    expect(records.map(({ result }) => result).sort()).toEqual(names)
    for (const { details, result } of records) expect(details).toEqual({ prefix: result })
    expect(await interceptTree(tree, {}).auditSegments!.read(1)).toMatch(/^[ -~\n]+$/)
  })

  test('that cannot be written stops a client, but neither a revocation nor a command', async () => {
    const broken = withSegments({ append: () => Promise.reject(new Error('no space left')) })
    const before = await dumpTree(tree)
    await expect(setBucketSettings(broken, corsOf('*'), byClient)).rejects.toMatchObject({
      code: 'TREE_AWAY',
    })
    expect(await dumpTree(tree)).toEqual(before)
    const warned = { changed: true, warnings: [expect.stringContaining('missing from the audit log')] }
    expect(await setBucketSettings(broken, corsOf('*'))).toMatchObject(warned)
    expect(await revokeKey(broken, { accessKey: 'app' }, byClient)).toMatchObject(warned)
  })

  test('that a client floods keeps its first record for a week, and stays bounded', async () => {
    // Every append fills a segment, and the log has room for 8 of them and a reserve of 4.
    const { append, list } = interceptTree(tree, {}).auditSegments!
    const small = withSegments({
      segmentBytes: auditLimits.bytesMax / 8,
      append: async (number, bytes) => !(await list()).includes(number) && append(number, bytes),
    })
    const flood = async () => {
      for (let at = 0; at < 100; at++)
        await setBucketSettings(small, corsOf(`https://${at}.example`), byClient)
    }
    await expect(flood()).rejects.toThrow('The audit log is full')
    await revokeKey(small, { accessKey: 'app' }, byClient)
    const { records } = await readAuditLog(tree)
    expect(records[0]).toMatchObject({ action: 'bucket-created' })
    expect(JSON.stringify(records)).toContain('https://0.example')
    expect(records.at(-1)).toMatchObject({ action: 'access-removed', outcome: 'done' })

    for (let at = 0; at < 10; at++) await setRetention(small, { keepDeletedMs: 1_000 + at })
    expect((await list()).length).toBeLessThanOrEqual(14)

    const now = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 8 * 86_400_000)
    onTestFinished(() => now.mockRestore())
    await setBucketSettings(small, corsOf('https://later.example'), byClient)
    expect(await list()).toHaveLength(10)
  })

  test('splits a large edit, and cuts a large value', async () => {
    const events = Array.from({ length: 300 }, () => ({ action: 'large', details: 'x'.repeat(10_000) }))
    await withAudit(tree, { actor: client, events, onWarning: vi.fn() }, async () => undefined)
    const records = await news()
    expect(records).toHaveLength(300)
    expect(records.at(-1)).toMatchObject({ outcome: 'done', details: { truncated: `"${'x'.repeat(4_095)}` } })
  })

  describe.runIf(kind === 'file' && process.platform !== 'win32')('as files', { tags: 'may-skip' }, () => {
    const treeFile = () => (backend.address as { file: string }).file
    const segment = (number: number) => treeFile().replace('.json', `-audit-00000${number}.jsonl`)
    const fill = () => appendFileSync(segment(1), '\n'.repeat(tree.auditSegments!.segmentBytes))

    test('loses only the line that a kill has cut', async () => {
      appendFileSync(segment(1), '{"format":1,"ti')
      await revokeKey(tree, { accessKey: 'app' })
      expect((await news())[0]).toMatchObject({ action: 'key-removed', outcome: 'done' })
      expect((await readAuditLog(tree)).unreadableLines).toBe(1)
    })

    test('has the mode and the owner of the configuration', async () => {
      expect(statSync(segment(1)).mode & 0o777).toBe(0o600)
      chmodSync(treeFile(), 0o660)
      if (process.getuid?.() === 0) chownSync(treeFile(), 1234, 1234)
      fill()
      await revokeKey(tree, { accessKey: 'app' })
      const { mode, uid, gid } = statSync(treeFile())
      expect(statSync(segment(2))).toMatchObject({ mode, uid, gid })
    })

    test('is not written through a link', async () => {
      const other = `${treeFile()}-other`
      writeFileSync(other, '')
      symlinkSync(other, segment(2))
      expect((await revokeKey(tree, { accessKey: 'app' })).warnings).toEqual([
        expect.stringContaining('audit log'),
      ])
      expect(readFileSync(other, 'utf8')).toBe('')
    })
  })
})
