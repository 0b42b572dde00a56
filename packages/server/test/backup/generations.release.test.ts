// The earlier states of a backup: which stay, which go, and that each listed one can be restored.
import { Store } from '@backpack/store'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { runHosted } from '@backpack/test-cluster/command-host'
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { startedCommand } from '../start/started.js'
import { daysAgo, deleteAll, filesBelow, hashesBelow, Machine, photos, withFault } from './machine.js'
import { readUnsplit, writeFormat1 } from './unsplit.js'

const sizeOf = (path: string) => filesBelow(path).reduce((sum, file) => sum + statSync(file).size, 0)
const at = (createdAt: string) => ({ args: ['--at', createdAt] })

test('after every photo is deleted, the trash emptied and the next backup run, both ways bring all back', async () => {
  const machine = new Machine()
  const { directory, target } = machine
  const { url } = await startedCommand([directory])
  const backpack = (...args: string[]) => runHosted('backpack', [...args, '--file', directory])
  const all = photos(90, 20_000)
  const describe = () =>
    Promise.all(
      Object.keys(all).map(async (key) => {
        const response = await fetch(`${url}/photos/${key}`)
        return [
          await response.text(),
          ...['etag', 'last-modified', 'x-amz-meta-by'].map((name) => response.headers.get(name)),
        ]
      }),
    )
  for (const [key, body] of Object.entries(all))
    await fetch(`${url}/photos/${key}`, { method: 'PUT', body, headers: { 'x-amz-meta-by': key } })
  const before = await describe()
  const { createdAt } = await machine.backUp()
  for (const key of Object.keys(all)) await fetch(`${url}/photos/${key}`, { method: 'DELETE' })
  expect(await backpack('trash', 'empty', 'photos', '--yes')).toMatchObject({ code: 0 })

  const next = await machine.run()
  expect([next.code, next.stderr]).toEqual([
    0,
    expect.stringMatching(/90 of 90 objects were deleted.* is kept until/),
  ])
  await machine.backUp()
  expect((await runHosted('backpack', ['restore', target, '--list'])).stdout).toMatch(
    /^time +objects +size\n\S+ +0 .*\n\S+ +90 +1\.7 MB +before the loss of 90, kept until \S+\nIt keeps 7 daily and 4 weekly/,
  )
  expect(await machine.restoredObjects(at(createdAt))).toEqual(all)
  const rewound = await backpack('rewind', 'photos', '--to', createdAt, '--from-backup', target, '--yes')
  expect([rewound.code, rewound.stdout], rewound.stderr).toEqual([0, expect.stringContaining('90 restored.')])
  expect(await describe()).toEqual(before)
})

test('generations share their segments, the target remembers --keep, and --at picks the last state until a time', async () => {
  const machine = new Machine()
  await machine.put(photos(10, 100_000))
  for (const day of [4, 3, 2, 1]) {
    await machine.put({ day: `day ${day}` })
    await machine.backUp(day === 4 ? daysAgo(day, '--keep', '3') : daysAgo(day))
  }
  expect((await machine.list()).map(({ objects }) => objects)).toEqual([11, 11, 11])
  expect(sizeOf(machine.target)).toBeLessThan(1_100_000)
  expect((await machine.restoredObjects(at('36h')))['day']).toBe('day 2')
  const directory = join(machine.root, 'new')
  for (const [time, code] of [
    ['80h', 1],
    ['tomorrow', 2],
  ] as const)
    expect((await runHosted('backpack', ['restore', machine.target, directory, '--at', time])).code).toBe(
      code,
    )
  expect(readdirSync(machine.root)).not.toContain('new')
  expect((await machine.backUp({ args: ['--keep', '1'] })).generations).toBe(1)
})

test('the state before a large loss stays for the whole period, unless the run has --force', async () => {
  const machine = new Machine()
  await machine.put(photos(10))
  await machine.backUp(daysAgo(9, '--keep', '3'))
  await machine.put({ '0.jpg': 'other', '1.jpg': 'other', '2.jpg': 'photo 2...' })
  expect((await machine.backUp(daysAgo(9))).generations).toBe(1)
  await machine.put({ '3.jpg': 'other', '4.jpg': 'other', '5.jpg': 'other' })
  expect((await machine.backUp(daysAgo(9))).notes).toEqual([expect.stringMatching(/^3 of 10 objects/)])
  const counts = []
  for (const day of [8, 7, 6.1, 5.9])
    counts.push((await machine.backUp(daysAgo(day, '--keep', '3'))).notes.length)
  expect(counts).toEqual([1, 1, 1, 0])
  await machine.backUp()
  await deleteAll(machine)
  await machine.backUp({ args: ['--force'] })
  expect(
    (await machine.list()).filter(({ createdAt }) => Date.parse(createdAt) > Date.now() - 3_600_000),
  ).toHaveLength(1)
})

