// A disk that has less than the server recorded, and the intact disks that must not be taken for one.
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { changeDiskRecords, FileTree, readDiskRecords } from '@backpack/cluster-model'
import { cpSync, readdirSync, renameSync, rmSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { removedBytesName } from '../../../store/src/engine/volume/removed-bytes.js'
import { filesBelow, Machine, photos, serve, unmount, volumesOfSize } from '../backup/machine.js'
import { startedCommand } from '../start/started.js'

const store = { ...volumesOfSize(64 * 1024), compactGraceMs: 0 }
const refusal = /lacks writes that it had at 2/

function copyOf(path: string): string {
  const copy = temporaryDirectory()
  cpSync(path, copy, { recursive: true, preserveTimestamps: true })
  return copy
}

/** Keeps the folders, as a snapshot of the file system would. */
function rollBack(path: string, snapshot: string): void {
  for (const file of filesBelow(path)) rmSync(file)
  cpSync(snapshot, path, { recursive: true, preserveTimestamps: true })
}

function removeVolume(disk: string, position: number): void {
  const folder = join(disk, 'volumes')
  const name = readdirSync(folder)
    .filter((each) => each.endsWith('.volume'))
    .at(position)!
  for (const each of [name, name.replace('.volume', '.index')]) rmSync(join(folder, each))
}

const run = (directory: string, ...words: string[]) => runHosted('backpack', [...words, '--file', directory])

async function alarmsOf(directory: string): Promise<string> {
  const { alarms } = JSON.parse((await run(directory, 'status', '--json')).stdout) as {
    alarms: { code: string; message: string; remedy: string }[]
  }
  return alarms.map(({ code, message, remedy }) => `${code} ${message}. ${remedy}`).join('\n')
}

async function recordsOf(directory: string) {
  await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
  return await readDiskRecords(tree)
}

async function expectHealthy(directory: string, objects: object, disks?: string[]): Promise<void> {
  await using server = await serve({ directory, store, ...(disks && { disks }) })
  expect(await server.objects()).toEqual(objects)
  expect(await alarmsOf(directory)).toBe('')
}

test('an older copy of the only disk does not start until the owner accepts it, and the original still starts', async () => {
  const { directory, disks, target } = new Machine()
  const [disk] = disks
  await using first = await serve({ directory, disks: [disk] })
  await first.send('PUT', 'cat', 'cat')
  const older = copyOf(disk)
  await first.send('DELETE', 'cat')
  await first.send('PUT', 'dog', 'dog')
  await first.close()

  const mount = unmount(disk)
  for (const _attempt of [1, 2]) {
    const { code, stderr } = await runHosted('backpack', ['start', directory, '--disk', older, '--port', '0'])
    expect([code, stderr]).toEqual([1, expect.stringMatching(refusal)])
    expect(stderr).toContain(`backpack machine promote --file ${directory}`)
  }
  for (const command of ['status', 'doctor'])
    expect((await run(directory, command)).stdout).toMatch(/lacks\s+writes[^]*machine\s+promote/)
  const backup = await runHosted('backpack', ['backup', directory, target, '--json'])
  expect([backup.code, JSON.parse(backup.stdout)]).toMatchObject([3, { isUncertain: true }])
  expect(await run(directory, 'alarm', 'dismiss', 'NODE_PUT_BACK')).toMatchObject({ code: 1 })
  expect(await run(directory, 'machine', 'promote', '--dry-run')).toMatchObject({ code: 0 })
  await expect(serve({ directory })).rejects.toThrow(refusal)

  const mountOlder = unmount(older)
  mount()
  await expectHealthy(directory, { dog: 'dog' }, [disk])

  unmount(disk)
  mountOlder()
  await expect(serve({ directory, disks: [older] })).rejects.toThrow(refusal)
  expect(await run(directory, 'machine', 'promote', '--yes')).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('deleted photos will be served') as unknown,
  })
  await expectHealthy(directory, { cat: 'cat' })
  expect((await run(directory, 'audit')).stdout).toContain('copy-promoted shard 1')
})

