// A disk is mounted at another path here by renaming its directory.
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type BackpackOptions, startBackpack } from '../../src/index.js'
import { keysOnDisk, started, startedCommand } from '../start/started.js'

/** A stopped server with one photo on these disks. */
async function stoppedServer(...names: string[]) {
  const root = temporaryDirectory()
  const at = (name: string) => join(root, name)
  const directory = at('data')
  const disks = names.map(at)
  for (const disk of disks) mkdirSync(disk, { recursive: true })
  const first = await started({ directory, disks })
  expect(await first.status('PUT', '/photos/1', 'one')).toBe(200)
  await expect.poll(() => disks.every((disk) => existsSync(join(disk, 'model.json')))).toBe(true)
  await first.close()
  const move = (from: string, to: string) => renameSync(at(from), at(to))
  const copy = (from: string, to: string) => cpSync(at(from), at(to), { recursive: true })
  const backpack = (...args: string[]) => runHosted('backpack', [...args, '--file', directory])
  const listDisks = async (file = directory) => {
    const { stdout } = await runHosted('backpack', ['disk', 'list', '--json', '--file', file])
    const { disks } = JSON.parse(stdout) as { disks: { place: string; state: string }[] }
    return disks.map(({ place, state }) => `${place.slice(root.length + 1)} ${state}`)
  }
  const refusalOf = async (options: BackpackOptions) => {
    const before = await listDisks()
    const outcome = await startBackpack({ directory, ...options }).then(({ close }) => close(), String)
    expect(await listDisks()).toEqual(before)
    return outcome
  }
  return { at, directory, move, copy, backpack, listDisks, refusalOf }
}

test('backpack start records the new path of a disk, and the other commands point to it', async () => {
  const { at, directory, move, backpack, listDisks, refusalOf } = await stoppedServer('old')
  const added = readFileSync(join(directory, 'added.json'))
  move('old', 'new')
  expect(await refusalOf({})).toContain('If it has a new path')
  for (const command of [['disk', 'replace', at('old')], ['grow']])
    expect((await backpack(...command, at('new'))).stderr).toContain(
      `restart the server with: --disk ${at('new')}`,
    )

  const { message, anonymous, command } = await startedCommand([directory, '--disk', at('new')])
  expect(message).toContain(`The disk that was at ${at('old')} is now at ${at('new')}`)
  expect(await anonymous.get('/photos/1')).toBe('one')
  expect(await anonymous.status('PUT', '/photos/2', 'two')).toBe(200)
  command.kill('SIGKILL')
  await command.ended()

  // As after a kill between the two files that a start writes.
  writeFileSync(join(directory, 'added.json'), added)
  const again = await started({ directory, disks: [at('old'), at('new')] })
  expect([await again.keys('photos'), await listDisks()]).toEqual([['1', '2'], ['new up']])
})

test('disks that have swapped their paths need no option, also if one is missing', async () => {
  const { at, directory, move, listDisks } = await stoppedServer('a', 'b')
  move('a', 'aside')
  move('b', 'a')
  mkdirSync(at('b'))
  const alone = await started({ directory, disks: [at('a'), at('b')] })
  expect(await alone.status('PUT', '/photos/2', 'two')).toBe(200)
  expect(await listDisks()).toEqual(['b missing', 'a up'])
  await alone.close()

  move('a', 'b')
  move('aside', 'a')
  await started({ directory })
  expect(await listDisks()).toEqual(['a up', 'b up'])
  await expect.poll(() => keysOnDisk(at('a')), { timeout: 60_000 }).toEqual(['1', '2'])
})

test('a disk inside the data directory moves with it', async () => {
  const { at, move, listDisks } = await stoppedServer('data/disks/a')
  move('data', 'elsewhere')
  expect(await (await started({ directory: at('elsewhere') })).get('/photos/1')).toBe('one')
  expect(await listDisks(at('elsewhere'))).toEqual(['elsewhere/disks/a up'])
})

test('a copy is accepted only in place of its original, which then does not come back', async () => {
  const { at, directory, move, copy, refusalOf } = await stoppedServer('a')
  copy('a', 'b')
  copy('a', 'c')
  expect(await refusalOf({ disks: [at('b')] })).toContain('which is still in place')
  move('a', 'aside')
  expect(await refusalOf({ disks: [at('b'), at('c')] })).toContain('so one is a copy')
  await (await started({ directory, disks: [at('b')] })).close()

  move('aside', 'a')
  rmSync(at('b'), { recursive: true })
  expect(await refusalOf({ disks: [at('a')] })).toContain('was left behind')
})

test("another server's store is refused, also if it has the UUID of a missing disk", async () => {
  const { at, move, refusalOf } = await stoppedServer('a')
  const other = await stoppedServer('a')
  move('a', 'b')
  expect(await refusalOf({ disks: [other.at('a')] })).toContain("another server's photos")
  cpSync(at('b/store.json'), other.at('a/store.json'))
  expect(await refusalOf({ disks: [other.at('a')] })).toContain("another server's photos")
  expect((await runHosted('backpack', ['takeover', at('b')])).code).toBe(0)
  expect(await refusalOf({ disks: [at('b')] })).toContain('was replaced by `backpack takeover`')
})
