// The verification of a share of the backup after each run.
import { runHosted } from '@backpack/test-cluster/command-host'
import { mkdirSync, readFileSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { readManifest } from '../../src/backup/manifest.js'
import { Verifier } from '../../src/backup/verifier.js'
import { directoryFiles } from '../../src/backup/volumes/directory-files.js'
import { SegmentFiles } from '../../src/backup/volumes/segment-files.js'
import { damage, daysAgo, filesBelow, Machine, serve, unmount, volumesOfSize } from './machine.js'

const photos = Object.fromEntries(['one', 'two', 'six'].map((name) => [name, `<${name}>`.repeat(8_000)]))

/** Each photo has a volume of its own, which no later run has a reason to read. */
async function withThreeVolumes(): Promise<Machine> {
  const machine = new Machine()
  await machine.put(photos, { store: volumesOfSize(50_000) })
  for (const path of filesBelow(machine.directory)) utimesSync(path, 1, 1)
  return machine
}

/** The alarms of backups, as `status` reports them. */
async function alarmsOf({ directory }: Machine): Promise<string[]> {
  const { stdout } = await runHosted('backpack', ['status', '--file', directory, '--json'])
  const { alarms } = JSON.parse(stdout) as { alarms: { code: string }[] }
  return alarms.map(({ code }) => code).filter((code) => code.startsWith('BACKUP_'))
}

/** Returns the path of a file, and a function that puts it back as it is now. */
function fileWith({ target }: Machine, text: string): { path: string; putBack: () => void } {
  const path = filesBelow(target).find((each) => readFileSync(each).includes(text))!
  const bytes = readFileSync(path)
  const putBack = () => {
    rmSync(path, { recursive: true })
    writeFileSync(path, bytes)
  }
  return { path, putBack }
}

test('each run verifies the next share, status shows it, and damage is repaired in the same run', async () => {
  const machine = await withThreeVolumes()
  await machine.backUp()
  damage(machine.target, '<two>')
  const args = ['--verify-budget', '50kb']
  expect(await machine.backUp({ args: ['--verify-budget', '0'] })).toMatchObject({ verifiedBytes: 0 })
  const first = await machine.backUp({ args })
  expect(first.verifiedBytes).toBeLessThan(50 * 1024)
  expect((await runHosted('backpack', ['status', '--file', machine.directory])).stdout).toMatch(
    /, 33 % verified since \d+ \w+ ago/,
  )
  expect((await machine.backUp({ args, endsWith: 'problems' })).problems).toEqual([
    expect.stringContaining('copied again: 1'),
  ])
  expect(await alarmsOf(machine)).toEqual([])
  const last = await machine.backUp({ args })
  expect(last.verifying).toBeUndefined()
  expect(last.verifiedAtMs).toBeGreaterThanOrEqual(Date.parse(first.createdAt))
  expect(await machine.restoredObjects()).toEqual(photos)
  expect(await machine.backUp({ args: ['--verify-budget', 'auto'] })).toMatchObject({ verifiedBytes: 0 })
  expect((await machine.backUp(daysAgo(-7, '--verify-budget', 'auto'))).verifiedBytes).toBeGreaterThan(
    120_000,
  )
})

test('damage that only a generation has marks it, and raises an alarm until it is repaired or gone', async () => {
  const machine = new Machine()
  await machine.put({ cat: 'the old cat' })
  await machine.backUp(daysAgo(1))
  await machine.put({ cat: 'new' })
  await machine.compact()
  const { path, putBack } = fileWith(machine, 'the old cat')
  damage(machine.target, 'the old cat')
  for (const args of [['--verify-budget', '1mb'], []])
    expect((await machine.backUp({ args, endsWith: 'problems' })).problems).toEqual([
      expect.stringContaining(`has 1 damaged or missing file: ${path}`),
    ])
  rmSync(join(machine.target, 'verification.json'))
  await machine.backUp({ endsWith: 'problems' })
  expect((await machine.list()).map(({ isDamaged }) => isDamaged)).toEqual([false, true])
  expect(await alarmsOf(machine)).toEqual(['BACKUP_DAMAGED'])
  const { stdout } = await runHosted('backpack', ['doctor', machine.directory])
  expect(stdout).toMatch(/^warn +backup .* ago, 1 DAMAGED generation, 2 generations/m)

  putBack()
  await machine.backUp({ args: ['--verify-budget', '1mb'] })
  expect(await alarmsOf(machine)).toEqual([])
  writeFileSync(filesBelow(join(machine.target, 'generations'))[0]!, 'no manifest')
  await machine.backUp({ endsWith: 'problems' })
  expect(await alarmsOf(machine)).toEqual(['BACKUP_DAMAGED'])
  await machine.backUp({ args: ['--keep', '1'] })
  expect(await alarmsOf(machine)).toEqual([])
  expect(readFileSync(join(machine.target, 'verification.json'), 'utf8')).toContain('"damaged":[]')
})

test('a failed run makes `status --check` fail until a run succeeds, unless its target is unknown', async () => {
  const machine = await withThreeVolumes()
  const { directory, target } = machine
  await machine.backUp()
  expect((await runHosted('backpack', ['backup', directory, `${target}s/typo`])).code).toBe(1)
  expect(await alarmsOf(machine)).toEqual([])
  const mount = unmount(target)
  expect(await machine.run([])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('should have an earlier backup') as string,
  })
  const link = join(machine.root, 'link')
  symlinkSync(machine.root, link)
  expect((await runHosted('backpack', ['backup', machine.directory, join(link, 'backup')])).code).toBe(1)
  await serve({ directory })
  await expect.poll(() => alarmsOf(machine)).toEqual(['BACKUP_FAILING'])
  expect((await runHosted('backpack', ['status', '--file', directory, '--check'])).code).not.toBe(0)
  mount()
  await machine.backUp()
  await expect.poll(() => alarmsOf(machine)).toEqual([])
})

