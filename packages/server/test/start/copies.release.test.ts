// Disks and replicas of a server. A disk is unmounted here by putting an empty directory in its place.
import { openTree, readCluster, replaceServer } from '@backpack/cluster-model'
import { silentLog } from '@backpack/system'
import { startDaemon, Store } from '@backpack/store'
import { readProcedures, runAsTyped } from '@backpack/test-cluster/page-commands'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { runHosted } from '@backpack/test-cluster/command-host'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { startBackpack } from '../../src/index.js'
import { keysOnDisk, started } from './started.js'

const clusterSecret = 'the secret of this cluster'
const patiently = { timeout: 60_000, interval: 200 }

function machine() {
  const root = temporaryDirectory()
  const [a, b] = [join(root, 'a'), join(root, 'b')]
  for (const disk of [a, b]) mkdirSync(disk)
  return { root, directory: join(root, 'data'), a, b }
}

function unmount(disk: string): void {
  renameSync(disk, `${disk}-unmounted`)
  mkdirSync(disk)
}

function mount(disk: string): void {
  rmSync(disk, { recursive: true })
  renameSync(`${disk}-unmounted`, disk)
}

async function replica(options: { clusterSecret?: string } = { clusterSecret }) {
  const path = temporaryDirectory()
  const store = await Store.open({ path, reserveBytes: 0 })
  const daemon = await startDaemon({ store, host: '127.0.0.1', port: 0, log: silentLog, ...options })
  let stopping: Promise<void> | undefined
  const stop = () => (stopping ??= daemon.drain().then(() => store.close()))
  onTestFinished(stop)
  return { path, url: daemon.url, stop }
}

async function modelOf(directory: string) {
  const tree = await openTree({ file: join(directory, 'cluster.json') })
  onTestFinished(() => tree.close())
  const places = async () =>
    (await readCluster(tree)).shards
      .get('1')!
      .nodes.map(({ localDirectory, url }) => localDirectory ?? `${url}/`)
  return { tree, places }
}

test('a disk and a replica that are added later fill by themselves, and stay when their options are left out', async () => {
  const { directory, a } = machine()
  const two = await replica()
  const first = await started({ directory })
  expect(await first.status('PUT', '/photos/old', 'old')).toBe(200)
  await first.close()
  const { places } = await modelOf(directory)
  expect(await places()).toEqual(['store-1'])

  const second = await started({ directory, clusterSecret, disks: [a], replicas: [two.url] })
  expect(await second.get('/photos/old')).toBe('old')
  for (const path of [a, two.path]) await expect.poll(() => keysOnDisk(path), patiently).toEqual(['old'])
  await second.close()

  expect(await (await started({ directory })).status('PUT', '/photos/new', 'new')).toBe(200)
  expect(await places()).toEqual(['store-1', a, two.url])
  for (const path of [a, two.path])
    await expect.poll(() => keysOnDisk(path), patiently).toEqual(['new', 'old'])
})

test('an unmounted disk is not written to, and catches up when it returns', async () => {
  const { directory, a, b } = machine()
  const options = { directory, disks: [a, b] }
  const first = await started(options)
  expect(await first.status('PUT', '/photos/1', 'one')).toBe(200)
  await untilSettled(directory)
  await first.close()
  expect(existsSync(join(directory, 'store-1'))).toBe(false)

  unmount(b)
  const second = await started(options)
  expect(await second.status('PUT', '/photos/2', 'two')).toBe(200)
  expect(await second.keys('photos')).toEqual(['1', '2'])
  expect(readdirSync(b)).toEqual([])
  mount(b)
  await expect.poll(() => keysOnDisk(b), patiently).toEqual(['1', '2'])
})

test('a disk that disappears while the server runs is closed, and taken back when it returns', async () => {
  const { directory, a, b } = machine()
  const { status, get, keys } = await started({ directory, disks: [a, b] })
  expect(await status('PUT', '/photos/1', 'one')).toBe(200)
  await untilSettled(directory)

  unmount(a)
  expect(await status('PUT', '/photos/2', 'two')).toBe(200)
  await expect.poll(() => get('/-/cluster'), patiently).toContain('NODE_DOWN')
  expect(await status('PUT', '/photos/3', 'three')).toBe(200)
  await expect.poll(() => keys('photos'), patiently).toEqual(['1', '2', '3'])
  expect(readdirSync(a)).not.toContain('volumes')
  mount(a)
  await expect.poll(() => keysOnDisk(a), patiently).toEqual(['1', '2', '3'])
})

