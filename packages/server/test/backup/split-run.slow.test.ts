// Runs that continue an interrupted one, or a target that is not split.
import { runHosted } from '@backpack/test-cluster/command-host'
import { startCommand } from '@backpack/test-cluster/run-command'
import { until } from '@backpack/test-cluster/until'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { daysAgo, damage, Machine, settle, volumesOfSize } from './machine.js'
import { readUnsplit, writeFormat1 } from './unsplit.js'

test('a first run shows its progress, and resumes after a kill without reading finished volumes', async () => {
  const machine = new Machine()
  const { directory, target } = machine
  const films = Object.fromEntries(['one', 'two', 'six'].map((name) => [name, name.repeat(400_000)]))
  await machine.put({ ...films, long: 'long'.repeat(1e7) }, { store: volumesOfSize(2e6) })
  settle(machine)
  const command = startCommand('backpack', ['backup', directory, target, '--split', '--rate', '1mb'])
  const checkpoint = join(target, 'unfinished.json')
  await until(
    () => existsSync(checkpoint) && readFileSync(checkpoint, 'utf8').includes('"id":2'),
    'a checkpoint',
  )
  const status = async () => (await runHosted('backpack', ['status', '--file', directory])).stdout
  await expect.poll(status).toMatch(/no successful run yet, copying \(.* of 41.6 MB, expected to end at /)
  command.kill('SIGKILL')
  await once(command.child, 'close')
  // Only a run that reads this volume again would report it.
  damage(join(directory, 'store-1'), 'oneone')
  settle(machine)
  expect((await machine.backUp()).notes).toContainEqual(expect.stringContaining('Resuming'))
  expect([existsSync(checkpoint), await status()]).toEqual([
    false,
    expect.not.stringMatching(/copying|verified/),
  ])
  await machine.restore()
})

test('a target that is not split continues without a new copy, and its generation still restores', async () => {
  const machine = new Machine()
  await machine.put({ cat: 'old', dog: 'dog' })
  await machine.backUp(daysAgo(1))
  const old = await readUnsplit(machine.target)
  const shards = old.shards.map((shard) => ({ ...shard, nodeUuids: [], ownerUuids: shard.nodeUuids }))
  writeFormat1(machine.target, { ...old, shards })
  expect(await machine.backUp()).toMatchObject({ writtenBytes: 0, objects: 2, generations: 2 })
  await machine.put({ cat: 'new' })
  await machine.compact()
  expect(await machine.backUp({ args: ['--verify'] })).toMatchObject({ objects: 2 })
  expect(await machine.restoredObjects()).toEqual({ cat: 'new', dog: 'dog' })
  expect(await machine.restoredObjects({ args: ['--at', old.createdAt] })).toEqual({ cat: 'old', dog: 'dog' })
})
