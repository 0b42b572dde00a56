// Tries what an installation is for: a photo is uploaded and comes back, through the commands and through the libraries.
import type { TreeAddress } from '@backpack/coordinator'
import { copyFileSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import type { UserProject } from './user-project.js'

const photo = join(workspaceRoot, 'packages/store/test/fixtures/images/animals/dog_head_nicu_buculei_01.png')

/** The names by which the three libraries are imported. */
export interface LibraryNames {
  readonly store: string
  readonly coordinator: string
  readonly replicator: string
}

export const scopedNames: LibraryNames = {
  store: '@backpack/store',
  coordinator: '@backpack/coordinator',
  replicator: '@backpack/replicator',
}

/** Runs `backpack serve`, `upload` and `get`, each in its own process. Returns the address of the store. */
export async function tryStoreCommands(project: UserProject): Promise<string> {
  copyFileSync(photo, join(project.directory, 'dog.png'))
  const server = project.start('backpack', 'serve', './photos-store', '--port', '0')
  const [, url = ''] = await server.printed(/ at (http:\S+)/)
  await project.run('backpack', 'upload', 'dog.png', '--url', url)
  await project.run('backpack', 'get', 'dog.png', '--url', url, '--output', 'back.png')
  expect(readFileSync(join(project.directory, 'back.png')).equals(readFileSync(photo))).toBe(true)
  return url
}

/** Uses a store in the process. */
export async function tryStoreLibrary(project: UserProject, { store }: LibraryNames): Promise<void> {
  const module = `
import { readFile } from 'node:fs/promises'
import { Store } from '${store}'
const photo = await readFile('dog.png')
const store = await Store.open({ path: './own-store' })
await store.put('dog.png', photo)
console.log((await store.get('dog.png')).data.equals(photo))
await store.close()
`
  expect((await project.runModule('store.mjs', module)).trim()).toBe('true')
}

/** Uploads, downloads, lists and resizes through a coordinator in the process. Its only node is the store at `url`. */
async function tryClusterLibraries(
  project: UserProject,
  { coordinator, replicator }: LibraryNames,
  { url, model }: { url: string; model: TreeAddress },
): Promise<void> {
  const module = `
import { readFile } from 'node:fs/promises'
import { addBucket, addServer, addShard, Coordinator, initCluster, openTree } from '${coordinator}'
import { GatewayClient } from '${coordinator}/client'
import { Replicator } from '${replicator}'
const photo = await readFile('dog.png')
const tree = await openTree(${JSON.stringify(model)})
await initCluster(tree, { queueKey: 'backpack', queueServers: [] })
await addServer(tree, { id: '1', url: '${url}', ifExists: 'refuse' })
await addShard(tree, { id: '1', nodes: ['1'], capacityBytes: 2 ** 30, ifExists: 'refuse', writable: true })
await addBucket(tree, { name: 'photos' })
const coordinator = await Coordinator.open({ cluster: tree, queue: { directory: './queue' }, images: {} })
const replicator = await Replicator.open({ cluster: tree, queue: coordinator.queue })
const s3 = await coordinator.listenS3({ host: '127.0.0.1', port: 0 })
const images = await coordinator.listenImages({ host: '127.0.0.1', port: 0 })
const read = async (address) => Buffer.from(await (await fetch(address)).arrayBuffer())
const { status } = await fetch(s3.url + 'photos/dog.png', { method: 'PUT', body: photo })
console.log(JSON.stringify({
  status,
  isEqual: photo.equals(await read(s3.url + 'photos/dog.png')),
  listing: String(await read(s3.url + 'photos?list-type=2')),
  pngWidth: (await read(images.url + 'photos/dog.png?w=40&fm=png')).readUInt32BE(16),
  client: typeof GatewayClient,
}))
await Promise.all([s3.drain(), images.drain()])
await replicator.close()
await coordinator.close()
await tree.close()
`
  const { listing, ...results } = JSON.parse(await project.runModule('cluster.mjs', module)) as {
    listing: string
  }
  expect(results).toEqual({ status: 200, isEqual: true, pngWidth: 40, client: 'function' })
  expect(listing).toContain('<Key>dog.png</Key>')
}

export async function tryEverything(
  project: UserProject,
  names: LibraryNames,
  model: TreeAddress = { file: './tree.json' },
): Promise<void> {
  const url = await tryStoreCommands(project)
  await tryStoreLibrary(project, names)
  await tryClusterLibraries(project, names, { url, model })
}
