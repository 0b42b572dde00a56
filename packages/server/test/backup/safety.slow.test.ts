// Nothing damages the previous backup, and a restore never makes a partial server.
import { ProcessLock } from '@backpack/system'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { runHosted } from '@backpack/test-cluster/command-host'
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
import { describe, expect, onTestFinished, test } from 'vitest'
import { ownFilesOf, segmentsOf } from '../../src/backup/manifest.js'
import { sharedFixture } from '../../../coordinator/test/helpers/shared-fixture.js'
import { damage, filesBelow, hashesBelow, lost, Machine, serve, unmount, withFault } from './machine.js'
import { readUnsplit } from './unsplit.js'

test('a backup that is killed at any step leaves a complete one, and the next run finishes', async () => {
  const machine = new Machine()
  const { target } = machine
  await machine.put({ cat: 'old', dog: 'dog' })
  // By then the segment is written, and the manifest is not.
  expect((await machine.run([], withFault({ KILL_AT_STEP: 7 }))).code).toBe(null)
  await expect(serve({ directory: target })).rejects.toThrow('is a backup')
  expect((await runHosted('backpack', ['restore', target, temporaryDirectory()])).stderr).toMatch(
    'has not finished',
  )
  expect((await machine.backUp({ args: ['--keep', '1'] })).writtenBytes).toBe(0)

  const previous = temporaryDirectory()
  cpSync(target, previous, { recursive: true })
  await machine.put({ cat: 'new' })
  await machine.compact()
  const seen = new Set<string>()
  for (let step = 1, code: number | null = null; code === null; step++) {
    rmSync(target, { recursive: true })
    cpSync(previous, target, { recursive: true })
    ;({ code } = await machine.run([], withFault({ KILL_AT_STEP: step })))
    const contents = await readUnsplit(target)
    const wanted = [...segmentsOf(contents), ...ownFilesOf(contents)].map(({ sha256 }) => sha256)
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
    runHosted('backpack', ['restore', machine.target, directory], withFault({ KILL_AT_STEP: step }))
  // The first two steps write the file that marks the directory.
  let step = 3
  for (; (await restore(step)).code === null; step++)
    await expect(serve({ directory })).rejects.toThrow(/backup|restore/)
  expect(step).toBeGreaterThan(6)
  expect(await (await serve({ directory })).objects()).toEqual({ cat: 'cat' })
})

async function backedUpMachine(): Promise<Machine> {
  const machine = new Machine()
  await machine.put({ cat: 'cat' })
  await machine.backUp()
  return machine
}

describe('beside an existing backup', () => {
  // Each test leaves the data directory and the backup usable.
  const shared = sharedFixture(async () => {
    const [machine, other] = [await backedUpMachine(), new Machine()]
    await other.put({})
    symlinkSync(machine.directory, join(machine.root, 'link'))
    const { root, directory, target } = machine
    return { machine, other, root, directory, target, store: join(directory, 'store-1') }
  })
  type Fixture = Awaited<ReturnType<typeof shared>>

  test.each<[string, (fixture: Fixture) => string, RegExp]>([
    ['another server', ({ other }) => other.directory, /backup of another server/],
    ['an empty directory', () => temporaryDirectory(), /it has no cluster.json or store.json/],
    ['one of its stores', ({ store }) => store, /is only one of its stores/],
    ['the backup itself', ({ target }) => target, /is a backup, not a data directory/],
  ])('a backup of %s is refused', async (_source, sourceOf, message) => {
    const fixture = await shared()
    await fixture.machine.expectRejection(message, sourceOf(fixture))
  })

  test('a backup is refused while the disk of a store is not mounted', async () => {
    const { machine, store } = await shared()
    onTestFinished(unmount(store))
    await machine.expectRejection(/store-1 has no store/)
  })

  test('a backup is refused while the disk of another server is mounted in place of a store', async () => {
    const { machine, other, store } = await shared()
    const mount = unmount(store)
    onTestFinished(() => {
      rmSync(store, { recursive: true })
      mkdirSync(store)
      mount()
    })
    cpSync(join(other.directory, 'store-1'), store, { recursive: true })
    await machine.expectRejection(/store-1 has another store/)
  })

  test('a backup is refused while another process writes to its target', async () => {
    const { machine, target } = await shared()
    const lock = await ProcessLock.take({
      directory: target,
      prefix: 'backup-lock',
      lockedError: () => new Error('locked'),
    })
    onTestFinished(() => lock.release())
    await machine.expectRejection(new RegExp(`Process ${process.pid} is writing`))
  })

  test.each<[string, (fixture: Fixture) => string[], string]>([
    [
      'a backup into a directory with other files',
      ({ directory, other }) => ['backup', directory, other.directory],
      'is not a backup, and not empty',
    ],
    [
      'a backup into its source through a link',
      ({ directory, root }) => ['backup', directory, join(root, 'link', 'backup')],
      'overlap',
    ],
    [
      'a backup below a missing directory',
      ({ directory, root }) => ['backup', directory, join(root, 'unmounted', 'backup')],
      'does not exist',
    ],
    [
      'a restore over a data directory',
      ({ target, directory }) => ['restore', target, directory],
      'is not empty',
    ],
    ['a restore into the backup', ({ target }) => ['restore', target, join(target, 'data')], 'overlap'],
    [
      'a restore from a data directory',
      ({ directory, root }) => ['restore', directory, join(root, 'new')],
      'is not a backup',
    ],
  ])('%s is refused, and creates nothing', async (_command, argumentsOf, message) => {
    const fixture = await shared()
    const before = readdirSync(fixture.root, { recursive: true })
    expect(await runHosted('backpack', argumentsOf(fixture))).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(message) as unknown,
    })
    expect(readdirSync(fixture.root, { recursive: true })).toEqual(before)
  })

  test('a restore accepts a directory that has only the ballast, as after `rm -r data/*`', async () => {
    const { target } = await shared()
    const wiped = temporaryDirectory()
    writeFileSync(join(wiped, '.server-ballast'), 'x')
    expect(await runHosted('backpack', ['restore', target, wiped])).toMatchObject({ code: 0 })
  })

  test('a backup keeps the files that a user has put into its target', async () => {
    const { machine, target } = await shared()
    const notes = [join(target, 'notes'), join(target, 'segments', 'notes')]
    for (const path of notes) writeFileSync(path, 'mine')
    await machine.backUp()
    expect(notes.filter(existsSync)).toEqual(notes)
  })
})