test('a missing volume is noticed without its log, and a compacted one is not missed', async () => {
  const machine = new Machine()
  const { directory } = machine
  const disk = join(directory, 'store-1')
  const { '0.jpg': _deleted, ...kept } = photos(8, 20_000)
  await machine.put(photos(8, 20_000), { store })
  const whole = copyOf(disk)
  for (const position of [0, -1]) {
    removeVolume(disk, position)
    await expect(serve({ directory, store })).rejects.toThrow(refusal)
    rollBack(disk, whole)
  }

  await using server = await serve({ directory, store })
  await server.send('DELETE', '0.jpg')
  await server.close()
  expect(await run(directory, 'retention', '--keep-deleted', '0', '--yes')).toMatchObject({ code: 0 })
  await machine.compact()
  expect(readdirSync(join(disk, 'volumes'))).not.toContain('00000001.volume')
  await expectHealthy(directory, kept)
})

test('after a run of an older release, compaction is no loss, but a rollback to the time before it is', async () => {
  const machine = new Machine()
  const { directory } = machine
  const disk = join(directory, 'store-1')
  await machine.put(photos(4, 20_000), { store })
  rmSync(join(disk, 'volumes', removedBytesName))
  const beforeUpgrade = copyOf(disk)
  await machine.put({ '0.jpg': 'new' }, { store })
  expect(await run(directory, 'retention', '--keep-deleted', '0', '--yes')).toMatchObject({ code: 0 })
  rmSync(join(disk, 'volumes', removedBytesName))
  await machine.compact()
  await expectHealthy(directory, { ...photos(4, 20_000), '0.jpg': 'new' })

  rollBack(disk, beforeUpgrade)
  await expect(serve({ directory, store })).rejects.toThrow(refusal)
})

test('an older copy does not become healthy because its compaction writes more than it lacks', async () => {
  const machine = new Machine()
  const { directory } = machine
  const disk = join(directory, 'store-1')
  await machine.put({ ...photos(3, 20_000), big: 'big'.padEnd(20_000) }, { store })
  await machine.put({ '0.jpg': 'new' }, { store })
  expect(await run(directory, 'retention', '--keep-deleted', '0', '--yes')).toMatchObject({ code: 0 })
  await machine.put({}, { store: { ...store, compactGarbageRatio: undefined } })
  const older = copyOf(disk)
  await machine.put({ dog: 'dog' }, { store: { ...store, compactGarbageRatio: undefined } })
  rollBack(disk, older)
  await machine.compact()
  const alarms = await serve({ directory, store }).then(() => alarmsOf(directory), String)
  expect(alarms).toContain('older or incomplete copy')
})

test('complete copies, a moved data directory and old file times raise no alarm', async () => {
  const machine = new Machine()
  const { directory, disks } = machine
  await machine.put({ cat: 'cat' }, { disks: [disks[0]] })
  const copy = copyOf(disks[0])
  unmount(disks[0])
  for (const file of filesBelow(copy)) utimesSync(file, 1, 1)
  await expectHealthy(directory, { cat: 'cat' }, [copy])

  const inOneDirectory = temporaryDirectory()
  await using running = await serve({ directory: inOneDirectory })
  await running.send('PUT', 'dog', 'dog')
  const moved = copyOf(inOneDirectory)
  await running.close()
  await expectHealthy(moved, { dog: 'dog' })
})

test('after a kill, the disk serves, a rollback is refused, and a copy has an alarm until it is dismissed', async () => {
  const { directory, disks } = new Machine()
  const [disk] = disks
  const { command, url } = await startedCommand([directory, '--disk', disk, '--workers', '1'])
  const older = copyOf(disk)
  await fetch(`${url}/photos/cat`, { method: 'PUT', body: 'cat' })
  await expect.poll(async () => (await recordsOf(directory))['1']?.writtenBytes).toBeGreaterThan(0)
  command.kill('SIGKILL')
  await command.ended()
  const [whole, killedDirectory] = [copyOf(disk), copyOf(directory)]
  rollBack(disk, older)
  await expect(serve({ directory })).rejects.toThrow(refusal)
  rollBack(disk, whole)
  await expectHealthy(directory, { cat: 'cat' })

  rollBack(directory, killedDirectory)
  unmount(disk)
  const alarm = /^NODE_PUT_BACK .* may be an older or incomplete copy .*alarm dismiss NODE_PUT_BACK/
  for (const _start of [1, 2]) {
    await using server = await serve({ directory, disks: [whole] })
    expect(await server.objects()).toEqual({ cat: 'cat' })
    expect(await alarmsOf(directory)).toMatch(alarm)
    expect(await run(directory, 'status', '--check')).toMatchObject({ code: 1 })
  }
  expect(await run(directory, 'alarm', 'dismiss', 'NODE_PUT_BACK')).toMatchObject({ code: 0 })
  await expectHealthy(directory, { cat: 'cat' })
})

