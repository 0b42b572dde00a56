// Backups with lost versions and of promoted disks, between this code and 1.5.0.
// @module-tag release-1-5-0
import { runHosted } from '@backpack/test-cluster/command-host'
import { runCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { releaseFolder } from '../../../../tools/setup/releases.mjs'
import { damage, lost, Machine, serve, settle, unmount } from './machine.js'

const released = (...args: string[]) =>
  runCommand(join(releaseFolder('1.5.0'), 'packages/store/bin/backpack.cjs'), args)

test('the headers in a backup by 1.5.0 name a lost version, and the next run adds what only the log knows', async () => {
  const machine = new Machine()
  const { directory, target } = machine
  const volumes = join(directory, 'store-1', 'volumes')
  await machine.put({ cat: 'old cat', dog: 'old dog', fox: 'fox' })
  const server = await serve({ directory })
  await fetch(`${server.url}/photos/dog`, {
    method: 'PUT',
    body: 'new dog',
    headers: { 'content-type': 'image/dog' },
  })
  await server.send('PUT', 'cat', 'new cat')
  await server.close()
  for (const text of ['new cat', 'image/dog']) damage(volumes, text)
  settle(machine)
  const rewound = async () => {
    const other = temporaryDirectory()
    await using empty = await serve({ directory: other })
    const rewind = ['rewind', 'photos', '--to', 'now', '--from-backup', target, '--file', other, '--yes']
    expect(await runHosted('backpack', rewind)).toMatchObject({ code: 3 })
    return await empty.objects()
  }

  expect(await released('backup', directory, target)).toMatchObject({ code: 3 })
  expect(await machine.restoredObjects({ endsWith: 'problems' })).toMatchObject({ cat: lost })
  expect(await rewound()).not.toHaveProperty('cat')

  await machine.backUp()
  expect(await machine.restoredObjects({ endsWith: 'problems' })).toEqual({
    cat: lost,
    dog: lost,
    fox: 'fox',
  })
  expect(await rewound()).toEqual({ fox: 'fox' })
  expect(await released('restore', target, temporaryDirectory())).toMatchObject({ code: 3 })

  // The backup of a restored server carries its markers, even through a restore by 1.5.0.
  const [second, last] = [temporaryDirectory(), temporaryDirectory()]
  const { stderr } = await runHosted('backpack', [
    'backup',
    await machine.restore({ endsWith: 'problems' }),
    second,
  ])
  expect(stderr).toContain('has lost the newest version of 2 objects')
  await released('restore', second, last)
  expect(await (await serve({ directory: last })).objects()).toEqual({ cat: lost, dog: lost, fox: 'fox' })
})

test('1.5.0 knows the backup of a promoted disk as uncertain, and keeps the certain generation', async () => {
  const machine = new Machine()
  const { directory, disks, target } = machine
  await machine.put({ cat: 'cat' }, { disks })
  const mount = unmount(disks[0])
  await machine.put({ dog: 'dog' })
  const { createdAt } = await machine.backUp({ args: ['--keep', '1'] })
  mount()
  unmount(disks[1])
  await runHosted('backpack', ['machine', 'promote', '--yes', '--file', directory])
  await machine.backUp({ endsWith: 'problems' })
  const { code, stderr } = await released('restore', target, temporaryDirectory())
  expect([code, stderr]).toEqual([3, expect.stringContaining('The backup is uncertain')])
  expect(await released('backup', directory, target, '--force')).toMatchObject({ code: 3 })
  expect((await machine.list()).at(-1)).toMatchObject({ createdAt, isLastCertain: true })
})
