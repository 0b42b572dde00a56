// The removal of generations from a target that is full.
import { expect, test } from 'vitest'
import { daysAgo, deleteAll, Machine, photos, withFault } from './machine.js'

test('a full target drops its oldest generations, but not the one before a loss', async () => {
  const machine = new Machine()
  const replaceFilm = async (day: number) => {
    await machine.put({ film: String(day).repeat(1e6) })
    await machine.compact()
  }
  await machine.put(photos(10, 100_000))
  const { createdAt: protectedAt } = await machine.backUp(daysAgo(5))
  await deleteAll(machine)
  await machine.put(photos(10))
  for (const day of [4, 3, 2]) await replaceFilm(day).then(() => machine.backUp(daysAgo(day)))
  const before = (await machine.list()).map(({ createdAt }) => createdAt)
  const withDisk = (bytes: number) => withFault({ DISK_PATH: machine.target, DISK_BYTES: bytes })
  await replaceFilm(1)
  const { notes, createdAt } = await machine.backUp(withDisk(4.6e6))
  expect(notes).toContainEqual(expect.stringContaining('The target is full, so the generation'))
  expect((await machine.list()).map((each) => each.createdAt)).toEqual([
    createdAt,
    before[0],
    before[1],
    protectedAt,
  ])

  await replaceFilm(0)
  const refused = await machine.run([], withDisk(2.6e6))
  expect([refused.code, refused.stderr]).toEqual([
    1,
    expect.stringMatching(/is full[^]*unless you pass --force/),
  ])
  expect(await machine.restoredObjects({ args: ['--at', protectedAt] })).toEqual(photos(10, 100_000))
  await machine.backUp({ ...withDisk(2.6e6), args: ['--force'] })
  expect((await machine.restoredObjects())['film']?.[0]).toBe('0')
})