test('a new disk at the place of a lost one is filled after server replace', async () => {
  const { directory, a, b } = machine()
  expect(await (await started({ directory, disks: [a, b] })).status('PUT', '/photos/1', 'one')).toBe(200)
  unmount(b)
  const replaced = await runHosted('backpack-cluster', ['server', 'replace', '2', b, '--file', directory])
  expect(replaced.code, replaced.stderr).toBe(0)
  await expect.poll(() => keysOnDisk(b), patiently).toEqual(['1'])
})

test('the commands of the manual replace a failed disk, and decommission another', {
  timeout: 180_000,
}, async () => {
  const { root, a, b } = machine()
  const [directory, fresh] = [join(root, 'var/lib/backpack'), join(root, 'mnt/new/backpack')]
  for (const path of [directory, fresh]) mkdirSync(path, { recursive: true })
  const { status, get } = await started({ directory, disks: [a, b] })
  expect(await status('PUT', '/photos/1', 'one')).toBe(200)
  const follow = async (heading: string, here = new Map<string, string>()) => {
    for (const command of readProcedures().get(heading) ?? []) await runAsTyped(command, { root, here })
  }
  unmount(b)
  await follow('Replacing a failed disk in a server', new Map([[join(root, 'mnt/b/backpack'), b]]))
  expect(await keysOnDisk(fresh)).toEqual(['1'])
  const here = new Map([
    ['drain 4', `drain 1 --copies 1 --file ${directory}`],
    ['remove 4', `remove 1 --file ${directory}`],
  ])
  await follow('Decommissioning a store', here)
  expect(await (await modelOf(directory)).places()).toEqual([fresh])
  expect(await get('/photos/1')).toBe('one')
})

test('without any of its disks it does not start', async () => {
  const { root, directory, a, b } = machine()
  await (await started({ directory, disks: [a, b] })).close()
  for (const disk of [a, b]) unmount(disk)
  await expect(startBackpack({ directory, disks: [a, b] })).rejects.toThrow(/No copy .* not mounted/)
  expect([readdirSync(a), readdirSync(b)]).toEqual([[], []])
  await (await started({ directory: join(root, 'other'), disks: [a] })).close()
  await expect(startBackpack({ directory })).rejects.toThrow('the wrong disk is mounted')
})

test('a disk or replica that cannot hold a copy is refused, and the model stays as it is', async () => {
  const { root, directory, a, b } = machine()
  await (await started({ directory, clusterSecret, disks: [a] })).close()
  const [open, stranger, stopped] = [
    await replica({}),
    await replica({ clusterSecret: 'the secret of another cluster' }),
    await replica(),
  ]
  await stopped.stop()
  symlinkSync(a, join(root, 'link'))
  writeFileSync(join(b, 'holiday.jpg'), 'a photo')
  const rejections = [
    [{ disks: [join(root, 'missing')] }, 'is not a directory'],
    [{ disks: [join(root, 'link')] }, 'is the same directory'],
    [{ disks: [directory] }, 'is the same directory'],
    [{ disks: [b] }, 'needs an empty directory'],
    [{ replicas: ['two:10001'] }, 'is not the URL'],
    [{ replicas: [open.url] }, 'does not have the cluster secret'],
    [{ replicas: [stranger.url] }, 'does not have the cluster secret'],
    [{ replicas: [stopped.url] }, 'is unreachable'],
  ] as const
  for (const [options, message] of rejections)
    await expect(startBackpack({ directory, ...options })).rejects.toThrow(message)
  const { tree, places } = await modelOf(directory)
  expect([await places(), (await readCluster(tree)).servers.size]).toEqual([[a], 1])
  expect(existsSync(join(root, 'missing'))).toBe(false)
})

test('an option does not bring back a disk that an operator has replaced', async () => {
  const { directory, a, b } = machine()
  const options = { directory, clusterSecret, disks: [a, b] }
  const first = await started(options)
  const two = await replica()
  const { tree, places } = await modelOf(directory)
  await replaceServer(tree, { id: '2', url: two.url })
  await first.close()
  unmount(b)
  const warnings: string[] = []
  await started({ ...options, log: { ...silentLog, warn: (_details, message) => warnings.push(message) } })
  expect([await places(), readdirSync(b)]).toEqual([[a, two.url], []])
  expect(warnings.join()).toContain(`${b} was replaced or removed`)
})
