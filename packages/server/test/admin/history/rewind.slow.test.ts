// The commands `rewind` and `trash list`. tools/test/s3-clients/rewind.release.test.ts runs them on a server.
// @module-tag zookeeper
// @module-tag redis
import {
  addBucket,
  readCluster,
  readModelNodes,
  removeBucket,
  setShardWritable,
  treePaths,
} from '@backpack/cluster-model'
import { LocalCluster, type LocalClusterOptions } from '@backpack/test-cluster/local-cluster'
import { startCommand } from '@backpack/test-cluster/run-command'
import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import { emptyZooKeeper } from '@backpack/test-cluster/shared-servers'
import { coordinate } from '@backpack/test-cluster/small-cluster'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { writeFileSync } from 'node:fs'
import { getPriority } from 'node:os'
import { join } from 'node:path'
import pMap from 'p-map'
import { expect, onTestFinished, test } from 'vitest'
import { textOf } from '../../../../coordinator/test/core/bucket/bucket-cluster.js'
import { backpackCluster } from '../backpack-cluster.js'

async function photoCluster(options: LocalClusterOptions = {}) {
  const store = { keepDeletedMs: 7 * 86_400_000, compactGraceMs: 0 }
  const cluster = await LocalCluster.start({ shards: { 1: ['1'] }, store, ...options })
  const coordinator = await coordinate(cluster)
  const { zooKeeper } = options
  const place = zooKeeper
    ? ['--zookeeper', zooKeeper.connectString, '--root', cluster.root]
    : ['--file', cluster.treeFile]
  const run = (...args: string[]) => backpackCluster([...args, ...place])
  const bucket = (name = 'photos') => coordinator.bucket(name)
  const untilKnown = (name: string, isKnown = true) =>
    until(() => coordinator.snapshot.buckets.has(name) === isKnown, `bucket ${name} is up to date`)
  async function create(): Promise<void> {
    await addBucket(cluster.tree, { name: 'photos' })
    await untilKnown('photos')
  }
  async function remove(): Promise<void> {
    await removeBucket(cluster.tree, { name: 'photos' })
    await untilKnown('photos', false)
  }
  async function setWritable(id: string, writable: boolean): Promise<void> {
    await setShardWritable(cluster.tree, { id, writable })
    await until(
      () => coordinator.snapshot.shards.get(id)?.readOnly === !writable,
      `shard ${id} is up to date`,
    )
  }
  const put = (name: string, text = name) => bucket().put(name, Buffer.from(text))
  const names = async (name?: string) => (await bucket(name).list()).photos.map((photo) => photo.name)
  const compact = async () => {
    for (const { store } of cluster.stores.values()) await store.compact()
  }
  /** The model without the sizes of shards, which change by themselves. */
  const model = async () =>
    Object.entries(await readModelNodes(cluster.tree)).filter(([path]) => path.includes('buckets'))
  await create()
  return { cluster, place, run, bucket, untilKnown, create, remove, setWritable, put, names, compact, model }
}

/** A time after everything that has happened, and before everything that follows. */
async function now(): Promise<string> {
  const timeMs = Date.now()
  await until(() => Date.now() > timeMs, 'the clock has advanced')
  return new Date(timeMs).toISOString()
}

/** The arguments of the last command that the text suggests, without the options that locate the cluster. */
function suggested(text: string): string[] {
  return [...text.matchAll(/^ +backpack-cluster (rewind .*?) --(?:file|zookeeper) /gm)].at(-1)![1]!.split(' ')
}

test('the plan changes nothing, its command rewinds, and the command at the end undoes that', async () => {
  const { run, place, bucket, put, names } = await photoCluster()
  const odd = 'a/\u001b[2J\nodd'
  for (const name of ['a/deleted', 'a/kept', 'a/overwritten', odd, 'b/outside']) await put(name)
  const time = await now()
  for (const name of ['a/deleted', odd, 'b/outside']) await bucket().delete(name)
  await put('a/overwritten', 'wrong')
  await put('a/newer')

  const listed = await run('trash', 'list', 'photos/a/', '--since', time)
  expect(listed.stdout.split('\n').map((line) => line.replace(/ .* {2}/, ' '))).toEqual([
    'change name',
    'deleted a/\\u001b[2J\\u000aodd',
    'deleted a/deleted',
    'overwritten a/overwritten',
    expect.stringContaining('3 versions in the trash of photos/a/ since') as unknown,
    '',
  ])
  const lines = (await run('trash', 'list', 's3://photos/b', '--json')).stdout.trim().split('\n')
  const [entry, ...others] = lines.map((line) => JSON.parse(line) as Record<string, number>)
  expect([entry, others]).toMatchObject([{ name: 'b/outside', deleted: true }, []])
  expect(entry!['restorableUntilMs']! - entry!['replacedAtMs']!).toBe(7 * 86_400_000)

  const env = { TZ: 'Asia/Tokyo' }
  const local = new Date(Date.parse(time) + 9 * 3_600_000).toISOString().replace('T', ' ').replace('Z', '')
  const plan = await startCommand('backpack-cluster', ['rewind', 'photos/a/', '--to', local, ...place], {
    env,
  }).ended()
  expect(plan.code, plan.stderr).toBe(0)
  expect(plan.stdout).toMatch(
    /\+09:00 \(time zone Asia\/Tokyo\):\n +2 restored [^]* 1 reverted [^]* 1 unchanged [^]* 0 unknown [^]* 1 newer [^]*Space needed/,
  )
  expect(plan.stdout).not.toContain('\u001b')
  const damaged = ['a/kept', 'a/newer', 'a/overwritten']
  expect(await names()).toEqual(damaged)

  const done = await run(...suggested(plan.stdout))
  expect(done).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('2 restored, 1 reverted') as unknown,
  })
  expect(await names()).toEqual([odd, 'a/deleted', ...damaged])
  expect(await textOf(bucket(), 'a/overwritten')).toBe('a/overwritten')

  const undone = await run(...suggested(done.stdout), '--yes', '--json')
  expect(JSON.parse(undone.stdout)).toMatchObject({ dryRun: false, reverted: 1, deleted: 2 })
  expect([await names(), await textOf(bucket(), 'a/overwritten')]).toEqual([damaged, 'wrong'])
})

