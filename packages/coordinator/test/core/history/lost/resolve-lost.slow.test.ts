import type { StoreNode } from '@backpack/test-cluster/store-node'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { join } from 'node:path'
import { Duplex } from 'node:stream'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { LostOptions } from '../../../../src/core/history/lost/resolve-lost.js'
import type { Core } from '../../../../src/core/index.js'
import { bucketCluster, listAll, textOf } from '../../bucket/bucket-cluster.js'

const lostError = { code: 'NODES_AWAY', details: { damaged: true } }
const after = (version: string) => BigInt(`0x${version}`) + (1n << 16n)

async function lossCluster(nodesPerShard: number[]) {
  const cluster = await bucketCluster({ nodesPerShard })
  const resolve = async (options: Partial<LostOptions> = {}) => {
    const { signal } = new AbortController()
    const report = await (cluster.coordinator.core as Core).resolveLost({ dryRun: false, signal, ...options })
    return { ...report, photos: report.photos.map(({ address, outcome }) => `${outcome} ${address}`) }
  }
  return { ...cluster, resolve }
}

function damage({ path }: StoreNode, text: string): void {
  for (const file of readdirSync(join(path, 'volumes')).filter((each) => each.endsWith('.volume'))) {
    const volume = join(path, 'volumes', file)
    const bytes = readFileSync(volume, 'latin1').replace(text, text.toUpperCase())
    writeFileSync(volume, bytes, { encoding: 'latin1', flag: 'r+' })
  }
}

test.each([
  ['a sibling', '12'],
  ['another shard', '21'],
])('a version that %s has lost hides the older one, and can be replaced', async (_, id) => {
  const { photos, node, setWritable, resolve, stop, restart } = await lossCluster([2, 1])
  await setWritable('2', false)
  const names = ['deleted', 'given', 'given-up', 'overwritten']
  for (const name of names) {
    const { version } = await photos.put(name, Buffer.from('old'))
    await node(id).store.losses.record(`-/b/photos/${name}`, after(version))
  }
  await expect(photos.get('given')).rejects.toMatchObject(lostError)
  await expect(photos.get('given', { range: { start: 1 } })).rejects.toMatchObject(lostError)
  await expect(photos.head('given')).rejects.toMatchObject(lostError)
  await expect(photos.put('given', Buffer.from('new'), { ifNoneMatch: '*' })).rejects.toMatchObject({
    code: 'PRECONDITION_FAILED',
  })
  expect((await listAll(photos)).names).toEqual(names)
  expect(await photos.delete('deleted')).toBe(true)
  await photos.put('overwritten', Buffer.from('new'))

  await stop('11')
  expect(await resolve({ action: 'delete' })).toMatchObject({
    photos: ['lost photos/given', 'lost photos/given-up'],
    unchecked: ['11'],
  })
  await restart('11')
  await resolve({ action: 'delete', dryRun: true })
  expect((await resolve({ action: 'earlier', address: 'photos/given' })).photos).toEqual([
    'reverted photos/given',
  ])
  expect((await resolve({ action: 'delete' })).photos).toEqual(['deleted photos/given-up'])
  expect(await Promise.all(names.map((name) => textOf(photos, name)))).toEqual([
    undefined,
    'old',
    undefined,
    'new',
  ])
  expect((await node(id).store.losses.page()).losses).toEqual([])
})

test('a photo with one intact copy is not lost, and a deleted version does not return', async () => {
  const { photos, node, resolve } = await lossCluster([2])
  const intact = { 'bad-header': 'intact', 'bad-data': 'some bytes' }
  for (const [name, body] of Object.entries(intact)) await photos.put(name, Buffer.from(body))
  for (const text of ['bad-header', 'some bytes']) damage(node('11'), text)
  for (const name of Object.keys(intact))
    await expect(node('11').read(`-/b/photos/${name}`)).rejects.toThrow()
  await photos.put('again', Buffer.from('withdrawn'))
  await photos.delete('again')
  await node('11').store.losses.record('-/b/photos/again', BigInt(Date.now() + 1) << 16n)
  expect((await resolve({ action: 'earlier' })).photos).toEqual(['unavailable photos/again'])
  expect((await resolve({ action: 'delete' })).photos).toEqual(['deleted photos/again'])
  for (const [name, body] of Object.entries(intact)) expect(await textOf(photos, name)).toBe(body)
})

