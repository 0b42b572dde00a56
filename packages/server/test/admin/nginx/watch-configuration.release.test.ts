// What --watch does, with a real nginx that reads the file: written, checked, reloaded, or kept.
// @module-tag nginx
import { StoreNode } from '@backpack/test-cluster/store-node'
import type { ClusterSnapshot, ClusterWatch } from '@backpack/cluster-model'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { followModel, InstalledConfiguration } from '../../../src/admin/nginx/watch-configuration.js'
import { nginxOptions, snapshotOf, unresolvableHost } from './snapshots.js'
import { startTier } from './start-tier.js'
import { requestBlob, putOn } from './blob-requests.js'

const said: string[] = []

beforeEach(() => {
  said.length = 0
  const write = vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    said.push(String(text).trimEnd())
    return true
  })
  onTestFinished(() => write.mockRestore())
})

function modelOf(...args: Parameters<typeof snapshotOf>): ClusterSnapshot {
  return {
    setup: 'daemons',
    servers: new Map(),
    queue: undefined,
    daemons: [],
    buckets: new Map(),
    adminAccess: 'open',
    requiresKeys: false,
    problems: [],
    ...snapshotOf(...args),
  }
}

/** A model that the test changes. */
class HandMadeWatch implements ClusterWatch {
  readonly hasCluster = true
  snapshot: ClusterSnapshot
  readonly #listeners = new Set<(snapshot: ClusterSnapshot) => void>()

  constructor(snapshot: ClusterSnapshot) {
    this.snapshot = snapshot
  }

