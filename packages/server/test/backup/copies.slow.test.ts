// Which of a shard's copies a backup takes.
import { silentLog } from '@backpack/system'
import { startDaemon, Store } from '@backpack/store'
import { runHosted } from '@backpack/test-cluster/command-host'
import { startCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { appendFileSync, cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { encodeRecord } from '../../../cluster-model/src/queue/local/task-log-format.js'
import { generationOf } from '../../src/backup/generations.js'
import { defaultKeep } from '../../src/backup/keep-policy.js'
import { Pruner } from '../../src/backup/prune.js'
import { directoryFiles } from '../../src/backup/volumes/directory-files.js'
import { SegmentFiles } from '../../src/backup/volumes/segment-files.js'
import { dataFiles } from '../../src/directory/data-directory.js'
import { damage, lost, Machine, serve, unmount } from './machine.js'

test('a disk that lags is never taken alone', async () => {
  const machine = new Machine()
  const { directory, disks, target } = machine
  const [a, b] = disks
  await machine.put({ both: 'both' }, { disks })
  expect((await machine.backUp()).stores).toEqual([a])

  let mount = unmount(a)
  await machine.put({ onB: 'b' })
  const changed = await machine.backUp()
  const note = `The last backup read shard 1 from another disk, so all of ${b} is copied`
  expect(changed.stores).toEqual([b])
  expect(changed.notes).toContain(note)
  mount()
  const unchanged = await machine.backUp()
  expect(unchanged).toMatchObject({ stores: [b], writtenBytes: 0 })
  expect(unchanged.notes).not.toContain(note)

  mount = unmount(b)
  await machine.expectRejection(
    /No local copy of shard 1 is complete: .*a lacks 1 queued change; .*b has no store/,
  )
  expect(await runHosted('backpack', ['machine', 'promote', '--yes', '--file', directory])).toMatchObject({
    code: 0,
  })
  await machine.put({ onA: 'a', both: 'newer' })
  expect((await machine.backUp({ args: ['--keep', '1'], endsWith: 'problems' })).stores).toEqual([a])
  expect(await machine.list()).toMatchObject([
    { isUncertain: true },
    { createdAt: unchanged.createdAt, isLastCertain: true },
  ])
  const { stderr } = await runHosted('backpack', ['restore', target, temporaryDirectory()])
  const advised = /last certain generation.* (--at) (\S+)\.$/m.exec(stderr)!.slice(1)
  expect(await machine.restoredObjects({ args: advised })).toEqual({ both: 'both', onB: 'b' })
  mount()
  expect((await machine.backUp({ endsWith: 'problems' })).stores).toEqual([a, b])
  expect(await machine.restoredObjects({ endsWith: 'problems' })).toEqual({
    both: 'newer',
    onA: 'a',
    onB: 'b',
  })

  mount = unmount(b)
  expect((await machine.backUp({ endsWith: 'problems' })).problems).toEqual([
    expect.stringContaining('lacks 1 queued'),
    expect.stringContaining('is unmerged'),
    expect.stringContaining('marked as uncertain'),
    expect.stringContaining('lacks 1 object'),
  ])
  expect(await machine.restoredObjects({ endsWith: 'problems' })).toEqual({ both: 'newer', onA: 'a' })

  await serve({ directory })
  const waiting = startCommand('backpack', ['backup', directory, target, '--wait', '2m'])
  await waiting.printed(/Waiting for a local copy/)
  mount()
  expect((await waiting.ended()).code).toBe(0)
  expect(await machine.backUp()).toMatchObject({ stores: [expect.any(String)], writtenBytes: 0 })
  expect(await machine.restoredObjects()).toEqual({ both: 'newer', onA: 'a', onB: 'b' })
})

test('an uncertain generation does not take the day of a certain one', () => {
  const atHour = (hour: number) => new Date(2026, 2, 10, hour)
  const generation = (hour: number, isUncertain: boolean) =>
    generationOf({
      createdAt: atHour(hour).toISOString(),
      isUncertain,
      model: {},
      shards: [],
      gaps: [],
      damage: [],
    })
  const earlier = [generation(9, true), generation(8, true), generation(7, false), generation(6, false)]
  const pruner = new Pruner(earlier, {
    segments: new SegmentFiles(directoryFiles(temporaryDirectory()), {
      signal: new AbortController().signal,
    }),
    keep: defaultKeep,
    force: false,
    release: false,
    dueUntilMs: () => Infinity,
    onNote() {},
  })
  expect(pruner.keptBeside(atHour(30).getTime())).toEqual([earlier[0], earlier[2]])
})

test('one queued change does not make the backup copy another disk', async () => {
  const machine = new Machine()
  const { directory, disks, target } = machine
  await machine.put({ cat: 'cat' }, { disks })
  expect((await machine.backUp()).stores).toEqual([disks[0]])
  await serve({ directory })
  await untilSettled(directory)

  // The server does not read its log again, so this task stays queued until the test completes it.
  const log = join(directory, dataFiles.queue, 'tasks.log')
  appendFileSync(log, encodeRecord(['add', 1_000, 0, JSON.stringify({ id: 'cat', to: '1', from: ['2'] })]))
  const waiting = startCommand('backpack', ['backup', directory, target, '--wait', '2m'])
  await waiting.printed(/Waiting for a local copy/)
  appendFileSync(log, encodeRecord(['done', 1_000]))
  expect((await waiting.ended()).code).toBe(0)
  expect(await machine.backUp()).toMatchObject({ stores: [disks[0]], writtenBytes: 0 })
})

test('a disk that has not been filled yet is not taken for the whole', async () => {
  const machine = new Machine()
  const [a, b] = machine.disks
  await machine.put({ cat: 'cat' }, { disks: machine.disks })
  for (const name of ['volumes', 'lineage.json']) rmSync(join(a, name), { recursive: true })
  expect((await machine.backUp()).stores).toEqual([b])
  unmount(b)
  await machine.expectRejection(/a has not been compared/)
})

test('damage on one disk makes the backup take the other', async () => {
  const machine = new Machine()
  const [a, b] = machine.disks
  await machine.put({ cat: 'a cat' }, { disks: machine.disks })
  damage(join(a, 'volumes'), 'a cat')
  const problems = [expect.stringMatching(/damaged bytes .* another disk was backed up/)]
  expect(await machine.backUp({ endsWith: 'problems' })).toMatchObject({ stores: [b], problems })
  expect(await machine.restoredObjects()).toEqual({ cat: 'a cat' })
})

test('a replica is not needed, and cannot stand in for the local copy', async () => {
  const machine = new Machine()
  const clusterSecret = 'the secret of this cluster'
  const store = await Store.open({ path: temporaryDirectory(), reserveBytes: 0 })
  const daemon = await startDaemon({ store, host: '127.0.0.1', port: 0, log: silentLog, clusterSecret })
  onTestFinished(() => daemon.drain().then(() => store.close()))
  await machine.put({ cat: 'cat' }, { clusterSecret, replicas: [daemon.url] })
  await machine.backUp()
  expect(await machine.restoredObjects()).toEqual({ cat: 'cat' })
  unmount(join(machine.directory, 'store-1'))
  await machine.expectRejection(/Shard 1 has no copy on this machine: .* has no store; .* is a replica/)
})

test('a store that went back in time does not replace the backup', async () => {
  const machine = new Machine()
  const volumes = join(machine.directory, 'store-1', 'volumes')
  const earlier = temporaryDirectory()
  await machine.put({ cat: 'cat' })
  cpSync(volumes, earlier, { recursive: true })
  await machine.put({ dog: 'dog' })
  await machine.backUp()
  cpSync(earlier, volumes, { recursive: true })
  await machine.expectRejection(/lacks data that it had/)
  await expect(machine.put({})).rejects.toThrow('lacks writes')
  await runHosted('backpack', ['machine', 'promote', '--yes', '--file', machine.directory])
  await machine.put({ fox: 'a longer needle in the place of the dog' })
  await machine.expectRejection(/lacks data that it had/)
  await machine.backUp({ args: ['--force'], endsWith: 'problems' })
  expect(Object.keys(await machine.restoredObjects({ endsWith: 'problems' }))).toEqual(['cat', 'fox'])
  rmSync(volumes, { recursive: true })
  await machine.expectRejection(/lacks volume 1\nShard 1 is empty/)
})

test('a restore names the torn last write that it rolls back', async () => {
  const machine = new Machine()
  const volumes = join(machine.directory, 'store-1', 'volumes')
  await machine.put({ cat: 'a cat', dog: 'a dog' })
  rmSync(join(volumes, '00000001.index'))
  damage(volumes, 'a dog')
  await machine.backUp()
  const { code, stderr } = await runHosted('backpack', ['restore', machine.target, temporaryDirectory()])
  expect([code, stderr]).toEqual([0, expect.stringContaining('incomplete last write of photos/dog')])
})

test('a restore reports a volume that was missing when the backup was made', async () => {
  const machine = new Machine()
  await machine.put({ lost: 'lost' })
  rmSync(join(machine.directory, 'store-1', 'volumes', '00000001.volume'))
  expect((await machine.backUp({ endsWith: 'problems' })).problems).toEqual([
    expect.stringContaining('no intact copy'),
  ])
  expect(await machine.restoredObjects({ endsWith: 'problems' })).toEqual({ lost })
})
