// @module-tag redis
// @module-tag zookeeper
import { enableErasure } from '@backpack/cluster-model'
import type { Core } from '@backpack/coordinator/core'
import { runHosted } from '@backpack/test-cluster/command-host'
import { readProcedures } from '@backpack/test-cluster/page-commands'
import { runCommand } from '@backpack/test-cluster/run-command'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { cpSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { openServerTree } from '../../src/directory/server-tree.js'
import { filesBelow, unmount } from '../backup/machine.js'
import { Replica } from '../takeover/servers.js'
import { clusterOn, secret, type TestMachine } from './machines.js'

const servers = sharedServers({ redis: 2 })
const backpack = (...words: string[]) => runHosted('backpack', words)
const cost = /has missed writes since 2[^]*deleted photos will be served. A conditional write can replace/
const saying = (code: number, text: RegExp) => ({ code, stderr: expect.stringMatching(text) as unknown })
const photosOn = ({ client }: TestMachine) =>
  Promise.all([client.get('/photos/cat'), client.get('/photos/dog')])

async function twoMachines(options: Parameters<TestMachine['start']>[0] = {}) {
  const cluster = clusterOn(servers)
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  await one.start(options)
  await two.start(options)
  await one.put('cat')
  await one.untilHealthy()
  return { one, two }
}

/** The words of each command of a procedure in the manual, with the paths of this machine. */
function commandsOf(heading: string, { directory, root }: TestMachine): string[][] {
  const localize = (word: string) =>
    word === '/var/lib/backpack'
      ? directory
      : word.includes('/')
        ? join(root, word.replaceAll('/removed', ''))
        : word
  return readProcedures()
    .get(heading)!
    .map((line) => line.replace(/ +#.*/, '').split(' ').slice(1).map(localize))
}

async function putInParts({ client }: TestMachine, path: string, content: string): Promise<void> {
  const uploadId = /<UploadId>(\w+)/.exec(await (await client.request('POST', `${path}?uploads`)).text())?.[1]
  const { headers } = await client.request('PUT', `${path}?partNumber=1&uploadId=${uploadId}`, content)
  const list = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${headers.get('etag')}</ETag></Part></CompleteMultipartUpload>`
  expect(await client.status('POST', `${path}?uploadId=${uploadId}`, list)).toBe(200)
}

test('a promoted machine serves with restrictions, until the other one returns and is merged', async () => {
  const { one, two } = await twoMachines()
  expect(await two.run('machine', 'promote')).toMatchObject(saying(1, /No copy is recorded as outdated/))
  await two.stop()
  await one.put('dog')
  await one.client.status('DELETE', '/photos/cat')
  expect(await one.run('machine', 'promote')).toMatchObject(saying(1, /A current copy is reachable/))
  await one.stop()
  await two.start()
  await expect
    .poll(async () => (await two.run('status', '--check')).stdout)
    .toMatch(/waits for disk \S+ on 127.0.0.1[^]*machine promote/)
  expect((await two.run('disk', 'list')).stdout).toContain(`${two.disk} is OUTDATED since`)
  const [dryRun = [], promote = []] = commandsOf('When only an outdated copy is left', two)
  expect(await backpack(...dryRun)).toMatchObject(saying(0, cost))
  const clock = join(import.meta.dirname, '../../../../test-cluster/src/helpers/shifted-clock.cjs')
  const env = { TEST_CLOCK_AHEAD_MS: '-280000', NODE_OPTIONS: `--require=${clock}` }
  expect(await runCommand('backpack', promote, { env })).toMatchObject(saying(1, /Correct the clock/))
  expect(await photosOn(two)).toEqual([503, 503])

  // As in a network split, the other machine has its session, but its disk is unreachable.
  const mount = unmount(one.disk)
  await one.start()
  expect(await two.run('machine', 'promote', '--force', '--dry-run')).toMatchObject(
    saying(0, /still connected to ZooKeeper/),
  )
  await one.stop()
  mount()

  const { stdout } = await backpack(...promote, '--json', '--yes')
  expect(JSON.parse(stdout)).toMatchObject({ promoted: [{ shard: '1', place: two.disk }] })
  await expect.poll(() => photosOn(two)).toEqual(['photo cat', 404])
  await two.put('eel')
  expect((await two.run('audit')).stdout).toContain('copy-promoted shard 1')
  const target = join(two.root, 'backup')
  expect(await backpack('backup', two.directory, target, '--wait', '0')).toMatchObject(
    saying(3, /is unmerged[^]*uncertain/),
  )
  const rewind = ['rewind', 'photos', '--to', 'now', '--yes']
  expect(await two.run(...rewind)).toMatchObject(saying(1, /merged/))
  await expect(two.server!.coordinator.bucket('photos').undelete('cat')).rejects.toThrow('merged')
  expect(await two.run(...rewind, '--from-backup', target)).toMatchObject(saying(1, /merged/))
  expect(await two.run('machine', 'remove', '127.0.0.1')).toMatchObject(saying(1, /is unmerged/))

  await one.start()
  await expect.poll(() => one.run('repair', '--watch')).toMatchObject({ code: 0 })
  expect(JSON.parse((await one.run('disk', 'list', '--json')).stdout)).toMatchObject({
    disks: [{ copy: 'current' }, { copy: 'current' }],
  })
  for (const machine of [one, two]) await machine.untilOnDisk(['dog', 'eel'])
  expect(await two.run(...rewind)).toMatchObject({ code: 0 })
})

test('an erased folder leaves the disk of a machine that was off', async () => {
  const { one, two } = await twoMachines()
  await one.put('user/secret')
  await putInParts(one, '/photos/user/parts', 'photo user/secret in parts')
  const disksWithIt = () =>
    [one, two].filter(({ disk }) =>
      filesBelow(disk).some((path) => readFileSync(path).includes('photo user/')),
    )
  await expect.poll(() => disksWithIt().length).toBe(2)
  {
    await using tree = await openServerTree(join(one.directory, 'cluster.json'))
    await enableErasure(tree, 4_000)
  }
  await two.stop()
  expect(await one.run('erase', 'photos/user/', '--yes')).toMatchObject({ code: 0 })
  await two.start()
  expect(await two.client.get('/photos/user/secret')).not.toBe('photo user/secret')
  await expect.poll(() => disksWithIt().length, { interval: 200 }).toBe(0)
  expect(await two.client.keys('photos')).toEqual(['cat'])
})

test('while the other machine is off, a complete copy of a disk serves, and an older one can be promoted', async () => {
  const { one, two } = await twoMachines()
  await one.stop()
  await two.stop()
  const snapshot = `${two.disk}-snapshot`
  cpSync(two.disk, snapshot, { recursive: true })
  const startFromSnapshot = () => {
    rmSync(two.disk, { recursive: true })
    cpSync(snapshot, two.disk, { recursive: true })
    return two.start()
  }
  await startFromSnapshot()
  await expect.poll(() => photosOn(two)).toEqual(['photo cat', 404])
  await one.start()
  await two.put('dog')
  await one.untilHealthy()
  await Promise.all([one.stop(), two.stop()])

  await startFromSnapshot()
  expect(await photosOn(two)).toEqual([503, 503])
  await expect.poll(async () => (await two.run('status', '--check')).stdout).toContain('machine promote')
  expect(await two.run('machine', 'promote', '--yes')).toMatchObject(saying(0, /may be a copy or snapshot/))
  await expect.poll(() => photosOn(two)).toEqual(['photo cat', 404])
  await two.put('eel')
  await one.start()
  for (const machine of [one, two]) await machine.untilOnDisk(['cat', 'dog', 'eel'])
})

test('the removal of the only current machine says what is lost, and its photos can be rescued', async () => {
  const { one, two } = await twoMachines()
  await two.stop()
  await one.put('dog')
  await putInParts(one, '/photos/film', 'in parts')
  await expect
    .poll(() => one.run('machine', 'remove', 'localhost'))
    .toMatchObject(saying(1, /no acknowledged write is lost/))
  await one.stop()
  await two.start()
  expect(await two.run('machine', 'remove', '127.0.0.1')).toMatchObject(saying(1, cost))
  expect(await two.run('machine', 'remove', '127.0.0.1', '--force')).toMatchObject(saying(0, cost))
  await expect.poll(() => photosOn(two)).toEqual(['photo cat', 404])
  const queue = () => (two.server!.coordinator.core as Core).status.queue.figures()
  await expect.poll(queue).toMatchObject({ total: 0, parked: 0 })

  const refusal = String(await one.start().catch((error: unknown) => error))
  expect(refusal).toContain(`backpack export ${one.disk} ./rescued`)
  expect(refusal).not.toContain('empty')
  const at = (name: string) => join(one.root, name)
  expect(await backpack('export', one.disk, at('rescued'))).toMatchObject({ code: 0 })
  expect(filesBelow(at('rescued/-/b')).map((path) => readFileSync(path, 'utf8'))).toContain('photo dog')
  const [backUp = [], restore = [], exportPhotos = []] = commandsOf(
    'Rescuing the photos of a removed machine',
    one,
  )
  expect(await backpack(...backUp)).toMatchObject(saying(3, /was removed/))
  expect(await backpack(...restore)).toMatchObject({ code: 3 })
  expect(await backpack(...exportPhotos)).toMatchObject({ code: 0 })
  expect(readFileSync(at('photos/film'), 'utf8')).toBe('in parts')
  expect((await two.run('status')).stdout).not.toContain(at('backup'))
})

test('a disk that is outdated stays so when its server becomes a machine of a cluster', async () => {
  const cluster = clusterOn(servers)
  const [one, replica] = [await cluster.machine(), await Replica.start({ secret })]
  await one.start({ member: undefined, replicas: [replica.url] })
  await one.put('cat')
  await one.untilHealthy()
  await one.stop()
  const mount = unmount(one.disk)
  await one.start({ member: undefined })
  await one.put('dog')
  await one.stop()
  await replica.stop()
  mount()
  expect(await one.run('export', 'photos', join(one.root, 'files'), '--wait', '0')).toMatchObject({ code: 1 })
  const address = ['--advertise', '127.0.0.1', '--store-port', String(one.storePort)]
  expect(await backpack('migrate', one.directory, ...address, ...cluster.words)).toMatchObject({ code: 0 })
  await one.start()
  expect(await one.client.get('/photos/dog')).toBe(503)
})

test('the current machine erases the parts of a deleted object while the other one and its Redis are dead', async () => {
  const { one, two } = await twoMachines({ retention: { keepDeletedMs: 0, eraseAfterMs: 10_000 } })
  const content = 'the content that must be erased'
  const isOnDisk = () => filesBelow(one.disk).some((path) => readFileSync(path).includes(content))
  await putInParts(one, '/photos/film', content)
  await one.untilHealthy()
  await two.stop()
  await servers.redis[1]!.kill()
  expect(isOnDisk()).toBe(true)
  expect(await one.client.status('DELETE', '/photos/film')).toBe(204)
  await expect.poll(isOnDisk).toBe(false)
})