test('a current sibling supplies a missing volume, but two older copies do not vouch for each other', async () => {
  const machine = new Machine()
  const { directory, disks } = machine
  await machine.put(photos(4, 20_000), { disks, store })
  const older = disks.map(copyOf)
  await machine.put({ dog: 'dog' }, { store })
  const all = { ...photos(4, 20_000), dog: 'dog' }

  removeVolume(disks[0], 0)
  const mount = unmount(disks[1])
  await using server = await serve({ directory, store })
  await expect(server.send('GET', '0.jpg')).rejects.toThrow('503')
  mount()
  await expect.poll(() => alarmsOf(directory)).toBe('')
  await untilSettled(directory)
  await server.close()
  expect(Object.values(await recordsOf(directory)).map(({ doubt }) => doubt)).toEqual([undefined, undefined])
  await expectHealthy(directory, all)

  for (const [at, disk] of disks.entries()) rollBack(disk, older[at]!)
  const mountOlder = unmount(disks[1])
  await (await serve({ directory, store })).close()
  mountOlder()
  await expect(serve({ directory, store })).rejects.toThrow(refusal)
  expect(await run(directory, 'machine', 'promote', '--yes')).toMatchObject({ code: 0 })
  await using accepted = await serve({ directory, store })
  await expect.poll(() => alarmsOf(directory)).toBe('')
  expect(await accepted.objects()).toEqual(photos(4, 20_000))
})

test('an older copy still starts after the owner has given up its missing sibling', async () => {
  const machine = new Machine()
  const { directory, disks } = machine
  await machine.put({ cat: 'cat' }, { disks })
  const older = copyOf(disks[0])
  await machine.put({ dog: 'dog'.padEnd(20_000) })
  rollBack(disks[0], older)
  unmount(disks[1])
  await using server = await serve({ directory })
  expect(await run(directory, 'disk', 'remove', disks[1])).toMatchObject({ code: 1 })
  expect(await run(directory, 'disk', 'remove', disks[1], '--force')).toMatchObject({ code: 0 })
  await expect.poll(() => server.send('PUT', 'new', 'new')).toBeDefined()
  await server.close()
  await using restarted = await serve({ directory })
  await expect.poll(() => restarted.objects()).toEqual({ cat: 'cat', new: 'new' })
})

test('a disk that was refilled stays current if a kill has left its doubt behind', async () => {
  const machine = new Machine()
  const { directory, disks } = machine
  await machine.put({ cat: 'cat' }, { disks })
  {
    await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
    await changeDiskRecords(tree, (records) => {
      const doubt = { kind: 'lacking', recordedAtMs: Date.now(), revision: 0 } as const
      records['1'] = { ...records['1']!, writtenBytes: 1_000_000, doubt }
    })
  }
  unmount(disks[1])
  await using server = await serve({ directory })
  expect(await server.objects()).toEqual({ cat: 'cat' })
})

test('the other shards serve beside a refused one, which is promoted without a restart', async () => {
  const { directory, disks } = new Machine()
  await using first = await serve({ directory })
  await first.send('PUT', 'cat', 'cat')
  expect(await run(directory, 'grow', disks[0])).toMatchObject({ code: 0 })
  await untilSettled(directory)
  const older = copyOf(disks[0])
  const volumes = join(disks[0], 'volumes')
  for (let at = 0; !readdirSync(volumes).some((name) => name.endsWith('.volume')); at++)
    await first.send('PUT', `new-${at}`, 'new')
  await first.close()
  rmSync(disks[0], { recursive: true })
  renameSync(older, disks[0])

  await using server = await serve({ directory })
  expect((await server.send('GET', 'cat')).text).toBe('cat')
  await expect(server.objects()).rejects.toThrow('503')
  await expect.poll(() => alarmsOf(directory)).toMatch(/SHARD_AWAY .*machine promote/)
  expect(await alarmsOf(directory)).not.toContain('disk replace')
  expect(await run(directory, 'machine', 'promote', '--yes')).toMatchObject({ code: 0 })
  await expect.poll(() => server.objects()).toMatchObject({ cat: 'cat' })
  await expect.poll(() => alarmsOf(directory)).toBe('')
})
