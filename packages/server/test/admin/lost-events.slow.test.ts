// The events of a bucket match its objects, or the receiver is told that they do not.
import { setBucketSettings, treePaths } from '@backpack/cluster-model'
import { runHosted } from '@backpack/test-cluster/command-host'
import { startCommand } from '@backpack/test-cluster/run-command'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { site } from './event-site.js'

const notice = 'backpack:EventsDropped'
const logIn = (directory: string) => join(directory, 'queue/events/tasks.log')
const zeroing = (from: number, to?: number) => (path: string) =>
  writeFileSync(path, readFileSync(path).fill(0, from, to))

test.for([
  ['its heading is damaged', zeroing(3, 4_096)],
  ['a later block is zeroed', zeroing(4_096, 8_192)],
  ['its end is zeroed', zeroing(8_192)],
  ['it is deleted', rmSync],
] as const)('the receiver is told of the events that the log has lost if %s', async ([, damage]) => {
  const { directory, core, run, put, receiver, start, stop, status } = await site()
  await receiver.subscribe(run)
  await expect.poll(() => core().tree.get(treePaths.eventTargets)).toBeDefined()
  receiver.statusOf = () => undefined
  for (let at = 0; at < 30; at++) await put(`photo-${at}`)
  await stop()
  damage(logIn(directory))
  receiver.statusOf = () => 204
  await start()
  await expect.poll(() => receiver.notices).toEqual([notice])
  await put('cat')
  await expect.poll(async () => (await status()).events[0].waiting).toBe(0)
  expect([receiver.changes.at(-1), receiver.notices]).toEqual(['Put cat', [notice]])
})

test('an import and a rewind that are killed send the notice, and complete ones do not', async () => {
  const { root, directory, core, run, receiver } = await site({ retention: { keepDeletedMs: 3_600_000 } })
  const files = join(root, 'files')
  mkdirSync(files)
  writeFileSync(join(files, 'cat'), 'cat')
  await receiver.subscribe(run)
  const before = new Date().toISOString()
  expect(await run('import', files, 'photos')).toMatchObject({ code: 0 })
  expect(await core().tree.children(treePaths.pendingEvents)).toEqual([])
  writeFileSync(join(files, 'dog'), 'dog')

  const { events } = core().status
  const push = events.push.bind(events)
  const commands = [
    ['import', files, 'photos'],
    ['rewind', 'photos', '--to', before, '--delete-newer', '--yes'],
  ]
  for (const [at, words] of commands.entries()) {
    const command = startCommand('backpack', [...words, '--file', directory])
    // The command dies when it has written an object, and its event is not queued yet.
    vi.spyOn(events, 'push').mockImplementation(async (items) =>
      items.some(({ body }) => body.includes('Records')) ? void command.kill('SIGKILL') : push(items),
    )
    await command.ended()
    await expect.poll(() => receiver.notices).toHaveLength(at + 1)
  }
  expect(receiver.changes).toEqual(['Put cat'])
})

test('a lifecycle rule reports exactly the objects that it has deleted', async () => {
  const { core, run, put, send, receiver, status } = await site({ limits: { lifecycleEveryMs: 100 } })
  const { tree } = core()
  const expire = (prefix: string) =>
    setBucketSettings(tree, {
      name: 'photos',
      settings: { lifecycle: [{ id: 'old', enabled: true, prefix, expireAtMs: 0 }] },
    })
  for (const name of ['stays', 'goes']) await put(name)
  await receiver.subscribe(run)
  const { events } = core().status
  const push = events.push.bind(events)
  // The owner corrects the rule at the last moment. The event of the next delete then fails, as if the server had been killed.
  vi.spyOn(events, 'push')
    .mockImplementationOnce((items) => expire('goes').then(() => push(items)))
    .mockImplementationOnce(push)
    .mockRejectedValueOnce(new Error('The queue has failed'))
  await expire('stays')
  await expect.poll(() => receiver.changes).toContain('Delete goes')
  await expect.poll(async () => (await status()).events[0].waiting).toBe(0)
  expect([receiver.changes, receiver.notices]).toEqual([['Delete goes'], []])
  expect([(await send('HEAD', 'stays')).status, (await send('HEAD', 'goes')).status]).toEqual([200, 404])
})

test('erasure removes delivered events, and `erased` reports an event that still waits', async () => {
  const { directory, run, send, receiver } = await site({ retention: { eraseAfterMs: 4_000 } })
  const erased = () => runHosted('backpack', ['erased', directory, 'photos/cat'])
  await receiver.subscribe(run)
  receiver.statusOf = () => 500
  await send('PUT', 'cat', { body: 'cat', headers: { 'x-amz-meta-owner': 'a private name' } })
  expect(await erased()).toMatchObject({ code: 0 })
  await send('DELETE', 'cat')
  expect((await erased()).stdout).toContain('left in 1 event')
  receiver.statusOf = () => 204
  await expect.poll(erased, { interval: 500 }).toMatchObject({ code: 0 })
  expect(readFileSync(logIn(directory), 'utf8')).not.toContain('a private name')
})
