// The commands of `backpack` on a server's directory, while the server runs and while it is stopped.
import { treePaths } from '@backpack/cluster-model'
import type { Finding } from '@backpack/command-line'
import { Secret } from '@backpack/protocol'
import { runHosted } from '@backpack/test-cluster/command-host'
import { startCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { randomBytes } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, renameSync, rmdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { StoreCompaction } from '../../src/admin/run/compact.js'
import { coordinatorUrls } from '../../src/admin/coordinator-urls.js'
import { openStopped } from '../../src/admin/stopped-server.js'
import { withServer } from '../../src/admin/with-server.js'
import { signTasks } from '../../../coordinator/src/core/index.js'
import { libraryBucket } from '../../../coordinator/src/library-bucket.js'
import type { StoreSettings } from '../../src/index.js'
import { keysOnDisk, started, startedCommand } from '../start/started.js'
import { backpackCluster } from './backpack-cluster.js'

const photoBytes = 200_000

/** A server with two disks, which has `kept` and has deleted `gone`. */
async function serverWithTrash(store: StoreSettings = {}) {
  const root = temporaryDirectory()
  const [directory, a, b] = [join(root, 'data'), join(root, 'a'), join(root, 'b')]
  for (const disk of [a, b]) mkdirSync(disk)
  const settings = { reserveBytes: 0, keepDeletedMs: 0, compactGarbageRatio: undefined, ...store }
  const server = await started({ directory, disks: [a, b], store: settings })
  expect(await server.status('PUT', '/photos/kept', 'kept')).toBe(200)
  expect(await server.status('PUT', '/photos/gone', randomBytes(photoBytes))).toBe(200)
  expect(await server.status('DELETE', '/photos/gone')).toBe(204)
  await untilSettled(directory)
  const backpack = (words: string) => runHosted('backpack', [...words.split(' '), '--file', directory])
  const json = async <Result>(words: string) => {
    const { code, stdout, stderr } = await backpack(`${words} --json`)
    return { code, stderr, ...(JSON.parse(stdout) as Result) }
  }
  const unmount = (disk: string) => {
    renameSync(disk, `${disk}-unmounted`)
    mkdirSync(disk)
  }
  return { root, directory, a, b, server, backpack, json, unmount }
}

async function opened(directory: string) {
  const server = await openStopped(() => Promise.resolve(directory), {
    signal: undefined,
    showsProgress: false,
  })
  if (server === undefined) throw new Error('The server is running')
  onTestFinished(server.close)
  return server
}

test.each(['running', 'stopped'])(
  'compact reclaims the space on every disk of a %s server',
  async (state) => {
    const { directory, a, b, server, json } = await serverWithTrash()
    if (state === 'stopped') await server.close()
    const planned = await backpackCluster(['compact', '--dry-run', '--file', directory])
    expect(planned.stdout.match(/^\S+ KB would be reclaimed\.$/gm), planned.stderr).toHaveLength(2)
    const { code, stores } = await json<{ stores: StoreCompaction[] }>('compact')
    expect(stores).toMatchObject([a, b].map((disk) => ({ directory: disk, ok: true })))
    for (const { regainedBytes } of stores) expect(regainedBytes).toBeGreaterThanOrEqual(photoBytes)
    expect(code).toBe(0)
    // The directory may also be the argument.
    expect((await runHosted('backpack', ['compact', directory])).stdout.match(/Nothing to do/g)).toHaveLength(
      2,
    )
    for (const disk of [a, b]) expect(await keysOnDisk(disk)).toEqual(['kept'])
  },
)

test('a stopped server gets keys, a repair and its object back, and none of it is reported as an alarm', async () => {
  const { root, directory, a, b, server, backpack, json } = await serverWithTrash()
  await server.close()
  expect(await backpack('undelete photos/gone')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('on 2 of 2 stores') as string,
  })
  for (const disk of [a, b]) expect(await keysOnDisk(disk)).toEqual(['gone', 'kept'])
  expect(await backpack('repair')).toMatchObject({ code: 0, stdout: 'Shard 1: its stores are equal\n' })
  expect((await backpack('bucket orphans photos')).code).toBe(0)

  const { findings } = await json<{ findings: Finding[] }>('doctor')
  expect(findings).toContainEqual(expect.objectContaining({ check: 'server', state: 'warn' }))
  expect(findings.map(({ remedy }) => remedy)).toContain('Close it: backpack key create NAME --bucket photos')
  expect(findings.filter(({ check }) => check === 'space')).toHaveLength(2)
  // The temporary directory may be in memory, and small.
  expect(findings.filter(({ state, check }) => state === 'fail' && !/sync|space/.test(check))).toEqual([])

  // ./data is the default, whatever cluster the environment names.
  const here = { cwd: root, env: { BACKPACK_ZOOKEEPER: ':' } }
  expect((await runHosted('backpack', ['key', 'create', '8080', '--admin'], here)).code).toBe(0)
  expect((await backpack('key list')).stdout).toContain('8080')
  const status = await runHosted('backpack', ['status'], here)
  expect(status).toMatchObject({ code: 0, stdout: expect.stringContaining('backpack start data') as string })
  expect(status.stdout).not.toMatch(/CRITICAL|DOWN/)
  expect((await backpackCluster(['status', '--file', directory])).stdout).toContain('CRITICAL')
  expect((await backpackCluster(['repair', '--file', directory])).code).toBe(0)
})

