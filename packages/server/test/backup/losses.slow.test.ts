// Objects that have vanished from a server without a deletion, and the commands that could give up their last copy.
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { damage, Machine, serve, unmount } from './machine.js'

const backpack = (...args: string[]) => runHosted('backpack', args)
const common = Object.fromEntries(Array.from({ length: 10 }, (_, at) => [`common-${at}`, `photo ${at}`]))
const missed = { added: 'only on a', 'common-0': 'newer on a' }

/** Disk b is mounted again, and has not received the `missed` uploads. */
async function withStaleDisk(): Promise<Machine> {
  const machine = new Machine()
  await machine.put(common, { disks: machine.disks })
  const mount = unmount(machine.disks[1])
  await machine.put(missed)
  await machine.backUp({ args: ['--keep', '1'] })
  mount()
  return machine
}

async function afterTakeover() {
  const machine = await withStaleDisk()
  const directory = machine.disks[1]
  expect(await backpack('takeover', directory, '--force')).toMatchObject({ code: 0 })
  return {
    machine,
    directory,
    backUp: (...args: string[]) => backpack('backup', directory, machine.target, ...args),
  }
}

test('a backup keeps what a takeover has lost, until the command that it prints has restored it', async () => {
  const { machine, directory, backUp } = await afterTakeover()
  const server = await serve({ directory })
  expect(await backUp()).toMatchObject({ code: 3 })
  await server.send('PUT', 'later', 'later')
  const { code, stderr } = await backUp()
  expect([code, stderr]).toEqual([3, expect.stringContaining('The source lacks 2 objects')])
  await expect
    .poll(async () => (await backpack('status', '--file', directory, '--json')).stdout)
    .toContain('OBJECTS_VANISHED')

  const [, printed = ''] = /^ {2}backpack (rewind .*)$/m.exec(stderr) ?? []
  expect(await backpack(...printed.split(' '))).toMatchObject({ code: 0 })
  expect(await server.objects()).toEqual({ ...common, ...missed, later: 'later' })
  expect(await backUp()).toMatchObject({ code: 0 })
  expect(await machine.list()).toHaveLength(1)
})

test('only --release gives up vanished objects: neither --force nor the removal of their bucket does', async () => {
  const { machine, directory, backUp } = await afterTakeover()
  expect(await backUp('--force')).toMatchObject({ code: 3 })
  await using server = await serve({ directory })
  for (const key of Object.keys(await server.objects())) await server.send('DELETE', key)
  await server.send('DELETE', '')
  expect(await backUp()).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('lacks 1 object') as unknown,
  })
  const { code, stderr } = await backUp('--release')
  expect([code, stderr]).toEqual([0, expect.stringContaining('Released 1 vanished object')])
  expect(await machine.list()).toHaveLength(1)
})

test('the only current disk is replaced only with --force', async () => {
  const { directory, disks } = await withStaleDisk()
  unmount(disks[0])
  const replace = ['disk', 'replace', disks[0], temporaryDirectory(), '--file', directory]
  const { code, stderr } = await backpack(...replace)
  expect([code, stderr]).toEqual([1, expect.stringContaining(`${disks[1]} lacks 2 queued changes`)])
  for (const id of ['1', '2']) {
    const swapped = await runHosted('backpack-cluster', [
      'server',
      'replace',
      id,
      temporaryDirectory(),
      '--file',
      directory,
    ])
    expect([swapped.code, swapped.stderr]).toEqual([1, expect.stringContaining('that no other copy has')])
  }
  const forced = await backpack(...replace, '--force')
  expect([forced.code, forced.stderr]).toEqual([0, expect.stringContaining('are given up')])
})