test('a damaged generation is reported and refused, and affects no other', async () => {
  const machine = new Machine()
  for (const day of [2, 1, 0]) {
    await machine.put({ ...photos(5), day: `day ${day}` })
    await machine.compact()
    await machine.backUp(daysAgo(day))
  }
  const [oldest = '', middle = ''] = filesBelow(join(machine.target, 'generations')).sort()
  writeFileSync(middle, readFileSync(middle, 'utf8').replace('"id":', '"id":1'))
  expect((await machine.list()).map(({ isDamaged }) => isDamaged)).toEqual([false, true, false])
  const refused = await runHosted('backpack', [
    'restore',
    machine.target,
    temporaryDirectory(),
    '--at',
    '12h',
  ])
  expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('is damaged')])
  expect((await machine.restoredObjects(at('36h')))['day']).toBe('day 2')

  const segments = hashesBelow(join(machine.target, 'segments'))
  expect((await machine.backUp({ endsWith: 'problems' })).problems).toEqual([expect.stringContaining(middle)])
  expect(hashesBelow(join(machine.target, 'segments'))).toMatchObject(segments)
  rmSync(middle)
  const own = filesBelow(machine.target).find((path) => readFileSync(path).includes('day 2'))!
  writeFileSync(own, readFileSync(own).fill(0, 0, 8))
  await machine.backUp()
  expect((await machine.backUp({ args: ['--verify'], endsWith: 'problems' })).problems).toEqual([
    expect.stringMatching(/^The generation of .* has 1 damaged/),
  ])
  for (const name of ['backup.json', 'backup.spare.json']) writeFileSync(join(machine.target, name), '{')
  expect(await machine.list()).toMatchObject([
    { createdAt: expect.stringContaining(oldest.slice(-27, -17)) as unknown },
  ])
})

test('a target of 1.2.0 keeps one state until it gets --keep', async () => {
  const machine = new Machine()
  await machine.put(photos(3))
  await machine.backUp({ args: ['--keep', '1'] })
  const old = {
    ...(await readUnsplit(machine.target)),
    keep: undefined,
    indexes: undefined,
    objects: undefined,
  }
  const asOf120 = () => writeFormat1(machine.target, old)
  asOf120()
  expect(await machine.backUp()).toMatchObject({
    generations: 1,
    objects: 3,
    notes: [expect.stringContaining('pass --keep 7d,4w')],
  })
  expect((await runHosted('backpack', ['doctor', machine.directory])).stdout).toMatch(
    /^warn +backup .*only the latest/m,
  )

  asOf120()
  await deleteAll(machine)
  await machine.compact()
  expect(await machine.backUp({ args: ['--keep', '7d,4w'] })).toMatchObject({
    generations: 2,
    notes: [expect.stringMatching(/^3 of 3/)],
  })
})

test('a short erasure period leaves one state, and --keep says how much longer erased photos survive', async () => {
  const machine = new Machine()
  await machine.put(photos(3))
  await machine.backUp(daysAgo(3))
  expect((await machine.backUp(daysAgo(2))).generations).toBe(2)
  await runHosted('backpack', ['retention', '--erase-after', '24h', '--yes', '--file', machine.directory])
  expect(await machine.backUp(daysAgo(1))).toMatchObject({
    generations: 1,
    notes: expect.arrayContaining([expect.stringContaining('--erase-after')]) as unknown,
  })
  expect(await machine.backUp({ args: ['--keep', '3d,1w'] })).toMatchObject({
    generations: 2,
    notes: [expect.stringContaining('for 10 days longer')],
  })
  expect((await machine.backUp()).generations).toBe(2)
})

test('a single store is backed up while it runs, and restored as a store', async () => {
  const machine = new Machine()
  {
    await using store = await Store.open({ path: machine.directory, reserveBytes: 0 })
    await store.put('cat', Buffer.from('meow'))
    await machine.backUp()
    await store.delete('cat')
    expect(await machine.backUp()).toMatchObject({ objects: 0, generations: 2 })
  }
  const path = join(machine.root, 'restored')
  const args = ['restore', machine.target, path, '--at', (await machine.list())[1]!.createdAt]
  expect((await runHosted('backpack', args, withFault({ KILL_AT_STEP: 3 }))).code).toBe(null)
  await expect(Store.open({ path })).rejects.toMatchObject({ code: 'DIRECTORY_NOT_EMPTY' })
  expect((await runHosted('backpack', args)).stdout).toContain(`backpack serve ${path}`)
  await using restored = await Store.open({ path })
  expect(String((await restored.get('cat'))?.data)).toBe('meow')
})