test('with a disk missing, commands say so, write nothing to its mount point, and keep the queued copies', async () => {
  const { directory, b, server, backpack, json, unmount } = await serverWithTrash()
  await server.close()
  unmount(b)
  expect((await backpack('status')).stdout).toContain('the disk is probably not mounted')
  const { findings } = await json<{ findings: Finding[] }>('doctor')
  expect(findings).toContainEqual(expect.objectContaining({ check: 'disks', state: 'fail' }))
  expect(await backpack('undelete photos/gone')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('on 1 of 2 stores') as string,
  })
  expect(await json('compact')).toMatchObject({ code: 1, stores: [{ ok: true }, { ok: false }] })
  expect(readdirSync(b)).toEqual([])

  rmdirSync(b)
  renameSync(`${b}-unmounted`, b)
  expect((await startedCommand([directory])).message).toContain(
    'Copies still queued from the previous run: 1',
  )
  await expect.poll(() => keysOnDisk(b), { timeout: 60_000 }).toEqual(['gone', 'kept'])
})

test('a running server queues the copies that a command cannot make, and nobody else can add tasks', async () => {
  const { directory, b, server, unmount } = await serverWithTrash()
  await server.close()
  unmount(b)
  const { get } = await started({ directory, store: { reserveBytes: 0 } })
  await withServer({ file: directory }, async (running) => {
    const core = await running.core()
    await libraryBucket('photos', (operation) => operation(core.bucket('photos'))).put(
      'new',
      Buffer.from('new'),
    )
    const [url] = coordinatorUrls(core.snapshot())
    const signed = signTasks([], new Secret('not the cluster secret'))
    const headers = { 'content-type': 'application/json' }
    for (const [body, status] of [
      [signed, 403],
      [{ tasks: [] }, 400],
    ] as const)
      expect(
        (await fetch(`${url}/-/queue/tasks`, { method: 'POST', headers, body: JSON.stringify(body) })).status,
      ).toBe(status)
  })
  expect(await get('/photos/new')).toBe('new')
  const queued = async () =>
    JSON.parse((await backpackCluster(['status', '--json', '--file', directory])).stdout) as unknown
  await expect.poll(queued, { timeout: 60_000 }).toMatchObject({ queue: { figures: { total: 1 } } })
})

