// What the owner of one server can do when a disk has missed writes.
import { addStores, FileTree } from '@backpack/cluster-model'
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import {
  cpSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { Machine, serve, unmount } from '../backup/machine.js'
import { startedCommand } from '../start/started.js'

const backpack = (...words: string[]) => runHosted('backpack', words)
const cost = /since 2[^]*deleted photos will be served. A conditional write can replace/
const saying = (code: number, text: RegExp) => ({ code, stderr: expect.stringMatching(text) as unknown })

/** The second disk has only `cat`. The queue is lost, so only the record knows that. `snapshot` is the first disk at that time. */
async function withOutdatedDisk() {
  const { directory, disks, target } = new Machine()
  const first = await serve({ directory, disks })
  await first.send('PUT', 'cat', 'first cat')
  await first.send('PUT', 'cat', 'cat')
  await untilSettled(directory)
  await first.close()
  const snapshot = `${disks[0]}-snapshot`
  cpSync(disks[0], snapshot, { recursive: true })
  const mount = unmount(disks[1])
  const second = await serve({ directory })
  await second.send('PUT', 'dog', 'dog')
  await second.close()
  mount()
  rmSync(join(directory, 'queue'), { recursive: true })
  return {
    directory,
    disks,
    target,
    snapshot,
    run: (...words: string[]) => backpack(...words, '--file', directory),
  }
}

test('an outdated disk is backed up only as a last resort, and serves once the current one is replaced by force', async () => {
  const { directory, disks, target, run } = await withOutdatedDisk()
  const backUp = async () =>
    JSON.parse((await backpack('backup', directory, target, '--json')).stdout) as object
  const mount = unmount(disks[0])
  expect(await backUp()).toMatchObject({ isUncertain: true, stores: [disks[1]] })
  mount()
  expect(await backUp()).toMatchObject({ objects: 2, stores: [disks[0]] })

  unmount(disks[0])
  expect(await run('undelete', 'photos/cat')).toMatchObject({ code: 1 })
  const { command, anonymous } = await startedCommand([directory])
  await command.printed(/Not ready yet: .* waits for disk .*machine promote/)
  const replace = ['disk', 'replace', disks[0], temporaryDirectory()]
  expect(await run(...replace)).toMatchObject(saying(1, cost))
  expect(await run(...replace, '--force')).toMatchObject(saying(0, cost))
  await untilSettled(directory)
  expect([await anonymous.get('/photos/cat'), await anonymous.get('/photos/dog')]).toEqual(['cat', 404])
  const status = async () => JSON.parse((await run('status', '--json')).stdout) as object
  await expect.poll(status).toMatchObject({ queue: { figures: { total: 0, parked: 0 } } })
  expect(await run('rewind', 'photos', '--to', 'now', '--from-backup', target, '--yes')).toMatchObject({
    code: 0,
  })
  expect(await anonymous.get('/photos/dog')).toBe('dog')
})

test('a promotion frees a shard whose only current disk was restored from a snapshot', async () => {
  const { directory, disks, snapshot, run } = await withOutdatedDisk()
  rmSync(disks[0], { recursive: true })
  renameSync(snapshot, disks[0])
  const { anonymous } = await startedCommand([directory])
  await expect
    .poll(async () => (await run('status', '--check')).stdout)
    .toContain('the last current copy was lost')
  expect(await run('machine', 'promote', '--yes')).toMatchObject(saying(0, cost))
  await untilSettled(directory)
  expect(await anonymous.keys('photos')).toEqual(['cat'])
})

/** A file counts as a copy if it is a second newer than its volume. */
const copyAgeMs = 1_100

function copyOf(path: string): string {
  const copy = temporaryDirectory()
  cpSync(path, copy, { recursive: true, preserveTimestamps: true })
  return copy
}

function putBack(copy: string, path: string): void {
  rmSync(path, { recursive: true })
  cpSync(copy, path, { recursive: true, preserveTimestamps: true })
}

function shorten(disk: string): void {
  const volume = join(disk, 'volumes', '00000001.volume')
  truncateSync(volume, statSync(volume).size - 16)
}

async function expectWaiting(directory: string): Promise<void> {
  await using server = await serve({ directory })
  await expect(server.send('GET', 'cat')).rejects.toThrow('503')
}

test('a copy of the last current disk serves only if it has all that the last stop left', async () => {
  const { directory, disks, snapshot } = await withOutdatedDisk()
  const [disk] = disks
  unmount(disks[1])
  await delay(copyAgeMs)
  const [complete, partial] = [copyOf(disk), copyOf(disk)]
  shorten(partial)
  for (const wrong of [partial, snapshot]) {
    putBack(wrong, disk)
    await expectWaiting(directory)
  }
  putBack(complete, disk)
  await using server = await serve({ directory })
  expect(await server.objects()).toEqual({ cat: 'cat', dog: 'dog' })
  await server.close()

  const moved = copyOf(disk)
  unmount(disk)
  const [oldDisk, oldDirectory] = [copyOf(moved), copyOf(directory)]
  await using next = await serve({ directory, disks: [moved] })
  await next.send('PUT', 'eel', 'eel')
  await next.close()

  // The original stays current if it loses data, so its other photos keep working.
  shorten(moved)
  await using damaged = await serve({ directory })
  expect((await damaged.send('GET', 'dog')).text).toBe('dog')
  expect((await damaged.send('GET', '')).text).toContain('<Key>dog')
  await damaged.send('PUT', 'fox', 'fox')
  await damaged.close()

  putBack(oldDisk, disk)
  putBack(oldDirectory, directory)
  await expectWaiting(directory)
})

test('a snapshot of the running disk waits for the advised promotion, which survives a restart', async () => {
  const { directory, disks, run } = await withOutdatedDisk()
  const mount = unmount(disks[1])
  await using first = await serve({ directory })
  const files = ['lineage.json', 'volumes/00000001.volume', 'volumes/00000001.index']
  const saved = files.map((name) => [join(disks[0], name), readFileSync(join(disks[0], name))] as const)
  await first.send('PUT', 'eel', 'eel')
  await first.close()
  for (const [path, bytes] of saved) writeFileSync(path, bytes)

  await using waiting = await serve({ directory })
  await expect(waiting.objects()).rejects.toThrow('503')
  const status = async () => (await run('status', '--check')).stdout
  await expect.poll(status).toMatch(/was restored[^]*machine promote/)
  expect(await status()).not.toMatch(/No action is needed|other copies serve/)
  expect(await run('disk', 'replace', disks[1], temporaryDirectory())).toMatchObject(
    saying(1, /may have changes/),
  )
  await waiting.close()
  expect(await run('machine', 'promote', '--yes')).toMatchObject(saying(0, /may be a copy or snapshot/))

  await using promoted = await serve({ directory })
  await promoted.send('PUT', 'fox', 'fox')
  expect(await promoted.objects()).toEqual({ cat: 'cat', dog: 'dog', fox: 'fox' })
  expect((await run('disk', 'list')).stdout).toContain(`${disks[1]} is UNMERGED`)
  const planTakeover = async () => (await backpack('takeover', disks[0], '--dry-run')).stderr
  await expect.poll(planTakeover).toContain(`${disks[1]} is unmerged`)
  mount()
  await untilSettled(directory)
  await expect.poll(planTakeover).not.toContain('unmerged')
})

test('the alarm about a restored disk without a sibling ends with its promotion and the advised repair', async () => {
  const { directory, disks, snapshot, run } = await withOutdatedDisk()
  unmount(disks[1])
  expect(await run('disk', 'remove', disks[1], '--force')).toMatchObject({ code: 0 })
  putBack(snapshot, disks[0])
  await expect(serve({ directory })).rejects.toThrow('lacks writes')
  expect(await run('machine', 'promote', '--yes')).toMatchObject({ code: 0 })
  await using server = await serve({ directory })
  const status = async () => (await run('status', '--check')).stdout
  await expect.poll(status).toContain('To accept it, run `backpack repair')
  expect(await run('repair')).toMatchObject({ code: 0 })
  await expect.poll(status).not.toContain('was restored')
  expect(await server.objects()).toEqual({ cat: 'cat' })
})

test('a takeover says since when writes may be missing', async () => {
  const { disks, run } = await withOutdatedDisk()
  unmount(disks[0])
  const { stdout } = await backpack('takeover', disks[1], '--dry-run')
  expect(stdout).toMatch(/has received no write since 2/)
  expect(stdout).toContain(`may be more recent: ${disks[0]}.`)
  // Any run of the server tells the disk that it is outdated.
  await run('trash', 'list', 'photos')
  expect((await backpack('takeover', disks[1])).stdout).toMatch(
    new RegExp(`has missed writes ${cost.source}`),
  )
})

test('server replace does not give up the only current copy while all disks are unmounted', async () => {
  const { directory, disks } = await withOutdatedDisk()
  for (const disk of disks) unmount(disk)
  const replace = (id: string) =>
    runHosted('backpack-cluster', ['server', 'replace', id, temporaryDirectory(), '--file', directory])
  expect(await replace('1')).toMatchObject(saying(1, /has changes that no other copy has/))
  expect(await replace('2')).toMatchObject(saying(0, /only in the trash of store 2/))
})

test('both commands that replace a failed disk refuse the same directories, and change nothing', async () => {
  const { directory, disks, snapshot, run } = await withOutdatedDisk()
  const path = join(directory, 'cluster.json')
  const [nested, leftOver, link] = [join(disks[0], 'new'), temporaryDirectory(), `${disks[1]}-link`]
  mkdirSync(nested)
  symlinkSync(leftOver, link)
  await using tree = await FileTree.open({ path })
  await addStores(tree, [{ id: '3', place: leftOver, isLocal: true, storeUuid: undefined }])
  unmount(disks[1])
  const before = readFileSync(path, 'utf8')
  const replaceServer = (id: string, place: string) =>
    runHosted('backpack-cluster', ['server', 'replace', id, place, '--file', directory])
  for (const [place, text] of [
    [join(leftOver, 'missing'), /is not a directory/],
    [snapshot, /is not empty|has a copy of the store/],
    [nested, /is inside the disk/],
    [leftOver, /was left over/],
    [link, /is the same directory/],
  ] as const) {
    expect(await run('disk', 'replace', disks[1], place, '--force')).toMatchObject(saying(1, text))
    expect(await replaceServer('2', place)).toMatchObject(saying(1, text))
  }
  expect(await replaceServer('1', disks[1])).toMatchObject(saying(1, /is in use/))
  expect(await replaceServer('1', temporaryDirectory())).toMatchObject(saying(1, /other disks are missing/))
  expect(readFileSync(path, 'utf8')).toBe(before)
  expect(await replaceServer('2', disks[1])).toMatchObject({ code: 0 })
  expect(readFileSync(path, 'utf8')).toContain('isReplaced')
})