test('a rewind from a backup repairs damaged objects: the known ones, and with --verify all', async () => {
  const machine = new Machine()
  const objects = { read: 'photo that is read', unread: 'photo that nobody reads', intact: 'intact' }
  await machine.put(objects)
  await machine.put({ last: 'last' })
  await machine.backUp()
  for (const text of [objects.read, objects.unread]) damage(machine.directory, text)
  const server = await serve({ directory: machine.directory })
  await untilSettled(machine.directory)
  await expect(server.send('GET', 'read')).rejects.toThrow('GET read: 5')
  const rewind = [
    'rewind',
    'photos',
    '--to',
    'now',
    '--from-backup',
    machine.target,
    '--file',
    machine.directory,
    '--yes',
  ]
  expect(await backpack(...rewind)).toMatchObject({ code: 0 })
  expect((await server.send('GET', 'read')).text).toBe(objects.read)
  expect(await backpack(...rewind, '--verify')).toMatchObject({ code: 0 })
  expect(await server.objects()).toEqual({ ...objects, last: 'last' })
})

test('a rewind to the latest backup names the deleted objects that it leaves out, and how to restore them', async () => {
  const machine = new Machine()
  const { directory, target } = machine
  const server = await serve({ directory })
  const folder = { "it's/a": 'a', "it's/b": 'b', "it's/changed": 'old', "it's/same": 'same' }
  for (const [key, body] of Object.entries({ ...folder, other: 'other' })) await server.send('PUT', key, body)
  const { createdAt } = await machine.backUp()
  for (const key of ["it's/a", "it's/b", 'other']) await server.send('DELETE', key)
  for (const key of ["it's/changed", "it's/same", "it's/later"]) await server.send('PUT', key, 'same')
  const rewind = ['rewind', "photos/it's/", '--to', 'now', '--from-backup', target, '--file', directory]
  const expectAdvice = async (...options: string[]) => {
    const { code, stdout } = await backpack(...rewind, ...options)
    expect([code, stdout]).toEqual([0, expect.stringMatching(/0 restored.*has 2 objects that were deleted/s)])
    expect(stdout).toContain('also reverts 1 object')
    expect(stdout).not.toContain('--yes')
    return /^ {2}(backpack rewind .*)$/m.exec(stdout)![1]!
  }
  const command = await expectAdvice()
  expect(await expectAdvice('--yes')).toBe(command)
  expect(JSON.parse((await backpack(...rewind, '--json')).stdout)).toMatchObject({
    restored: 0,
    leftOut: { deleted: 2, overwritten: 1, backupAtMs: Date.parse(createdAt), command },
  })
  await machine.backUp()
  expect(await expectAdvice()).toBe(command)

  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${command} --yes`], { encoding: 'utf8' })
  expect(await backpack(...words.trim().split('\n').slice(1))).toMatchObject({ code: 0 })
  for (const [key, body] of Object.entries({ ...folder, "it's/later": 'same' }))
    expect((await server.send('GET', key)).text).toBe(body)
})

test('a rewind counts what was uploaded after its time and deleted since, and --restore-newer restores it', async () => {
  const { directory } = new Machine()
  const server = await serve({ directory })
  await backpack('retention', '--keep-deleted', '7d', '--file', directory)
  await server.send('PUT', 'old', 'old')
  const timeMs = Date.now() + 1
  await expect.poll(() => Date.now()).toBeGreaterThan(timeMs)
  await server.send('PUT', 'new', 'new')
  for (const key of ['old', 'new']) await server.send('DELETE', key)
  const rewind = ['rewind', 'photos', '--to', new Date(timeMs).toISOString(), '--file', directory]
  const plan = await backpack(...rewind)
  expect(plan.stdout + plan.stderr).toContain('--restore-newer')
  expect(await backpack(...rewind, '--restore-newer', '--yes')).toMatchObject({ code: 0 })
  expect(await server.objects()).toEqual({ old: 'old', new: 'new' })

  const shortened = await backpack('retention', '--keep-deleted', '1h', '--yes', '--file', directory)
  expect([shortened.code, shortened.stderr]).toEqual([
    0,
    expect.stringContaining('shortens the retention from 7 days'),
  ])
})
