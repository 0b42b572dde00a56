import {
  changeCopyRecord,
  closeAll,
  type Closer,
  FileTree,
  readCluster,
  readCopyRecord,
} from '@backpack/cluster-model'
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { mkdirSync, renameSync, rmSync } from 'node:fs'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import * as z from 'zod'
import { coreShape } from '../../src/admin/cluster-options.js'
import { openCommandCore } from '../../src/admin/command-core.js'
import { readEpochRecord } from '../../src/takeover/server-identity.js'
import { keyVariables, startedCommand } from '../start/started.js'

async function serverWithTwoDisks() {
  const root = temporaryDirectory()
  const [directory, a, b] = ['data', 'a', 'b'].map((name) => join(root, name)) as [string, string, string]
  for (const disk of [a, b]) mkdirSync(disk)
  const states = async () => {
    await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
    return Object.values((await readCopyRecord(tree)).stores).map(({ state }) => state)
  }
  const start = (...words: string[]) => startedCommand([directory, ...words], keyVariables)
  const first = await start('--disk', a, '--disk', b)
  await expect.poll(states).toEqual(['current', 'current'])
  await untilSettled(directory)
  for (const name of ['unchanged', 'deleted', 'replaced'])
    await first.signed.status('PUT', `/photos/${name}`, 'old')
  await first.stop()
  return { directory, a, b, states, start }
}

/** A command beside a running server cannot open its queue. */
async function headAsCommand(directory: string, name: string) {
  await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
  const closers: Closer[] = []
  try {
    const args = z.object(coreShape).parse({ file: directory })
    const core = await openCommandCore(args, { tree, closers })
    return await core.bucket('photos').head(name)
  } finally {
    await closeAll(closers)
  }
}

async function portOf(directory: string, id: string) {
  await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
  return (await readCluster(tree)).servers.get(id)!.port
}

/** An unrelated web server. Returns the targets that it gets, without their random challenges. */
async function takePort(port: number) {
  const targets = new Set<string | undefined>()
  const program = createServer(({ url }, response) => {
    targets.add(url?.replace(/\?challenge=.*/, ''))
    response.writeHead(404).end()
  })
  onTestFinished(() => program.close().closeAllConnections())
  await once(program.listen(port, '127.0.0.1'), 'listening')
  return targets
}

const unmount = (disk: string) => renameSync(disk, `${disk}.unmounted`)
const mount = (disk: string) => renameSync(`${disk}.unmounted`, disk)

test('a disk that has missed writes serves only the unchanged names, while the queue has lost nothing', async () => {
  const { directory, a, b, states, start } = await serverWithTwoDisks()
  const read = () =>
    Promise.all(
      ['unchanged', 'never', 'deleted', 'replaced', 'new'].map((name) =>
        server.signed.get(`/photos/${name}`),
      ),
    )
  unmount(b)
  let server = await start()
  expect(await read()).toEqual(['old', 404, 'old', 'old', 404])
  expect(await states()).toEqual(['current', 'current'])
  for (const name of ['replaced', 'new'])
    expect(await server.signed.status('PUT', `/photos/${name}`, 'new')).toBe(200)
  expect(await server.signed.status('DELETE', '/photos/deleted')).toBe(204)
  await server.stop()

  mount(b)
  unmount(a)
  // The program on the port of the missing disk must get no name, and its responses must not count.
  const targets = await takePort(await portOf(directory, '1'))
  server = await start('--workers', '2')
  expect(await read()).toEqual(['old', 404, 503, 503, 503])
  expect(await server.signed.status('PUT', '/photos/new', 'rival')).toBe(503)
  expect([await server.signed.get('/photos'), await server.anonymous.get('/-/ready')]).toEqual([503, 503])
  expect([...targets]).toEqual(['/-/identity'])
  const { stdout } = await runHosted('backpack', ['status', '--json', '--file', directory])
  expect(JSON.parse(stdout)).toMatchObject({ servers: [{ state: 'down' }, { state: 'up' }] })
  expect((await runHosted('backpack', ['compact', '--file', directory])).code).toBe(1)
  expect([...targets]).not.toContain('/-/compact')
  await server.stop()

  rmSync(join(directory, 'queue'), { recursive: true })
  server = await start()
  expect(await read()).toEqual([503, 503, 503, 503, 503])
  mount(a)
  await expect.poll(states).toEqual(['current', 'current'])
  expect(await read()).toEqual(['old', 404, 404, 'new', 'new'])
  await server.stop()
})