test('a backup of a newer format is not overwritten', async () => {
  const machine = await backedUpMachine()
  writeFileSync(join(machine.target, 'backup.json'), '{"format":4}')
  await machine.expectRejection(/has format 4/)
})

test('damage in the source is reported, and never replaces an intact copy', async () => {
  const machine = new Machine()
  const volumes = join(machine.directory, 'store-1', 'volumes')
  await machine.put({ cat: 'a cat', dog: 'old' })
  await machine.backUp()
  await machine.put({ dog: 'new' })
  damage(volumes, 'a cat')
  expect((await machine.backUp({ endsWith: 'problems' })).problems).toEqual([
    expect.stringContaining('keeps its intact copy'),
  ])
  await machine.compact()
  await machine.expectRejection(/damaged bytes[^]*only intact copy/)
  expect(await machine.restoredObjects()).toEqual({ cat: 'a cat', dog: 'new' })
  expect((await machine.backUp({ args: ['--force'], endsWith: 'problems' })).problems).toEqual([
    expect.stringContaining('no intact copy'),
    expect.stringContaining('lacks 1 object'),
  ])
  expect(await machine.run(['--release'])).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('damaged in the source') as unknown,
  })
  expect(await machine.restoredObjects({ endsWith: 'problems' })).toEqual({ cat: lost, dog: 'new' })
})

test('damage in the backup stops a restore, and --verify repairs it', async () => {
  const machine = new Machine()
  const { directory, target } = machine
  await machine.put({ cat: 'a cat', dog: 'dog' })
  for (const path of filesBelow(directory)) utimesSync(path, 1, 1)
  await machine.backUp()
  damage(target, 'a cat')
  await expect(serve({ directory: await machine.restore({ endsWith: 'failure' }) })).rejects.toThrow(
    /backup|restore/,
  )
  expect(await machine.restoredObjects({ args: ['--skip-damaged'], endsWith: 'problems' })).toEqual({
    cat: lost,
    dog: 'dog',
  })
  expect((await machine.backUp()).writtenBytes).toBe(0)
  expect((await machine.backUp({ args: ['--verify'], endsWith: 'problems' })).problems).toEqual([
    expect.stringContaining('copied again: 1'),
  ])

  const manifest = join(target, 'backup.json')
  writeFileSync(manifest, readFileSync(manifest, 'utf8').replace('"id":1', '"id":7'))
  expect(await machine.restoredObjects({ endsWith: 'problems' })).toEqual({ cat: 'a cat', dog: 'dog' })
  rmSync(join(target, 'segments'), { recursive: true })
  expect((await machine.backUp({ endsWith: 'problems' })).problems).toHaveLength(2)
  await machine.restore()
})

test('a full target keeps its backup, and gets its space back', async () => {
  const machine = new Machine()
  await machine.put({ cat: 'cat' })
  await machine.backUp()
  const before = hashesBelow(machine.target)
  await machine.put({ first: 'a'.repeat(9e6), second: 'b'.repeat(9e6) })
  const result = await machine.run([], withFault({ DISK_PATH: machine.target, DISK_BYTES: 12e6 }))
  expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining('is full') as unknown })
  expect(hashesBelow(machine.target)).toEqual(before)
})
