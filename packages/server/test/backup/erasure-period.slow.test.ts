// An erasure period ends a generation before any of its photos has been deleted for that long, and no earlier.
import { runHosted } from '@backpack/test-cluster/command-host'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { filesBelow, Machine, photos, serve } from './machine.js'

/** With the uptime, the days have really passed. */
const onDay = (day: number) => ({
  clockAheadMs: day * 86_400_000,
  env: { TEST_UPTIME_AHEAD_MS: String(day * 86_400_000) },
})
const retention = ({ directory }: Machine, ...words: string[]) =>
  runHosted('backpack', ['retention', ...words, '--file', directory])

test('a long period keeps the generations, and a short one asks first', async () => {
  const machine = new Machine()
  await machine.put(photos(3))
  for (const day of [1, 2]) await machine.backUp(onDay(day))
  await retention(machine, '--keep-deleted', '1d', '--yes')
  expect(await retention(machine, '--erase-after', '90d')).toMatchObject({ code: 0 })
  expect((await machine.backUp(onDay(3))).generations).toBe(3)
  const { code, stderr } = await retention(machine, '--erase-after', '10d')
  expect(stderr).toContain(`shortens the history of the backups in ${machine.target}`)
  expect(code).not.toBe(0)
})

test('the trash of a generation counts from its deletion', async () => {
  const machine = new Machine()
  await machine.put({ ...photos(9), cat: 'the deleted photo' })
  {
    await using server = await serve({ directory: machine.directory })
    await server.send('DELETE', 'cat')
  }
  await retention(machine, '--keep-deleted', '7d', '--erase-after', '10d', '--yes')
  const hasPhoto = () => filesBelow(machine.target).some((path) => readFileSync(path).includes('the deleted'))
  const generationsOn = async (day: number) => (await machine.backUp(onDay(day))).generations
  expect([await generationsOn(6), await generationsOn(7), await generationsOn(8)]).toEqual([1, 2, 3])
  expect(hasPhoto()).toBe(true)
  await runHosted('backpack', ['trash', 'empty', 'photos', '--yes', '--file', machine.directory])
  expect(await generationsOn(9.5)).toBe(1)
  expect(hasPhoto()).toBe(false)
  expect(await generationsOn(10.5)).toBe(2)
})