test('a failed verification raises an alarm that a run without a verification does not end', async () => {
  const machine = await withThreeVolumes()
  await machine.backUp({ args: ['--split', '--verify-budget', 'auto'] })
  const { path, putBack } = fileWith(machine, '<two>')
  rmSync(path)
  mkdirSync(path)
  await machine.backUp({ args: ['--verify-budget', '1mb'], endsWith: 'problems' })
  putBack()
  await machine.backUp()
  expect(await alarmsOf(machine)).toEqual(['BACKUP_FAILING'])
  await machine.backUp({ args: ['--verify-budget', 'auto'] })
  expect(await alarmsOf(machine)).toEqual([])
})

test('a pass downloads a sample of what the service vouches for, and a refused download keeps the position', async () => {
  const machine = await withThreeVolumes()
  await machine.backUp()
  const files = directoryFiles(machine.target)
  const states = [(await readManifest(files))!.contents!]
  let isCapped = true
  const service: typeof files = {
    ...files,
    checkWithoutReading: () => Promise.resolve('intact'),
    read: (path, slice) => (isCapped && slice ? expect.fail('cap exceeded') : files.read(path, slice)),
  }
  const open = () => Verifier.open(new SegmentFiles(service, { signal: new AbortController().signal }))
  const random = vi.spyOn(Math, 'random').mockReturnValue(0.99)
  onTestFinished(() => random.mockRestore())
  const [sampling, reading] = [await open(), await open()]
  const budget = { bytes: 115_000, everyMs: 0 }
  await expect(sampling.verifyShare(states, budget)).rejects.toThrow('cap exceeded')
  expect(sampling.state.pass?.after.volume).toBe('0')
  isCapped = false
  // The checks of the lists and catalogues take the budget of one run.
  await sampling.verifyShare(states, budget)
  sampling.spentBytes = 0
  await sampling.verifyShare(states, budget)
  expect(sampling.state).toMatchObject({ pass: undefined, isSampled: true })
  damage(machine.target, '<six>')
  await reading.verifyShare(states, { ...budget, bytes: 1e6 })
  expect([reading.state.isSampled, reading.state.damaged.length]).toEqual([undefined, 1])
})
