// @module-tag linux
// @module-tag redis
// @module-tag zookeeper
import { runHosted } from '@backpack/test-cluster/command-host'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { canMount, mountSmallDisk } from '@backpack/test-cluster/small-disk'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { existsSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { schedulesOf } from '../../src/backup/schedule-arguments.js'
import { access, clusterOn } from './machines.js'

const servers = sharedServers({ redis: 2 })

test('removing the only machine with backups or alerts warns that they end', async () => {
  const cluster = clusterOn(servers)
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  const withUrls = (...secrets: string[]) => ({ format: 1, options: [], secrets }) as const
  const backupTo = join(two.root, 'backup')
  await one.start({ startOptions: withUrls('BACKPACK_HEARTBEAT_URL') })
  await two.start({
    startOptions: withUrls('BACKPACK_HEARTBEAT_URL', 'BACKPACK_ALERT_URL'),
    backups: await schedulesOf({ backupTo }, two.directory, new AbortController().signal),
  })
  await two.stop()
  for (const more of [['--dry-run'], []]) {
    const { code, stderr } = await one.run('machine', 'remove', 'localhost', '--force', ...more)
    expect(stderr).toContain(`The backups of localhost to ${backupTo} end. No other machine`)
    expect(stderr).toContain('Only localhost has --alert-url')
    expect(stderr).not.toContain('--heartbeat-url')
    expect(code).toBe(0)
  }
})

test.skipIf(!canMount())('a disk that is too small for its shard is refused until it has grown', async () => {
  const small = mountSmallDisk('16m')
  const cluster = clusterOn(servers)
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  const refusal = 'has no room for the photos of shard 1'
  await one.start()
  expect((await one.client.request('PUT', '/photos/large', Buffer.alloc(20_000_000))).status).toBe(200)
  await expect(two.start({ disks: [small.path] })).rejects.toThrow(refusal)
  await expect(two.start({ directory: join(small.path, 'data'), disks: [] })).rejects.toThrow(refusal)
  for (const words of [['add'], ['replace', one.disk]])
    expect(await one.run('disk', ...words, small.path)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(refusal) as string,
    })
  expect([
    existsSync(two.directory),
    readdirSync(small.path),
    (await cluster.snapshot()).servers.size,
  ]).toEqual([false, [], 1])

  small.resize('200m')
  await two.start({ disks: [small.path] })
  await two.untilOnDisk(['large'], small.path)
})

test.skipIf(!canMount())('a server refuses a further --disk that is too small', async () => {
  const small = mountSmallDisk('16m')
  const one = await clusterOn(servers).machine()
  const { coordinator } = await one.start({ member: undefined })
  await one.client.request('PUT', '/photos/large', Buffer.alloc(20_000_000))
  await expect.poll(() => coordinator.snapshot.shards.get('1')?.currentBytes).toBeGreaterThan(20_000_000)
  await expect(one.start({ member: undefined, disks: [one.disk, small.path] })).rejects.toThrow('has no room')
})

test.skipIf(!canMount())(
  'both commands that replace a failed disk refuse one that is too small',
  async () => {
    const [small, failed] = [mountSmallDisk('16m'), temporaryDirectory()]
    const one = await clusterOn(servers).machine()
    const { coordinator } = await one.start({ member: undefined, disks: [one.disk, failed] })
    await one.client.request('PUT', '/photos/large', Buffer.alloc(20_000_000))
    await expect.poll(() => coordinator.snapshot.shards.get('1')?.currentBytes).toBeGreaterThan(20_000_000)
    await one.stop()
    rmSync(failed, { recursive: true })
    for (const [program, ...words] of [
      ['backpack', 'disk', 'replace', failed],
      ['backpack-cluster', 'server', 'replace', '2'],
    ] as const) {
      const { code, stderr } = await runHosted(program, [...words, small.path, '--file', one.directory])
      expect(stderr, program).toContain('has no room')
      expect(code).toBe(1)
    }
  },
)

test('changed options apply after a migration and after the loss of the data directory, and ignored ones get a warning', async () => {
  const cluster = clusterOn(servers)
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  const anonymous = async () => (await fetch(`${one.server!.url}/photos/cat`, { method: 'HEAD' })).status
  await one.start({ member: undefined, access: { ...access, publicRead: true } })
  await one.put('cat')
  await one.stop()
  const address = ['--advertise', '127.0.0.1', '--store-port', String(one.storePort)]
  expect(await runHosted('backpack', ['migrate', one.directory, ...address, ...cluster.words])).toMatchObject(
    { code: 0 },
  )
  const retention = { keepDeletedMs: 30 * 86_400_000, eraseAfterMs: 60 * 86_400_000 }
  await one.start({ retention, access: { ...access, bucket: 'more' } })
  const snapshot = await cluster.snapshot()
  expect([snapshot.retention, snapshot.buckets.has('more'), await anonymous()]).toMatchObject([
    retention,
    true,
    403,
  ])

  await one.stop()
  rmSync(one.directory, { recursive: true })
  await one.start({ retention: { keepDeletedMs: 86_400_000 } })
  const { warnings } = await two.start({ retention, access: { ...access, bucket: 'other' } })
  expect(warnings.filter((warning) => warning.includes('is ignored'))).toEqual([
    expect.stringContaining('--keep-deleted differs'),
    expect.stringContaining('no bucket other'),
  ])
})