test('an outdated disk serves an unchanged name only while the other shards respond', async () => {
  const { directory, a, b, states, start } = await serverWithTwoDisks()
  const others = [`${a}2`, `${b}2`]
  for (const disk of others) mkdirSync(disk)
  let server = await start(`--grow=${others.join()}`)
  await expect.poll(states).toEqual(['current', 'current', 'current', 'current'])
  await untilSettled(directory)
  await server.stop()
  unmount(b)
  server = await start()
  expect(await server.signed.status('DELETE', '/photos/deleted')).toBe(204)
  await server.stop()

  mount(b)
  for (const disk of [a, ...others]) unmount(disk)
  server = await start()
  expect(await server.signed.get('/photos/unchanged')).toBe(503)
  for (const disk of others) mount(disk)
  await expect.poll(() => server.signed.get('/photos/unchanged')).toBe('old')
  await server.stop()
})

test('a disk that has missed a write before the record of its shard began does not serve alone', async () => {
  const { directory, a, b, start } = await serverWithTwoDisks()
  const forgetRecord = async () => {
    await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
    await changeCopyRecord(tree, () => ({}))
  }
  // A server that stops just after `grow` is in this state.
  await forgetRecord()
  unmount(b)
  let server = await start()
  for (const name of ['replaced', 'new'])
    expect(await server.signed.status('PUT', `/photos/${name}`, 'new')).toBe(200)
  expect(await server.signed.get('/photos/replaced')).toBe('new')
  expect(await headAsCommand(directory, 'replaced')).toMatchObject({ name: 'replaced' })
  await server.stop()

  mount(b)
  unmount(a)
  server = await start()
  const reads = ['unchanged', 'replaced', 'new'].map((name) => server.signed.get(`/photos/${name}`))
  expect(await Promise.all(reads)).toEqual(['old', 503, 503])
  await expect(headAsCommand(directory, 'replaced')).rejects.toMatchObject({ code: 'NODES_AWAY' })
  await server.stop()

  // Version 1.6.0 leaves only the tasks.
  await forgetRecord()
  // The store that is present gets the port of the missing one.
  const port = await portOf(directory, '1')
  server = await start('--store-port', String(port - 1))
  expect(await portOf(directory, '2')).toBe(port)
  expect(await server.signed.get('/photos/replaced')).toBe(503)
  await server.stop()

  rmSync(join(directory, 'queue'), { recursive: true })
  server = await start()
  expect(await server.signed.get('/photos/replaced')).toBe(503)
  mount(a)
  await expect.poll(() => server.signed.get('/photos/replaced')).toBe('new')
  await server.stop()
})

test('a replaced disk causes no warning, and a rewind of the running server uses the history of the other disk', async () => {
  const { directory, a, b, start } = await serverWithTwoDisks()
  const time = new Date().toISOString()
  const wipe = (disk: string) => {
    rmSync(disk, { recursive: true })
    mkdirSync(disk)
  }
  const run = async (...words: string[]) => {
    const { code, stderr } = await runHosted('backpack', [...words, '--file', directory])
    expect(code, stderr).toBe(0)
    return stderr
  }
  const isReplaced = async (id: string) => {
    await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
    return (await readEpochRecord(tree, id))?.isReplaced
  }
  wipe(b)
  const server = await start()
  expect(await server.signed.status('DELETE', '/photos/deleted')).toBe(204)
  expect(await run('disk', 'replace', b, b)).not.toContain('trash')
  await run('repair', '--watch')
  await run('rewind', 'photos', '--to', time, '--yes')
  expect(await server.signed.get('/photos/deleted')).toBe('old')
  await expect.poll(() => isReplaced('2')).toBeUndefined()
  expect((await server.stop()).stderr).not.toContain('was emptied')

  // Only the last original disk takes a part of the trash with it.
  wipe(a)
  expect(await run('disk', 'replace', a, a, '--force')).toContain('The trash is not copied')
  expect(await isReplaced('1')).toBe(true)
})
