// Which disk takes over when the data directory is lost, and several disks are left.
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { cpSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { hashesBelow, Machine, serve, unmount } from '../backup/machine.js'
import { Replica } from './servers.js'

const backpack = (...words: string[]) => runHosted('backpack', words)
const refusal = (text: string) => ({ code: 1, stderr: expect.stringContaining(text) as unknown })
const latest = { cat: 'cat', added: 'added' }

/** Disk `a` has missed an upload, a deletion and a new bucket, and does not know that. `snapshot` is `b` before those. */
async function withLostDirectory() {
  const machine = new Machine()
  const { directory, disks } = machine
  const [a, b] = disks
  await machine.put({ cat: 'cat', deleted: 'deleted' }, { disks })
  const snapshot = `${b}-snapshot`
  cpSync(b, snapshot, { recursive: true })
  const mount = unmount(a)
  expect(await backpack('bucket', 'add', 'later-bucket', '--file', directory)).toMatchObject({ code: 0 })
  const server = await serve({ directory })
  await server.send('PUT', 'added', 'added')
  await server.send('DELETE', 'deleted')
  await server.close()
  mount()
  rmSync(directory, { recursive: true })
  return { directory, a, b, snapshot }
}

test('an outdated disk is refused beside a current one, and every advice names the current one', async () => {
  const { directory, a, b, snapshot } = await withLostDirectory()
  const advice = `backpack takeover ${b}`
  const before = hashesBelow(a)
  for (const disks of [[a, b], [a], [`${a}-gone`, b]])
    await expect(serve({ directory, disks })).rejects.toThrow(advice)
  await expect(serve({ directory: a })).rejects.toThrow(advice)
  for (const given of [[a], [a, b], [snapshot]])
    expect(await backpack('takeover', ...given)).toMatchObject(refusal(`${advice}\n`))
  const dryRun = await backpack('takeover', a, '--dry-run', '--json')
  expect(dryRun).toMatchObject({ ...refusal(advice), code: 0 })
  expect(JSON.parse(dryRun.stdout)).toMatchObject({ needsForce: true, missedWrites: [{ isCertain: true }] })
  expect(hashesBelow(a)).toEqual(before)

  // A disk with a new path is found only if it is given. A damaged one at the old path counts as missing.
  const moved = `${b}-moved`
  renameSync(b, moved)
  renameSync(snapshot, b)
  writeFileSync(join(b, 'model.json'), '{')
  await expect(serve({ directory, disks: [a, moved] })).rejects.toThrow(`backpack takeover ${moved}`)
  expect(JSON.parse((await backpack('takeover', a, '--dry-run', '--json')).stdout)).toMatchObject({
    needsForce: false,
    unseenStores: [b],
  })
  rmSync(b, { recursive: true })
  renameSync(moved, b)

  expect(await backpack('takeover', b)).toMatchObject({ code: 0 })
  expect(await backpack('takeover', a)).toMatchObject(refusal(`Start it: backpack start ${b}`))
  expect(await (await serve({ directory: b })).objects()).toEqual(latest)
})

test('a forced takeover has the newest buckets, and the current disk can still be merged', async () => {
  const { a, b } = await withLostDirectory()
  expect((await backpack('takeover', a, '--force')).stdout).toContain(`${a} has missed writes since`)
  expect(readFileSync(join(a, 'cluster.json'), 'utf8')).toContain('later-bucket')
  expect(await backpack('disk', 'add', b, '--file', a)).toMatchObject(refusal('Keep its files'))

  const replica = await Replica.start({
    path: b,
    secret: readFileSync(join(a, 'cluster-secret'), 'utf8').trim(),
  })
  const server = await serve({ directory: a, replicas: [replica.url] })
  expect(await backpack('repair', '--watch', '--file', a)).toMatchObject({ code: 0 })
  expect(await backpack('disk', 'remove', replica.url, '--force', '--file', a)).toMatchObject({ code: 0 })
  await replica.stop()
  expect(await server.objects()).toEqual(latest)
})

test('the advice has a disk of each shard, also for a removed disk that knows only one shard', async () => {
  const machine = new Machine()
  const { directory, disks } = machine
  const [a, b] = disks
  const c = temporaryDirectory()
  await machine.put({ cat: 'cat' }, { disks })
  const mount = unmount(a)
  for (const words of [
    ['disk', 'remove', a, '--force'],
    ['grow', c],
  ])
    expect(await backpack(...words, '--file', directory)).toMatchObject({ code: 0 })
  await machine.put({ added: 'added' })
  mount()
  for (const given of [a, b])
    expect(await backpack('takeover', given)).toMatchObject(refusal(`backpack takeover ${b} ${c}\n`))
})