test('a command runs no destructive job, and changes no setting', async () => {
  const { directory, a, server } = await serverWithTrash({
    keepDeletedMs: 3_600_000,
    eraseAfterMs: 7_200_000,
  })
  await server.close()
  const settings = () =>
    [directory, a].flatMap((folder) =>
      readdirSync(folder)
        .filter((name) => /secret|added|eras|retention/.test(name))
        .map((name) => [name, readFileSync(join(folder, name), 'utf8')]),
    )
  const before = settings()
  expect(before.length).toBeGreaterThanOrEqual(3)
  const { coordinator, close } = await opened(directory)
  // Lifecycle rules and the removal of parts are jobs of the leader.
  expect(await coordinator.tree.get(treePaths.sizeLeader)).toBeUndefined()
  for (const { url } of coordinator.snapshot.servers.values()) {
    const { jobs } = (await (await fetch(`${url}/-/stats`)).json()) as { jobs: { name: string }[] }
    expect(jobs.map(({ name }) => name).filter((name) => /^(compact|eras|scrub)/.test(name))).toEqual([])
  }
  await close()
  expect(settings()).toEqual(before)
})

test('a start and a second command wait for the command that has the directory', async () => {
  const { directory, server } = await serverWithTrash()
  await server.close()
  const { close } = await opened(directory)
  const start = startCommand('backpack', ['start', directory, '--port', '0'])
  await start.printed(new RegExp(`Waiting for a backpack command \\(process ${process.pid}\\)`))
  // Not earlier, because the start could name this command while it tries to take the lock.
  const second = startCommand('backpack', ['undelete', 'photos/gone', '--file', directory])
  await second.printed(new RegExp(`Waiting for process ${process.pid}`))
  await close()
  // Either may be first.
  const [, url] = await start.printed(/Serving \S+ at (\S+)[^]*Ctrl-C stops it/)
  expect(await second.ended()).toMatchObject({ code: 0 })
  expect((await fetch(`${url}/photos/gone`, { method: 'HEAD' })).status).toBe(200)
  expect(readdirSync(directory).filter((name) => name.startsWith('command-'))).toEqual([])
})

test.each(['status', 'key list', 'repair', 'compact', 'doctor', 'undelete photos/cat.jpg'])(
  '%s creates nothing in a directory that is no server',
  async (words) => {
    const empty = temporaryDirectory()
    for (const file of [empty, join(empty, 'missing')]) {
      const { code, stderr } = await runHosted('backpack', [...words.split(' '), '--file', file])
      expect({ code, stderr }).toEqual({
        code: 1,
        stderr: expect.stringContaining('does not exist') as string,
      })
    }
    expect(readdirSync(empty)).toEqual([])
  },
)

test.each([
  ['compact', 'x'],
  ['compact', '--url', 'x'],
  ['doctor', 'x'],
  ['undelete', 'cat.jpg', 'x'],
])('%s with --file and a single store is refused', async (...args) => {
  const { code, stderr } = await runHosted('backpack', [...args, '--file', temporaryDirectory()])
  expect({ code, stderr }).toEqual({
    code: 2,
    stderr: expect.stringContaining('cannot be combined') as string,
  })
})

test('compact refuses a server whose trash was only an option of its last start', async () => {
  const { directory, server, backpack } = await serverWithTrash()
  await server.close()
  await withServer({ file: directory }, async ({ tree }) => {
    for (const path of [treePaths.format, treePaths.retention])
      if (await tree.get(path)) await tree.remove(path)
  })
  expect(await backpack('compact')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('Start it once') as string,
  })
})

test('status, doctor and the disk commands name daemons that have another protocol number', async () => {
  const { directory, server, backpack } = await serverWithTrash()
  const former = { kind: 'replicator', hostname: 'two', pid: 8, startedAtMs: 1, packageVersion: '1.7.0' }
  const message = expect.stringMatching(/(process 8\)|Process 8 on two) has protocol 1/) as string
  await withServer({ file: directory }, async ({ tree }) => {
    await tree.create(`${treePaths.daemons}/former`, Buffer.from(JSON.stringify(former)), { ephemeral: true })
    await expect.poll(() => backpack('status --check')).toMatchObject({ code: 1, stdout: message })
    await server.close()
    for (const command of ['status', 'doctor', 'disk list'])
      expect(await backpack(command)).toMatchObject({ code: 1, stderr: message })
  })
})
