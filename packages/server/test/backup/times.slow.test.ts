// The times that people give to `restore` and `rewind`, also after a wrong clock.
import { runHosted } from '@backpack/test-cluster/command-host'
import { expect, test } from 'vitest'
import { daysAgo, Machine, serve } from './machine.js'

test('--at finds a generation by its minute, and by its date after a run with a slow clock', async () => {
  const machine = new Machine()
  await machine.put({ first: 'first' })
  const { createdAt } = await machine.backUp(daysAgo(3))
  await machine.put({ second: 'second' })
  const { notes } = await machine.backUp(daysAgo(365))
  expect(notes).toContainEqual(expect.stringContaining('which is in the future'))
  for (const at of ['2d', `${createdAt.slice(0, 16)}Z`])
    expect(await machine.restoredObjects({ args: ['--at', at] }), at).toEqual({ first: 'first' })
})

test('a negative duration is a time, and does not ask for the help', async () => {
  const { directory } = new Machine()
  const server = await serve({ directory })
  await server.send('PUT', 'cat', 'a cat')
  const { code, stdout } = await runHosted('backpack', [
    'rewind',
    'photos',
    '--to',
    '-2h',
    '--file',
    directory,
  ])
  expect([code, stdout]).toEqual([0, expect.stringContaining('Plan to rewind photos')])
})