test('a wrong time, bucket or option is explained and changes nothing', async () => {
  const { run, bucket, put, names, remove, model } = await photoCluster()
  await put('a')
  const time = await now()
  await bucket().delete('a')
  const refuses = async (args: string[], code: number, message: string) =>
    expect(await run('rewind', ...args, '--yes')).toMatchObject({
      code,
      stderr: expect.stringContaining(message) as unknown,
    })
  await refuses(['photos'], 2, 'to: must be a time such as')
  await refuses(['photos', '--to', '2026-02-30'], 2, 'no such date')
  await refuses(['photos', '--to', '2999-01-01'], 2, 'in the future')
  await refuses(['/a', '--to', time], 2, 'must be BUCKET')
  await refuses(['fotos\u001b', '--to', time], 1, 'There is no bucket fotos\\u001b; there are photos.')
  await refuses(['photos', '--to', time, '--as', 'other'], 1, 'only names a removed bucket')
  expect(await names()).toEqual([])

  await remove()
  const before = await model()
  await refuses(['photos', '--to', await now()], 1, 'did not exist at')
  await refuses(['photos', '--to', '1d'], 1, 'did not exist at')
  await refuses(['photos', '--to', time, '--as', 'No Name'], 1, 'not a valid bucket name')
  expect(await model()).toEqual(before)
})

test('without retention, a compaction makes the rewind exit with 3, and --delete-newer is refused', async () => {
  const { run, bucket, put, names, compact } = await photoCluster({ store: { compactGraceMs: 0 } })
  await put('lost', 'x'.repeat(100_000))
  const time = await now()
  await bucket().delete('lost')
  await put('newer')
  await compact()
  const result = await run('rewind', 'photos', '--to', time, '--yes')
  expect(result).toMatchObject({
    code: 3,
    stdout: expect.stringContaining('history is complete only since') as unknown,
  })
  const refused = await run('rewind', 'photos', '--to', time, '--yes', '--delete-newer')
  expect(refused).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('Leave the option out') as unknown,
  })
  expect(await names()).toEqual(['newer'])
})

test('a removed bucket whose name is in use again returns beside the new one, or replaces it if that is empty', async () => {
  const { cluster, run, bucket, untilKnown, create, remove, put, names, model } = await photoCluster()
  await put('old')
  const time = await now()
  await bucket().delete('old')
  await remove()
  expect((await run('trash', 'list', 'photos')).stdout).toContain(' old\n')
  await create()
  await put('new')
  const listed = await run('trash', 'list', 'photos')
  const [, namespace = ''] = /trash list (photos\.\.\w+)/.exec(listed.stderr) ?? []
  expect(listed.stdout).toContain('0 versions')
  expect((await run('trash', 'list', namespace)).stdout).toContain(' old\n')

  const before = await model()
  const plan = await run('rewind', 'photos', '--to', time)
  expect(plan.stdout).toMatch(/returns as the private bucket photos-recovered[^]* 1 restored/)
  expect((await run('rewind', 'photos', '--to', time, '--as', 'photos', '--yes')).stderr).toContain(
    'not empty',
  )
  expect(await model()).toEqual(before)

  const done = await run(...suggested(plan.stdout))
  expect(done).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('key create NAME --bucket photos-recovered') as unknown,
  })
  await untilKnown('photos-recovered')
  expect([await names(), await names('photos-recovered')]).toEqual([['new'], ['old']])
  expect((await run(...suggested(plan.stdout))).stdout).toContain(
    'Rewound photos-recovered: 0 restored, 1 unchanged.',
  )

  await removeBucket(cluster.tree, { name: 'photos-recovered' })
  await bucket().delete('new')
  const replaced = await run('rewind', namespace, '--to', time, '--as', 'photos', '--yes')
  expect(replaced.code, replaced.stderr).toBe(0)
  expect((await readCluster(cluster.tree)).buckets.get('photos')?.namespace).toBe(namespace)
  await expect.poll(() => names()).toEqual(['old'])
})

