// `backpack grow` and `backpack disk` as their user runs them, and a server with several shards.
// @module-tag flock
import { beginDrain } from '@backpack/cluster-model'
import { readProcedures, runAsTyped } from '@backpack/test-cluster/page-commands'
import { startCommand } from '@backpack/test-cluster/run-command'
import { canMount, mountSmallDisk } from '@backpack/test-cluster/small-disk'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { runHosted } from '@backpack/test-cluster/command-host'
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { s3Client } from '../start/s3-client.js'
import { editModel } from '../takeover/servers.js'

const patiently = { timeout: 60_000, interval: 500 }
const names = Array.from({ length: 60 }, (_, at) => `photo-${at}`).sort()

function machine() {
  const root = temporaryDirectory()
  const directory = join(root, 'var/lib/backpack')
  mkdirSync(join(root, 'backup'))
  const disk = (name: string) => {
    const path = join(root, 'mnt', name, 'backpack')
    mkdirSync(path, { recursive: true })
    return path
  }
  const run = (...args: string[]) => runHosted('backpack', args, { env: { BACKPACK_FILE: directory } })
  const succeed = async (...args: string[]) => {
    const { code, stdout, stderr } = await run(...args)
    expect(code, stderr).toBe(0)
    return stdout
  }
  const start = async (options: string[] = [], data = directory) => {
    const server = startCommand('backpack', ['start', data, '--port', '0', ...options])
    const [, url = ''] = await server.printed(/^Serving \S+ at (\S+) /m)
    await server.printed(/Ctrl-C stops it/)
    const stop = () => (server.kill('SIGTERM'), server.ended())
    return { ...s3Client(url), message: server.stderr, stop }
  }
  const list = async (data = directory) =>
    JSON.parse(await succeed('disk', 'list', '--json', '--file', data)) as {
      disks: { place: string; shard: string; usedBytes: number }[]
      capacityBytes: number
      copies: number
    }
  return { root, directory, disk, run, succeed, start, list }
}

type Server = Awaited<ReturnType<ReturnType<typeof machine>['start']>>

async function upload({ status }: Server): Promise<void> {
  for (const name of names) expect(await status('PUT', `/photos/${name}`, name)).toBe(200)
}

function readAll({ get }: Server): Promise<(string | number)[]> {
  return Promise.all(names.map((name) => get(`/photos/${name}`)))
}

test('grow refuses what would weaken the server or is not empty, and changes nothing', async () => {
  const { directory, disk, run, succeed, start, list } = machine()
  const [a, b, c, d, used] = ['a', 'b', 'c', 'd', 'used'].map(disk) as [
    string,
    string,
    string,
    string,
    string,
  ]
  await (await start(['--disk', a, '--disk', b])).stop()
  writeFileSync(join(used, 'notes.txt'), '')
  const model = readFileSync(join(directory, 'cluster.json'))
  for (const [args, message] of [
    [['grow', c], 'would have 1 copy, and the others have 2'],
    [['grow', c, a], 'is in use'],
    [['grow', c, c], 'is given twice'],
    [['grow', c, used], 'is not empty: it has notes.txt'],
    [['grow', c, join(d, 'missing')], 'is not a directory'],
    [['grow', c, join(a, 'incoming')], 'is inside the disk'],
    [['grow', c, 'ftp://two'], 'is not the URL of a replica'],
    [['disk', 'remove', a], 'would have 1 copy'],
    [['disk', 'replace', c, d], 'is not a disk of this server'],
  ] as const)
    expect(await run(...args)).toMatchObject({ code: 1, stderr: expect.stringContaining(message) as string })
  const planned = await run('grow', c, d, '--dry-run')
  expect(planned.stdout).toMatch(/Added shard 2.*\nBefore: .*\nAfter: .*2 copies of each photo/)
  expect(planned.stderr).toContain('are on the same file system')
  expect([readdirSync(c), readFileSync(join(directory, 'cluster.json'))]).toEqual([[], model])

  expect(await succeed('grow', c, '--force')).toContain('At least 1 copy of each photo')
  expect((await run('doctor')).stdout).toContain('Shard 2 has 1 copy, and another has 2')
  expect((await run('disk', 'add', d)).stderr).toContain('--shard: 1, 2')
  await succeed('disk', 'add', d, '--shard', '2')
  expect((await list()).copies).toBe(2)
})

test('start --grow adds each shard once, also after its disks were replaced while the server was stopped', async () => {
  const { directory, disk, succeed, start, list } = machine()
  const [a, c, large] = ['a', 'c', 'large'].map(disk) as [string, string, string]
  const options = ['--grow', a, '--grow', c]
  const first = await start(options)
  expect(first.message).toContain(`1 copy of each photo, in 2 shards:\n  Shard 1: ${a}\n  Shard 2: ${c}`)
  await upload(first)
  await first.stop()
  await succeed('disk', 'replace', c, large)
  renameSync(c, `${c}-retired`)
  expect(await readAll(await start(options))).toEqual(names)
  const { disks } = await list()
  expect(disks.map(({ shard, place, usedBytes }) => [shard, place, usedBytes > 0])).toEqual([
    ['1', a, true],
    ['2', large, true],
  ])
  const samples = [{ atMs: Date.now() - 7.5 * 86_400_000, usedBytes: 0 }]
  writeFileSync(join(directory, 'growth.json'), JSON.stringify({ format: 1, samples }))
  await expect.poll(() => succeed('status'), patiently).toMatch(/a day in the last 7 days: full in/)
})

