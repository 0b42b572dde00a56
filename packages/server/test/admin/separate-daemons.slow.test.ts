// Two stores of separate daemons fail in turn. See docs/design/protocol.md#current-copies.
// @module-tag redis
// @module-tag zookeeper
import { treePaths } from '@backpack/cluster-model'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { failInTurn, refused, start } from './separate-site.js'

const servers = sharedServers({ redis: 1 })

test('an outdated store does not serve until the current one has returned', async () => {
  const { cluster, photos, read, run, settle } = await failInTurn(servers)
  expect(await read()).toEqual(refused)
  await expect(photos.list()).rejects.toMatchObject({ code: 'NODES_AWAY' })
  await expect(photos.put('more', Buffer.from('new'))).rejects.toMatchObject({ code: 'NODES_AWAY' })
  await expect
    .poll(async () => (await run('status')).stdout.replaceAll(/\s+/g, ' '))
    .toContain('run `backpack-cluster server promote`')
  const dropped = await run('shard', 'add', '1', '1', '1gb', '--update')
  expect([dropped.code, dropped.stderr]).toEqual([1, expect.stringContaining('have missed writes')])
  const replace = ['server', 'replace', '2', `http://127.0.0.1:${await freePort()}`]
  const replaced = await run(...replace)
  expect([replaced.code, replaced.stderr]).toEqual([1, expect.stringContaining('have missed writes')])
  expect((await run(...replace, '--force', '--dry-run')).code).toBe(0)

  await cluster.store('2').restart()
  await settle()
  await cluster.store('2').stop()
  expect(await read()).toEqual(['new', 'missing', 'new'])
})

test('a promoted store serves without the missed writes, and gets them when the other returns', async () => {
  const { cluster, photos, read, run, settle } = await failInTurn(servers)
  const planned = await run('server', 'promote', '--dry-run')
  expect([planned.code, planned.stderr]).toEqual([
    0,
    expect.stringContaining('Store 1 has missed writes since'),
  ])
  expect((await run('server', 'promote')).code).not.toBe(0)
  expect(await read()).toEqual(refused)

  expect(await run('server', 'promote', '--yes')).toMatchObject({
    code: 0,
    stdout: 'Store 1 is now the current copy of shard 1.\n',
  })
  expect(await read()).toEqual(['old', 'old', 'missing'])
  await until(() => photos.put('replaced', Buffer.from('newest')).then(Boolean), 'the store takes a write')
  await cluster.store('2').restart()
  await settle()
  expect(await read()).toEqual(['newest', 'missing', 'new'])
  expect((await run('server', 'promote', '--yes')).stderr).toContain('nothing to promote')
})

test('a store that was wiped does not serve alone, although no replicator has noticed it', async () => {
  const { cluster, replicator, read } = await start(servers)
  await replicator.close()
  await cluster.store('2').stop()
  await cluster.store('1').restartEmpty()
  expect(await read()).toEqual(refused)
})

test('after an upgrade, a store with queued copies does not serve beside a sibling that has lost them', async () => {
  const { cluster, replicator, read, run } = await failInTurn(servers)
  await replicator.close()
  // Separate daemons of 1.x leave only their epochs and their queue.
  await cluster.tree.remove(treePaths.currentCopies)
  await cluster.store('2').restartEmpty()
  await expect.poll(read).toEqual(refused)
  expect((await run('server', 'promote', '--yes')).code).toBe(0)
  expect(await read()).toEqual(['old', 'old', 'missing'])
})
