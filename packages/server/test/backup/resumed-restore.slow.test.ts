// A restore that continues an interrupted one. Here a missing segment interrupts it; safety.slow.test.ts kills it.
import { runHosted } from '@backpack/test-cluster/command-host'
import { cpSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { damage, daysAgo, filesBelow, Machine, serve, volumesOfSize } from './machine.js'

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

test('after a further backup has replaced the latest state, it restores exactly the new state, and keeps the unchanged volumes', async () => {
  const machine = new Machine()
  const { directory, restore } = await interrupted(machine)
  await expect(serve({ directory })).rejects.toThrow('with the same options')
  await machine.put({ one: 'new' }, { store })
  await machine.compact()
  await machine.backUp({ args: ['--keep', '1'] })
  damage(machine.target, '<two>')
  expect(await restore()).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('is not in the backup') as unknown,
  })
  expect(fileWith(directory, '<one>')).toBeUndefined()
  expect(await (await serve({ directory })).objects()).toEqual({ ...photos, one: 'new', end: '<end>' })
})

test('it finishes the generation that it began, until it gets another --at', async () => {
  const machine = new Machine()
  const { root, target } = machine
  const restore = (name: string, ...args: string[]) =>
    runHosted('backpack', ['restore', target, join(root, name), '--json', ...args])
  const interrupt = async (name: string, ...args: string[]) => {
    renameSync(join(target, 'segments'), join(root, 'away'))
    expect((await restore(name, ...args)).stderr).toContain('is damaged or missing')
    renameSync(join(root, 'away'), join(target, 'segments'))
  }
  const finish = async (name: string, ...args: string[]) => {
    const { code, stdout, stderr } = await restore(name, ...args)
    expect(code, stderr).toBe(0)
    return [(JSON.parse(stdout) as { createdAt: string }).createdAt, stderr]
  }
  await machine.put({ cat: 'first' })
  const { createdAt: first } = await machine.backUp(daysAgo(2))
  await interrupt('latest')
  await interrupt('same', '--at', 'now')
  for (const name of ['omitted', 'changed', 'unrecorded', 'pruned'])
    cpSync(join(root, 'same'), join(root, name), { recursive: true })
  await machine.put({ cat: 'second' })
  const { createdAt: second } = await machine.backUp()

  const continued = [first, expect.stringContaining('is not the latest') as unknown]
  expect(await finish('same', '--at', 'now')).toEqual(continued)
  expect(await (await serve({ directory: join(root, 'same') })).objects()).toEqual({ cat: 'first' })
  expect(await finish('latest')).toEqual(continued)
  expect(await finish('omitted')).toEqual(continued)
  await interrupt('changed', '--at', second)
  expect(await finish('changed')).toEqual([second, ''])
  writeFileSync(join(root, 'unrecorded', 'backup.json'), '{"format":1,"state":"restoring"}')
  expect(await finish('unrecorded')).toEqual([second, expect.stringContaining('did not record')])

  rmSync(join(target, 'generations'), { recursive: true })
  const { code, stderr } = await restore('pruned', '--at', 'now')
  expect([code, stderr]).toEqual([1, expect.stringContaining('is not in the backup')])
  expect(await finish('pruned', '--at', second)).toEqual([second, expect.stringContaining('restore began')])
})