test('a removed bucket without a record is found in the audit log, and then rewound', async () => {
  const { cluster, run, bucket, remove, put } = await photoCluster()
  await put('old')
  const time = await now()
  await bucket().delete('old')
  await remove()
  await cluster.tree.remove(treePaths.removedBuckets)
  const [, namespace = ''] = /bucket-removed.*(photos\.\.\w+)/.exec((await run('audit')).stdout) ?? []
  await run('bucket', 'add', 'photos', '--namespace', namespace, '--yes')
  expect((await run('rewind', 'photos', '--to', time, '--yes')).stdout).toContain(
    'Rewound photos: 1 restored.',
  )
})

test('a large rewind lowers its CPU priority, and a small one does not', async () => {
  const { place, bucket, put } = await photoCluster()
  const names = Array.from({ length: 1_001 }, (_, at) => `${at === 0 ? 'few' : 'many'}/${at}`)
  await pMap(names, (name) => put(name), { concurrency: 32 })
  const time = await now()
  await pMap(names, (name) => bucket().delete(name), { concurrency: 32 })
  const preload = join(temporaryDirectory(), 'print-priority.cjs')
  writeFileSync(
    preload,
    "process.on('exit', () => console.error('priority', require('node:os').getPriority()))",
  )
  const env = { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` }
  const rewind = (folder: string) =>
    startCommand('backpack-cluster', ['rewind', folder, '--to', time, '--yes', ...place], { env }).ended()
  expect((await rewind('photos/few/')).stderr).toContain(`priority ${getPriority()}\n`)
  expect((await rewind('photos/many/')).stderr).toContain(`priority ${Math.max(10, getPriority())}\n`)
})

test('an interrupted rewind prints the command that completes it', async () => {
  const { cluster, run, place, bucket, put, names } = await photoCluster({ proxied: ['1'] })
  await put('a', 'x'.repeat(8_000_000))
  const time = await now()
  await bucket().delete('a')
  const command = startCommand('backpack-cluster', ['rewind', 'photos', '--to', time, '--yes', ...place])
  let readBytes = 0
  cluster.proxy('1').faults.onResponse = (chunk) => {
    // Only the reading of the old version is that large.
    readBytes += chunk.length
    if (readBytes <= 1_000_000) return chunk
    if (!command.child.killed) command.kill('SIGINT')
    // The rest never arrives, so the rewind cannot finish before it has noticed the signal.
    return Buffer.alloc(0)
  }
  const { code, stderr } = await command.ended()
  expect(code).toBe(130)
  cluster.proxy('1').faults = {}
  expect((await run(...suggested(stderr))).code).toBe(0)
  expect(await names()).toEqual(['a'])
})

test('in a cluster with ZooKeeper and two shards, 90 photos return after a deletion and after the removal of their bucket', async () => {
  const [zooKeeper, redis] = await Promise.all([emptyZooKeeper(), RedisProcess.start()])
  onTestFinished(() => redis.close())
  const shards = { 1: ['1', '2'], 2: ['3', '4'] }
  const { cluster, run, bucket, untilKnown, remove, setWritable, put, compact } = await photoCluster({
    zooKeeper,
    redis: [redis],
    shards,
  })
  await cluster.replicate()
  const all = Array.from({ length: 90 }, (_, at) => `2026/${at}.jpg`)
  const contentOf = (name: string) => name.padEnd(5_000)
  // Simultaneous uploads share one draw of a shard, so each half is left only one to choose.
  for (const [open, closed, half] of [
    ['1', '2', all.slice(0, 45)],
    ['2', '1', all.slice(45)],
  ] as const) {
    await setWritable(closed, false)
    const stored = await Promise.all(half.map((name) => put(name, contentOf(name))))
    expect(new Set(stored.map(({ shardId }) => shardId))).toEqual(new Set([open]))
    await setWritable(closed, true)
  }
  for (const removesBucket of [false, true]) {
    const time = await now()
    await Promise.all(all.map((name) => bucket().delete(name)))
    if (removesBucket) await remove()
    await cluster.drained()
    await compact()
    const { code, stdout, stderr } = await run('rewind', 'photos', '--to', time, '--yes', '--json')
    expect(code, stderr).toBe(0)
    expect(JSON.parse(stdout)).toMatchObject({ restored: 90, unknown: 0 })
    await untilKnown('photos')
    expect(await Promise.all(all.map((name) => textOf(bucket(), name)))).toEqual(all.map(contentOf))
  }
})
