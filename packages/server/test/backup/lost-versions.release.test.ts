// Backups with lost versions and of promoted disks, between this code and 1.5.0.
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { damage, lost, Machine, serve, settle, unmount } from './machine.js'

test('a backup names the lost versions, also those that only the log knows', async () => {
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

  expect(await runHosted('backpack', ['backup', directory, target])).toMatchObject({ code: 3 })
  expect(await machine.restoredObjects({ endsWith: 'problems' })).toEqual({
    cat: lost,
    dog: lost,
    fox: 'fox',
  })
  expect(await rewound()).toEqual({ fox: 'fox' })
  expect(await runHosted('backpack', ['restore', target, temporaryDirectory()])).toMatchObject({ code: 3 })

  // The backup of a restored server carries its markers.
  const [second, last] = [temporaryDirectory(), temporaryDirectory()]
  const { stderr } = await runHosted('backpack', [
    'backup',
    await machine.restore({ endsWith: 'problems' }),
    second,
  ])
  expect(stderr).toContain('has lost the newest version of 2 objects')
  await runHosted('backpack', ['restore', second, last])
  expect(await (await serve({ directory: last })).objects()).toEqual({ cat: lost, dog: lost, fox: 'fox' })
})

test('the backup of a promoted disk is uncertain, and the certain generation is kept', async () => {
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
  const { code, stderr } = await runHosted('backpack', ['restore', target, temporaryDirectory()])
  expect([code, stderr]).toEqual([3, expect.stringContaining('The backup is uncertain')])
  expect(await runHosted('backpack', ['backup', directory, target, '--force'])).toMatchObject({ code: 3 })
  expect((await machine.list()).at(-1)).toMatchObject({ createdAt, isLastCertain: true })
})
