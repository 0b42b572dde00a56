// Large backups.
import { runHosted } from '@backpack/test-cluster/command-host'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type BackupContents, readManifest, volumesOf } from '../../src/backup/manifest.js'
import { directoryFiles } from '../../src/backup/volumes/directory-files.js'
import {
  damage,
  daysAgo,
  filesBelow,
  hashesBelow,
  Machine,
  serve,
  settle,
  volumesOfSize,
  withFault,
} from './machine.js'

const store = volumesOfSize(50_000)
const photos = Object.fromEntries(Array.from({ length: 60 }, (_, at) => [`p${at}`, `<${at}>`.repeat(500)]))
const latestOf = async ({ target }: Machine): Promise<BackupContents> =>
  (await readManifest(directoryFiles(target)))!.contents!
const pathOf = ({ target }: Machine, { sha256 }: { sha256: string }) =>
  join(target, 'segments', sha256.slice(0, 2), sha256)

async function withPhotos(): Promise<Machine> {
  const machine = new Machine()
  await machine.put(photos, { store })
  settle(machine)
  return machine
}

test('a small target becomes large without a new copy', async () => {
  const machine = await withPhotos()
  await machine.backUp()
  expect(await machine.backUp(daysAgo(-1, '--split'))).toMatchObject({
    writtenBytes: 0,
    objects: 60,
    generations: 2,
  })
  await machine.backUp(daysAgo(-2, '--keep', '1'))
  expect(await machine.restoredObjects()).toEqual(photos)
})

test('nights compare only what has changed, remove exactly what a survey would, and notice a lost volume', async () => {
  const machine = await withPhotos()
  const { directory, target } = machine
  await machine.backUp({ args: ['--split', '--keep', '1'] })
  {
    await using server = await serve({ directory, store })
    await server.send('DELETE', 'p0')
    await server.send('PUT', 'p1', 'new')
  }
  await machine.backUp()
  await machine.compact()
  await machine.backUp()
  expect((await latestOf(machine)).split).toEqual({ runsSinceSurvey: 2, uncounted: 2 })
  expect(filesBelow(target).some((path) => readFileSync(path).includes('<1><1>'))).toBe(false)
  expect(await machine.backUp({ args: ['--verify'] })).toMatchObject({ freedBytes: 0, objects: 59 })

  const volume = filesBelow(directory).find((path) => readFileSync(path).includes('<30><30>'))!
  for (const path of [volume, volume.replace(/volume$/, 'index')]) rmSync(path)
  await expect(machine.put({}, { store })).rejects.toThrow('lacks writes')
  await runHosted('backpack', ['machine', 'promote', '--yes', '--file', directory])
  await machine.put({ later: 'later' }, { store })
  expect((await machine.backUp({ endsWith: 'problems' })).problems).toEqual([
    expect.stringContaining('nobody has deleted'),
  ])
  const rewind = ['rewind', 'photos', '--to', 'now', '--from-backup', target, '--file', directory, '--yes']
  expect(await runHosted('backpack', rewind)).toMatchObject({ code: 0 })
  await machine.backUp()
  const { p0: _deleted, ...rest } = photos
  expect(await machine.restoredObjects()).toEqual({ ...rest, p1: 'new', later: 'later' })
})

test('damaged lists, catalogues and segments are survived and repaired', async () => {
  const machine = await withPhotos()
  await machine.backUp({ args: ['--split'] })
  const before = hashesBelow(join(machine.target, 'segments'))
  const { files, indexes } = volumesOf(await latestOf(machine))[1]!.list!
  for (const file of [files[0], indexes[0]!]) writeFileSync(pathOf(machine, file), 'damage')
  await using server = await serve({ directory: machine.root + '/other' })
  const rewind = ['rewind', 'photos', '--to', 'now', '--from-backup', machine.target, '--yes']
  expect(await runHosted('backpack', [...rewind, '--file', machine.root + '/other'])).toMatchObject({
    code: 0,
  })
  expect(await server.objects()).toEqual(photos)
  rmSync(pathOf(machine, files[1]))
  await machine.restore({ endsWith: 'failure' })
  const partial = ['restore', machine.target, `${machine.root}/partial`, '--skip-damaged']
  expect((await runHosted('backpack', partial)).stderr).toMatch(/none of its .* was restored/)
  damage(machine.target, '<0><0>')
  await machine.backUp({ args: ['--verify-budget', '1mb'], endsWith: 'problems' })
  expect(hashesBelow(join(machine.target, 'segments'))).toEqual(before)
  rmSync(join(machine.target, 'segments'), { recursive: true })
  await machine.backUp({ endsWith: 'problems' })
  expect(await machine.restoredObjects()).toEqual(photos)
})

test('a run that is killed at any step leaves a state that restores, and the next one leaves no waste', async () => {
  const machine = new Machine()
  await machine.put({ cat: 'old', dog: 'dog' })
  await machine.backUp({ args: ['--split', '--keep', '1'] })
  await machine.put({ cat: 'new' })
  await machine.compact()
  for (let step = 1, code: number | null = null; code === null; step += 3) {
    ;({ code } = await machine.run([], withFault({ KILL_AT_STEP: step })))
    await machine.restore()
  }
  expect(await machine.backUp({ args: ['--verify'] })).toMatchObject({ freedBytes: 0 })
  expect(await machine.restoredObjects()).toEqual({ cat: 'new', dog: 'dog' })
})
