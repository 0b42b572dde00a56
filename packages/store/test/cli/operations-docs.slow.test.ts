// Every command for a single store in the manual does what its page says.
// @module-tag curl
// @module-tag rsync
import { findCommand } from '@backpack/test-cluster/page-commands'
import { mkdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { flipBit, needlesOf, volumePath } from '../helpers/volume-on-disk.js'
import { Machine, sections } from './run-page.js'

const photos = ['cat.jpg', 'old.jpg', 'pets/dog.jpg']

async function put(machine: Machine, name: string, body = `the photo ${name}`): Promise<number> {
  return (await fetch(machine.url + name, { method: 'PUT', body })).status
}

/** The photos that the store returns for these names, or the status instead. */
async function contents(machine: Machine, names: readonly string[] = photos): Promise<(string | number)[]> {
  return Promise.all(
    names.map(async (name) => {
      const response = await fetch(machine.url + name)
      return response.ok ? response.text() : response.status
    }),
  )
}

/** With a running store that has the photos. */
async function startMachine(): Promise<Machine> {
  const machine = new Machine()
  await machine.start()
  for (const name of photos) expect(await put(machine, name)).toBe(201)
  return machine
}

const allPhotos = photos.map((name) => `the photo ${name}`)

test('the doctor checks the machine', async () => {
  const machine = await startMachine()
  // Whether something failed depends on this machine.
  const printed = await machine
    .runCommand(findCommand('server/monitoring.md', 'backpack doctor /var/lib/backpack'))
    .catch((error: { stdout: string }) => error.stdout)
  expect(printed).toMatch(/^ok +permissions/m)
})

test('a backup of a running store can be restored', async () => {
  const machine = await startMachine()
  expect(await machine.run('Backing up a single store')).toContain('Backed up')
  await put(machine, 'cat.jpg', 'a dog')
  await put(machine, 'later.jpg')
  await machine.run('Restoring a single store')
  await machine.stop()
  renameSync(machine.path('/var/lib/backpack'), machine.path('/var/lib/old'))
  renameSync(machine.path('/var/lib/restored'), machine.path('/var/lib/backpack'))
  await machine.start()
  expect(await contents(machine, [...photos, 'later.jpg'])).toEqual([...allPhotos, 404])
})

test('a store with a full disk still serves and deletes', async () => {
  const machine = await startMachine()
  await machine.stop()
  const full = new Machine({ reserveBytes: 2 ** 50 })
  renameSync(machine.path('/var/lib/backpack'), full.path('/var/lib/backpack'))
  await full.start()
  expect(await put(full, 'more.jpg')).toBe(507)
  await full.run('Freeing space in a single store')
  expect(await contents(full)).toEqual(['the photo cat.jpg', 410, 'the photo pets/dog.jpg'])
})

test('a damaged photo is reported, and restored from a backup', async () => {
  const machine = await startMachine()
  const directory = machine.path('/var/lib/backpack')
  const commands = sections.get('Repairing damaged photos') ?? []
  const [check = '', ...others] = commands
  await machine.runCommand(`npx backpack export /var/lib/backpack /backup/files`)
  await machine.stop()
  const [cat] = await needlesOf(directory, 1)
  flipBit(volumePath(directory, 1), (cat?.offsetBytes ?? 0) + (cat?.lengthBytes ?? 0) - 8, 3)
  await machine.start()
  expect(await contents(machine)).toEqual([500, ...allPhotos.slice(1)])
  await expect(machine.runCommand(check)).rejects.toMatchObject({
    code: 1,
    stdout: expect.stringContaining('cat.jpg') as string,
  })
  for (const command of others) await machine.runCommand(command)
  expect(await contents(machine)).toEqual(allPhotos)
})

test('a store moves to a larger disk', async () => {
  const machine = await startMachine()
  const commands = sections.get('Moving a single store to a larger disk') ?? []
  const stop = commands.indexOf('systemctl stop backpack-store')
  const mounted = commands.indexOf('mountpoint /var/lib/backpack')
  for (const command of commands.slice(0, stop)) await machine.runCommand(command)
  await put(machine, 'later.jpg')
  for (const command of commands.slice(stop, mounted)) await machine.runCommand(command)
  // What mounting does.
  rmSync(machine.path('/var/lib/backpack'), { recursive: true })
  symlinkSync(machine.path('/mnt/larger'), machine.path('/var/lib/backpack'))
  for (const command of commands.slice(mounted)) await machine.runCommand(command)
  expect(await contents(machine, [...photos, 'later.jpg'])).toEqual([...allPhotos, 'the photo later.jpg'])
})

test('photos are imported into a running and a stopped store, and exported', async () => {
  const machine = await startMachine()
  mkdirSync(machine.path('home/photos'), { recursive: true })
  writeFileSync(machine.path('home/photos/eel.jpg'), 'an eel')
  for (const command of sections.get('Importing into a single store') ?? [])
    await machine.runCommand(command.replace('~', machine.path('home')))
  expect(await contents(machine, ['eel.jpg'])).toEqual(['an eel'])
  expect(readFileSync(machine.path('photos/eel.jpg'), 'utf8')).toBe('an eel')
})
