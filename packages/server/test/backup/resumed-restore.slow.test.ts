// A restore that continues an interrupted one. Here a missing segment interrupts it; safety.slow.test.ts kills it.
import { runHosted } from '@backpack/test-cluster/command-host'
import { readdirSync, readFileSync, renameSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { damage, filesBelow, Machine, serve, volumesOfSize } from './machine.js'

const store = volumesOfSize(50_000)
const photos = Object.fromEntries(
  ['one', 'two', 'six', 'ten'].map((name) => [name, `<${name}>`.repeat(8_000)]),
)
const fileWith = (directory: string, text: string) =>
  filesBelow(directory).find((path) => readFileSync(path).includes(text))!

/** Each photo has a volume of its own. The restore has stopped at the second segment of the last volume. */
async function interrupted(machine: Machine, ...firstArgs: string[]) {
  await machine.put(photos, { store })
  await machine.backUp()
  await machine.put({ end: '<end>' }, { store })
  await machine.backUp()
  const directory = join(machine.root, 'restored')
  const restore = (...args: string[]) =>
    runHosted('backpack', ['restore', machine.target, directory, '--json', ...args])
  const last = fileWith(machine.target, '<end>')
  renameSync(last, `${last}-away`)
  expect((await restore(...firstArgs)).code).toBe(1)
  renameSync(`${last}-away`, last)
  return { directory, restore }
}

test('it stays on its disk, skips finished volumes, and fetches only what is missing or has changed there', async () => {
  const machine = new Machine()
  const [other, disk] = machine.disks
  const { directory, restore } = await interrupted(machine, '--disk', disk)
  const modifiedAtMs = () => statSync(fileWith(disk, '<one>')).mtimeMs
  const before = modifiedAtMs()
  for (const text of ['<one>', '<six>', '<ten>']) damage(machine.target, text)
  damage(disk, '<two>')
  const { code, stdout, stderr } = await restore('--disk', other, '--disk', disk)
  expect([code, modifiedAtMs(), readdirSync(other)], stderr).toEqual([0, before, []])
  expect((JSON.parse(stdout) as { resumedBytes: number }).resumedBytes).toBeGreaterThan(120_000)
  expect(await (await serve({ directory })).objects()).toEqual({ ...photos, end: '<end>' })
})

test('after a further backup, it restores exactly the new state, and keeps the unchanged volumes', async () => {
  const machine = new Machine()
  const { directory, restore } = await interrupted(machine)
  await expect(serve({ directory })).rejects.toThrow('with the same options')
  await machine.put({ one: 'new' }, { store })
  await machine.compact()
  await machine.backUp()
  damage(machine.target, '<two>')
  expect(await restore()).toMatchObject({ code: 0 })
  expect(fileWith(directory, '<one>')).toBeUndefined()
  expect(await (await serve({ directory })).objects()).toEqual({ ...photos, one: 'new', end: '<end>' })
})
