// What play.ts cannot reach: the records of several disks, and a takeover that is interrupted.
import { FileTree, writeNode } from '@backpack/cluster-model'
import { runHosted } from '@backpack/test-cluster/command-host'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { site } from '../../admin/event-site.js'
import { Machine, serve, unmount } from '../../backup/machine.js'

test('a server recovers from unreadable records of its copies, but not without the current disk', async () => {
  const machine = new Machine()
  const { directory, disks } = machine
  const dismiss = () => runHosted('backpack', ['alarm', 'dismiss', '/current-copies', '--file', directory])
  await machine.put({ cat: 'old' }, { disks })
  const mountOutdated = unmount(disks[0])
  await machine.put({ cat: 'new' })
  mountOutdated()
  expect((await dismiss()).stderr).toContain('There is no alarm')
  await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
  for (const path of ['/current-copies', '/lineage/1']) await writeNode(tree, path, Buffer.from('{'))
  await expect(serve({ directory })).rejects.toThrow('backpack alarm dismiss /current-copies')

  const mountCurrent = unmount(disks[1])
  expect((await dismiss()).stderr).toContain('may be the only current copy')
  mountCurrent()
  expect(await dismiss()).toMatchObject({ code: 0 })
  await machine.backUp()
  const server = await serve({ directory })
  expect(await server.objects()).toEqual({ cat: 'new' })
  await untilSettled(directory)
})

test('a takeover that has not recorded the loss of events can be repeated', async () => {
  const { root, directory, run, receiver, start, stop } = await site()
  await receiver.subscribe(run)
  await stop()
  const disk = join(root, 'disk')
  renameSync(join(directory, 'store-1'), disk)
  writeFileSync(join(disk, 'queue'), 'an obstacle')
  expect((await runHosted('backpack', ['takeover', disk])).code).not.toBe(0)
  rmSync(join(disk, 'queue'))
  expect(await runHosted('backpack', ['takeover', disk])).toMatchObject({ code: 0 })
  await start(disk)
  await expect.poll(() => receiver.notices).toEqual(['backpack:EventsDropped'])
})
