// Nothing damages the previous backup, and a restore never makes a partial server.
import { ProcessLock } from '@backpack/system'
import { Store } from '@backpack/store'
import { runCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { hashesOf, readManifest } from '../../../src/server/backup/manifest.js'
import { damage, filesBelow, hashesBelow, Machine, serve, unmount, withFault } from './machine.js'

async function compact({ directory }: Machine): Promise<void> {
  await using store = await Store.open({
    path: join(directory, 'store-1'),
    compactGraceMs: 0,
    reserveBytes: 0,
  })
  await store.compact({ garbageRatioMin: 0 })
}

test('a backup that is killed at any step leaves a complete one, and the next run finishes', async () => {
  const machine = new Machine()
  const { target } = machine
  await machine.put({ cat: 'old', dog: 'dog' })
  // By then the segment is written, and the manifest is not.
  expect((await machine.run([], withFault('KILL_AT_STEP', 5))).code).toBe(null)
  await expect(serve({ directory: target })).rejects.toThrow('is a backup')
  expect((await runCommand('backpack', ['restore', target, temporaryDirectory()])).stderr).toMatch(
    'has not finished',
  )
  expect((await machine.backUp()).writtenBytes).toBe(0)

  const previous = temporaryDirectory()
  cpSync(target, previous, { recursive: true })
  await machine.put({ cat: 'new' })
  await compact(machine)
  const seen = new Set<string>()
  for (let step = 1, code: number | null = null; code === null; step++) {
    rmSync(target, { recursive: true })
    cpSync(previous, target, { recursive: true })
    ;({ code } = await machine.run([], withFault('KILL_AT_STEP', step)))
    const wanted = [...hashesOf((await readManifest(target))?.contents)]
    expect(Object.values(hashesBelow(target))).toEqual(expect.arrayContaining(wanted))
    if (!seen.has(String(wanted)))
      expect(await machine.restoredObjects()).toEqual({ cat: seen.size === 0 ? 'old' : 'new', dog: 'dog' })
    seen.add(String(wanted))
  }
  expect(seen.size).toBe(2)
})

test('a restore that is killed at any step is not served, and can be repeated', async () => {
  const machine = new Machine()
  await machine.put({ cat: 'cat' })
  await machine.backUp()
  const directory = join(machine.root, 'restored')
  const restore = (step: number) =>
    runCommand('backpack', ['restore', machine.target, directory], withFault('KILL_AT_STEP', step))
  let step = 2
  for (; (await restore(step)).code === null; step++)
    await expect(serve({ directory })).rejects.toThrow(/backup|restore/)
  expect(step).toBeGreaterThan(6)
  expect(await (await serve({ directory })).objects()).toEqual({ cat: 'cat' })
})

test('wrong sources and targets are refused', async () => {
  const machine = new Machine()
  const { root, directory, target } = machine
  await machine.put({ cat: 'cat' })
  await machine.backUp()
  const other = new Machine()
  await other.put({})
  await machine.expectRejection(/backup of another server/, other.directory)
  await machine.expectRejection(/it has no cluster.json/, temporaryDirectory())
  await machine.expectRejection(/is a single store/, join(directory, 'store-1'))
  await machine.expectRejection(/is a backup, not a data directory/, target)
  const mount = unmount(join(directory, 'store-1'))
  await machine.expectRejection(/store-1 has no store/)
  cpSync(join(other.directory, 'store-1'), join(directory, 'store-1'), { recursive: true })
  await machine.expectRejection(/store-1 has another store/)
  rmSync(join(directory, 'store-1'), { recursive: true })
  mkdirSync(join(directory, 'store-1'))
  mount()
  const lock = ProcessLock.take({
    directory: target,
    prefix: 'backup-lock',
    lockedError: () => new Error('locked'),
  })
  await machine.expectRejection(new RegExp(`Process ${process.pid} is writing`))
  lock.release()

  symlinkSync(directory, join(root, 'link'))
  const before = readdirSync(root, { recursive: true })
  for (const [args, message] of [
    [['backup', directory, other.directory], 'is not a backup, and not empty'],
    [['backup', directory, join(root, 'link', 'backup')], 'overlap'],
    [['backup', directory, join(root, 'unmounted', 'backup')], 'does not exist'],
    [['restore', target, directory], 'is not empty'],
    [['restore', target, join(target, 'data')], 'overlap'],
    [['restore', directory, join(root, 'new')], 'is not a backup'],
  ] as const)
    expect(await runCommand('backpack', args)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(message) as unknown,
    })
  expect(readdirSync(root, { recursive: true })).toEqual(before)

  // `rm -r data/*` leaves the ballast.
  mkdirSync(join(root, 'wiped'))
  writeFileSync(join(root, 'wiped', '.server-ballast'), 'x')
  expect(await runCommand('backpack', ['restore', target, join(root, 'wiped')])).toMatchObject({ code: 0 })

  const notes = [join(target, 'notes'), join(target, 'segments', 'notes')]
  for (const path of notes) writeFileSync(path, 'mine')
  await machine.backUp()
  expect(notes.filter(existsSync)).toEqual(notes)
  writeFileSync(join(target, 'backup.json'), '{"format":2}')
  await machine.expectRejection(/has format 2/)
})