test('a multipart object with a lost part returns to its earlier parts', async () => {
  const { photos, node, resolve } = await lossCluster([1])
  for (const body of ['the first film', 'the second film']) {
    const upload = await photos.uploads.begin('film')
    const part = await photos.uploads.putPart({ ...upload, number: 1 }, Buffer.from(body))
    await photos.uploads.complete(upload, [part])
  }
  damage(node('11'), 'the second film')
  await expect(photos.get('film')).rejects.toMatchObject(lostError)
  expect((await resolve({ action: 'earlier' })).photos).toEqual(['reverted photos/film'])
  expect(await textOf(photos, 'film')).toBe('the first film')
  expect((await node('11').store.losses.page()).losses).toEqual([])
})

test('the lost parts of an object are not given up together with another photo', async () => {
  const { photos, node, resolve } = await lossCluster([1])
  const { losses } = node('11').store
  const { uploadId } = await photos.uploads.begin('film')
  const film = ['-/b/photos/film', `-/p/photos/${uploadId}/00001.part`]
  for (const name of [...film, '-/b/photos/cat']) await losses.record(name, BigInt(Date.now()) << 16n)
  await resolve({ action: 'delete', address: 'photos/cat' })
  await resolve({ action: 'earlier' })
  expect((await losses.page()).losses.map(({ name }) => name)).toEqual(film)
  expect(await resolve({ action: 'delete' })).toMatchObject({ leftovers: 1 })
  expect((await losses.page()).losses).toEqual([])
})

test('an intact copy behind a connection that breaks is not given up', async () => {
  const { photos, node, resolve } = await lossCluster([2])
  await photos.put('large', Buffer.from(`${'-'.repeat(3_000_000)}the end`))
  damage(node('11'), 'the end')
  await expect(node('11').read('-/b/photos/large')).rejects.toThrow()
  const cut = vi.spyOn(Socket.prototype, 'write').mockImplementation(function (this: Socket, ...args) {
    if (this.localPort === node('12').port && this.bytesWritten > 1_000_000) this.destroy()
    return Duplex.prototype.write.apply(this, args as never)
  })
  onTestFinished(() => cut.mockRestore())
  expect(await resolve({ action: 'delete' })).toMatchObject({
    photos: ['lost photos/large'],
    unchecked: ['12'],
  })
  cut.mockRestore()
  damage(node('12'), 'the end')
  expect((await resolve({ action: 'delete' })).photos).toEqual(['deleted photos/large'])
})

test('outside of buckets, a read does not fail over to an older version', async () => {
  const { url, node, resolve } = await lossCluster([2])
  const status = async (name: string, method = 'GET') => {
    const response = await fetch(`${url}/1:${name}`, { method })
    await response.arrayBuffer()
    return response.status
  }
  const readOf = async (name: string) => (await fetch(`${url}/1:${name}`)).text()
  for (const name of ['a', 'b']) {
    // The body shows which node is asked first.
    for (const id of ['11', '12']) await node(id).store.put(name, Buffer.from(id), { version: 1n << 16n })
    await node(await readOf(name)).store.losses.record(name, BigInt(Date.now()) << 16n)
    expect([await status(name), await status(name, 'HEAD')]).toEqual([503, 503])
  }
  expect((await resolve({ action: 'delete', address: '1:a' })).photos).toEqual(['deleted 1:a'])
  expect((await resolve({ action: 'earlier' })).photos).toEqual(['reverted 1:b'])
  expect(await status('a')).toBe(410)
})