test('a server without one of its shards serves the rest, and gets the photos back from its backup', async () => {
  const { root, disk, run, succeed, start, directory } = machine()
  const [a, c] = [disk('a'), disk('c'), disk('new')]
  const first = await start(['--grow', a, '--grow', c])
  await upload(first)
  await succeed('backup', directory, join(root, 'backup/photos'))
  await first.stop()
  renameSync(c, `${c}-lost`)

  const server = await start()
  expect(server.message).toMatch(/available now: 0 in shard 2[^]*no copy of shard 2 is available/)
  const read = await readAll(server)
  expect(new Set(read.map((result, at) => (result === names[at] ? 'read' : result)))).toEqual(
    new Set(['read', 503]),
  )
  expect(await server.status('PUT', '/photos/later', 'later')).toBe(200)
  await expect.poll(() => succeed('status'), patiently).toContain(`Disk ${c} is unreachable`)
  expect((await run('disk', 'replace', c, disk('new'))).stderr).toContain('repeat this with --force')
  for (const line of readProcedures().get('Recovering a lost shard')!) await runAsTyped(line, { root })
  expect(await readAll(server)).toEqual(names)
  expect(await server.keys('photos')).toEqual(['later', ...names])
  await succeed('backup', directory, join(root, 'backup/photos'))
})

test('three shards are restored onto two disks, and get second copies', async () => {
  const { root, disk, succeed, start, list, directory } = machine()
  await upload(await start(['a', 'b', 'c'].flatMap((name) => ['--grow', disk(name)])))
  const [target, restored] = [join(root, 'backup/photos'), join(root, 'restored')]
  await succeed('backup', directory, target)
  const disks = [disk('x'), disk('y')]
  await succeed('restore', target, restored, ...disks.flatMap((path) => ['--disk', path]))
  expect(disks.map((path) => readdirSync(path).length).sort((one, other) => one - other)).toEqual([1, 2])
  const server = await start([], restored)
  expect(server.message).toContain('1 copy of each photo, in 3 shards')
  for (const shard of ['1', '2', '3'])
    await succeed('disk', 'add', disk(`second-${shard}`), '--shard', shard, '--file', restored)
  await succeed('repair', '--watch', '--file', restored)
  expect((await list(restored)).copies).toBe(2)
  await server.stop()
  for (const path of disks) renameSync(path, `${path}-lost`)
  expect(await readAll(await start([], restored))).toEqual(names)
})

test.runIf(canMount())('the space of a disk with two shards is counted once', async () => {
  const { succeed, start, list } = machine()
  const { path } = mountSmallDisk('200m')
  const [first, second] = ['1', '2'].map((name) => join(path, name)) as [string, string]
  for (const each of [first, second]) mkdirSync(each)
  await start(['--disk', first])
  const { capacityBytes } = await list()
  await succeed('grow', second)
  expect((await list()).capacityBytes / capacityBytes).toBeCloseTo(1, 1)
  const published = async () => {
    const { shards } = JSON.parse(await succeed('status', '--json')) as {
      shards: { capacityBytes: number }[]
    }
    return shards.reduce((sum, shard) => sum + shard.capacityBytes, 0) / capacityBytes
  }
  await expect.poll(published, patiently).toBeCloseTo(1, 1)
})

test('shard add warns of a shard that weakens the server, or has old photos', async () => {
  const { directory, disk, start } = machine()
  await upload(await start(['a', 'b', 'c'].flatMap((name) => ['--disk', disk(name)])))
  const admin = (...args: string[]) => runHosted('backpack-cluster', [...args, '--file', directory])
  await admin('shard', 'add', '1', '1,2', '1gb', '--update')
  const { code, stderr } = await admin('shard', 'add', '2', '3', '1gb')
  expect(code).toBe(0)
  expect(stderr).toMatch(/Shard 2 has 1 copy, and the others have 2[^]*is not empty/)
})

test('the copies of a shard do not change until an interrupted removal is finished', async () => {
  const { directory, disk, run, succeed, start, list } = machine()
  const [a, b, c] = [disk('a'), disk('b'), disk('c')]
  await (await start(['--disk', a, '--disk', b, '--disk', c])).stop()
  await editModel(directory, (tree) => beginDrain(tree, { id: '3', copiesMin: 2 }))
  for (const args of [
    ['replace', a, disk('d')],
    ['replace', c, disk('d')],
    ['remove', b, '--force'],
  ])
    expect((await run('disk', ...args)).stderr).toContain(`Disk ${c} is still leaving shard 1`)
  await succeed('disk', 'remove', c)
  expect((await list()).disks.map(({ place }) => place)).toEqual([a, b])
})