  become(snapshot: ClusterSnapshot): void {
    this.snapshot = snapshot
    for (const listener of this.#listeners) listener(snapshot)
  }

  onChange(listener: (snapshot: ClusterSnapshot) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  close(): void {
    this.#listeners.clear()
  }
}

async function startEdge() {
  const [first, second] = [await StoreNode.start(), await StoreNode.start()]
  await putOn(first, '/a', Buffer.from('of the first'))
  await putOn(second, '/a', Buffer.from('of the second'))
  const edge = await startTier({}, modelOf({ 1: [first] }))
  const options = nginxOptions({ listen: [`127.0.0.1:${edge.port}`], workDirectory: edge.directory })
  return { first, second, edge, kept: new InstalledConfiguration(edge.configPath, options, undefined) }
}

test('the running nginx follows the model: a shard is added, moved and removed without a failed request', async () => {
  const { first, second, edge, kept } = await startEdge()
  const watch = new HandMadeWatch(modelOf({ 1: [first] }))
  const ending = new AbortController()
  const following = followModel(watch, (snapshot) => kept.bringUpTo(snapshot), { signal: ending.signal })
  const statuses = new Set<number>()
  const load = (async () => {
    while (!ending.signal.aborted) {
      statuses.add((await requestBlob(edge.port, '/1:a')).status)
      await setTimeout(2)
    }
  })()
  const poll = (target: string) => {
    return expect.poll(async () => {
      const { status, body } = await requestBlob(edge.port, target)
      return status === 200 ? body.toString() : status
    })
  }
  watch.become(modelOf({ 1: [first], new: [first] }))
  await poll('/new:a').toBe('of the first')
  watch.become(modelOf({ 1: [first], new: [second] }))
  await poll('/new:a').toBe('of the second')
  watch.become(modelOf({ 1: [first] }))
  await poll('/new:a').toBe(404)
  ending.abort()
  await Promise.all([following, load])
  expect([...statuses]).toEqual([200])
  expect(readdirSync(edge.directory).filter((name) => name.endsWith('.new'))).toEqual([])
})

test('many changes at once cause one reload, size changes none', async () => {
  const { first, edge, kept } = await startEdge()
  const watch = new HandMadeWatch(modelOf({ 1: [first] }))
  const ending = new AbortController()
  const worked: ClusterSnapshot[] = []
  const following = followModel(
    watch,
    async (snapshot) => {
      const succeeded = await kept.bringUpTo(snapshot)
      worked.push(snapshot)
      return succeeded
    },
    { signal: ending.signal },
  )
  await expect.poll(() => worked.length).toBe(1)
  for (let id = 2; id <= 50; id++) {
    watch.become(modelOf({ 1: [first], [id]: [first] }))
    // Lets the follower react, but lets no timer fire, however slow the machine is.
    await Promise.resolve()
  }
  await expect.poll(() => worked.at(-1)).toBe(watch.snapshot)
  watch.become({ ...watch.snapshot, daemons: [] })
  await expect.poll(() => worked.at(-1)).toBe(watch.snapshot)
  ending.abort()
  await following
  expect(said.filter((text) => text === `${edge.configPath} is written.`)).toHaveLength(1)
  // The other reload is at startup, for a file that was written but not loaded before.
  expect(said.filter((text) => text === 'nginx reloads.')).toHaveLength(2)
})

test('a configuration that nginx rejects does not replace the file, and is logged once', async () => {
  const { first, edge, kept } = await startEdge()
  expect(await kept.bringUpTo(modelOf({ 1: [first] }))).toBe(true)
  const before = readFileSync(edge.configPath, 'utf8')
  const refused = modelOf({ 1: [{ host: unresolvableHost, port: 9001 }] })
  expect(await kept.bringUpTo(refused)).toBe(false)
  expect(await kept.bringUpTo(refused)).toBe(false)
  expect(readFileSync(edge.configPath, 'utf8')).toBe(before)
  expect(readdirSync(edge.directory).filter((name) => name.endsWith('.new'))).toEqual([])
  expect((await requestBlob(edge.port, '/1:a')).status).toBe(200)
  expect(said.filter((text) => text.includes('nginx rejects the new configuration'))).toHaveLength(1)
  expect(said.join('\n')).toContain('host not found in upstream')
})

test('a model without shards does not replace an existing file', async () => {
  const { first, edge, kept } = await startEdge()
  await kept.bringUpTo(modelOf({ 1: [first] }))
  const before = readFileSync(edge.configPath, 'utf8')
  expect(await kept.bringUpTo(modelOf({}))).toBe(false)
  expect(readFileSync(edge.configPath, 'utf8')).toBe(before)
  expect(said).toContain(`${edge.configPath} is unchanged: the cluster has no shards.`)
})

test('nginx is not running: the file is written, the reload is retried', async () => {
  const { second, edge, kept } = await startEdge()
  await edge.stop()
  expect(await kept.bringUpTo(modelOf({ 1: [second] }))).toBe(false)
  expect(said.join('\n')).toContain('nginx could not be reloaded')
  await edge.restart()
  expect((await requestBlob(edge.port, '/1:a')).body.toString()).toBe('of the second')
  expect(await kept.bringUpTo(modelOf({ 1: [second] }))).toBe(true)
  expect(said.at(-1)).toBe('nginx reloads.')
})

test('a reload command is run by a shell instead, and its failure is logged', async () => {
  const directory = temporaryDirectory()
  const path = join(directory, 'nginx.conf')
  const mark = join(directory, 'mark')
  const options = nginxOptions({ listen: ['127.0.0.1:18080'], workDirectory: directory })
  const model = modelOf({ 1: [{ host: '127.0.0.1', port: 9001 }] })
  expect(await new InstalledConfiguration(path, options, `echo here > ${mark}`).bringUpTo(model)).toBe(true)
  expect(readFileSync(mark, 'utf8')).toBe('here\n')
  expect(await new InstalledConfiguration(path, options, 'echo why it failed; exit 3').bringUpTo(model)).toBe(
    false,
  )
  expect(said.at(-1)).toBe('nginx could not be reloaded:\nwhy it failed')
})

test('warnings are logged once for as long as they apply', async () => {
  const { first, kept } = await startEdge()
  const lacking = {
    ...modelOf({ 1: [first], 2: [] }),
    problems: ['Shard 2 names server 9, which is unknown'],
  }
  await kept.bringUpTo(lacking)
  await kept.bringUpTo({ ...lacking })
  expect(said.filter((text) => text.includes('Shard 2'))).toEqual([
    'Warning: Shard 2 names server 9, which is unknown.\nWarning: Shard 2 has no stores: requests for its photos return 503.',
  ])
})

test('a file that cannot be written is an error that names it', async () => {
  const options = nginxOptions()
  const kept = new InstalledConfiguration('/no/such/directory/nginx.conf', options, undefined)
  await expect(kept.bringUpTo(modelOf({}))).rejects.toMatchObject({ code: 'ENOENT' })
  expect(existsSync('/no/such/directory')).toBe(false)
})

test('a half-written candidate of a killed process is not mistaken for the file', async () => {
  const { first, edge, kept } = await startEdge()
  writeFileSync(`${edge.configPath}.1.new`, 'half')
  expect(await kept.bringUpTo(modelOf({ 1: [first] }))).toBe(true)
  expect((await requestBlob(edge.port, '/1:a')).status).toBe(200)
})