test('damage in the source is reported, and never replaces an intact copy', async () => {
  const machine = new Machine()
  const volumes = join(machine.directory, 'store-1', 'volumes')
  await machine.put({ cat: 'a cat', dog: 'old' })
  await machine.backUp()
  await machine.put({ dog: 'new' })
  damage(volumes, 'a cat')
  expect((await machine.backUp(3)).problems).toEqual([expect.stringContaining('keeps its intact copy')])
  await compact(machine)
  await machine.expectRejection(/damaged bytes[^]*only intact copy/)
  expect(await machine.restoredObjects()).toEqual({ cat: 'a cat', dog: 'new' })
  expect((await machine.backUp(3, '--force')).problems).toEqual([expect.stringContaining('no intact copy')])
  expect(await machine.run()).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('damaged in the source') as unknown,
  })
  expect(await machine.restoredObjects(3)).toEqual({ dog: 'new' })
})

test('damage in the backup stops a restore, and --verify repairs it', async () => {
  const machine = new Machine()
  const { directory, target } = machine
  await machine.put({ cat: 'a cat', dog: 'dog' })
  for (const path of filesBelow(directory)) utimesSync(path, 1, 1)
  await machine.backUp()
  damage(target, 'a cat')
  await expect(serve({ directory: await machine.restore(1) })).rejects.toThrow(/backup|restore/)
  expect(await machine.restoredObjects(3, '--skip-damaged')).toEqual({ dog: 'dog' })
  expect((await machine.backUp()).writtenBytes).toBe(0)
  expect((await machine.backUp(3, '--verify')).problems).toEqual([expect.stringContaining('copied again: 1')])

  const manifest = join(target, 'backup.json')
  writeFileSync(manifest, readFileSync(manifest, 'utf8').replace('"id":1', '"id":7'))
  expect(await machine.restoredObjects(3)).toEqual({ cat: 'a cat', dog: 'dog' })
  rmSync(join(target, 'segments'), { recursive: true })
  expect((await machine.backUp(3)).problems).toHaveLength(2)
  await machine.restore()
})

test('a full target keeps its backup, and gets its space back', async () => {
  const machine = new Machine()
  await machine.put({ cat: 'cat' })
  await machine.backUp()
  const before = hashesBelow(machine.target)
  await machine.put({ first: 'a'.repeat(9e6), second: 'b'.repeat(9e6) })
  const result = await machine.run([], withFault('FREE_BYTES', 12e6))
  expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining('is full') as unknown })
  expect(hashesBelow(machine.target)).toEqual(before)
})
