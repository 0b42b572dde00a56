import { treePaths } from '@backpack/cluster-model'
import { HttpNodeClient } from '@backpack/store-client'
import { coordinate } from '@backpack/test-cluster/small-cluster'
import { hash } from 'node:crypto'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Bucket } from '../../../../src/core/index.js'
import { advanceClock } from '../../../helpers/advance-clock.js'
import { storedParts, textOf, uploadOf } from '../../bucket/bucket-cluster.js'
import { bytes, rewindCluster, stateOf } from './rewind-cluster.js'

const twoDaysMs = 2 * 86_400_000
/** The sweep finds only uploads that are a day old. */
const limits = { partsGraceMs: 100, partsSweepEveryMs: 100, nameLockMs: 60_000 }

async function putInParts(photos: Bucket, name: string, texts: readonly string[]) {
  const { upload, parts } = await uploadOf(photos, name, texts)
  return photos.uploads.complete(upload, parts)
}

test('multipart objects return with their parts, also into another shard, and replaced parts are removed', async () => {
  const cluster = await rewindCluster({ nodesPerShard: [1, 1], limits })
  const { bucket, photos, mark, setWritable } = cluster
  const names = ['deleted', 'overwritten', 'retagged']
  const states = () => Promise.all(names.map((name) => stateOf(bucket, name)))
  const { shardId } = await putInParts(photos, 'deleted', ['d1', 'd2'])
  await putInParts(photos, 'overwritten', ['o1', 'o2'])
  await putInParts(photos, 'retagged', ['r1'])
  const [before, toMs] = [await states(), await mark()]
  await photos.delete('deleted')
  await putInParts(photos, 'overwritten', ['x1'])
  await bucket.retag('retagged', { tags: { a: 'b' } })
  await expect.poll(() => storedParts(cluster)).toBe('list list r1 x1')
  await setWritable(shardId, false)
  await mark()

  expect(await bucket.rewind({ toMs })).toMatchObject({ restored: 1, reverted: 2, unavailable: 0 })
  await expect.poll(() => storedParts(cluster)).toBe('d1 d2 list list list o1 o2 r1')
  expect(await states()).toEqual(before)
  expect((await photos.head('deleted'))?.shardId).not.toBe(shardId)
  expect(await bucket.rewind({ toMs })).toMatchObject({ unchanged: 3 })
})

test('parts that the cleanup removes during a rewind are found again', async () => {
  const cluster = await rewindCluster({ nodesPerShard: [1] })
  const { photos, mark, tree, node } = cluster
  const { upload, parts } = await uploadOf(photos, 'a', ['he', 'llo'])
  await photos.uploads.complete(upload, parts)
  const toMs = await mark()
  await photos.delete('a')
  const create = tree.create.bind(tree)
  const lock = `${treePaths.nameLocks}/${hash('sha256', `-/p/photos/${upload.uploadId}/`)}`
  const spy = vi.spyOn(tree, 'create').mockImplementation(async (path, ...rest) => {
    if (path !== lock) return create(path, ...rest)
    spy.mockRestore()
    const { store } = node('11')
    for await (const { info } of store.scan()) if (info.name.startsWith('-/p/')) await store.delete(info.name)
    return create(path, ...rest)
  })
  expect(await photos.rewind({ toMs })).toMatchObject({ restored: 1 })
  expect(await textOf(photos, 'a')).toBe('hello')
})

test('an object that lacks a part is reported as unavailable, and nothing of it is written', async () => {
  const cluster = await rewindCluster({ nodesPerShard: [1] })
  const { photos, mark, node } = cluster
  await putInParts(photos, 'a', ['he', 'llo'])
  const { store } = node('11')
  for await (const { info } of store.scan()) if (info.name.includes('/00002.')) await store.delete(info.name)
  const toMs = await mark()
  await photos.put('a', bytes('new'))
  expect(await photos.rewind({ toMs })).toMatchObject({ sample: [{ name: 'a', outcome: 'unavailable' }] })
  expect(await textOf(photos, 'a')).toBe('new')
})

test('a rewind that is killed after any write, or loses to an upload, leaves parts that are used or can be removed', async () => {
  const cluster = await rewindCluster({ nodesPerShard: [1], limits })
  const { photos, mark } = cluster
  // The writes are: marker, two parts, list, object, marker. Object 6 is overwritten just after its list.
  const names = ['0', '1', '2', '3', '4', '5', '6']
  for (const name of names) await putInParts(photos, name, [`${name}a`, `${name}b`])
  const toMs = await mark()
  for (const name of names) await photos.delete(name)
  await expect.poll(() => storedParts(cluster)).toBe('')

  // Like a command, this coordinator exits before its own cleanup is due.
  const command = await coordinate(cluster)
  const { put } = HttpNodeClient.prototype
  const spy = vi.spyOn(HttpNodeClient.prototype, 'put')
  onTestFinished(() => spy.mockRestore())
  for (const name of names) {
    let writes = 0
    spy.mockImplementation(async function (this: HttpNodeClient, ...args) {
      if (writes === Number(name) && name !== '6') throw new Error('killed')
      const result = await put.apply(this, args)
      if (++writes === 4 && name === '6') await mark().then(() => photos.put(name, bytes('mine')))
      return result
    })
    const rewind = command.bucket('photos').rewind({ toMs, prefix: name })
    const outcome = await rewind.then(({ skipped }) => skipped).catch(({ message }: Error) => message)
    expect(outcome).toBe(name === '6' ? 1 : 'killed')
  }
  spy.mockRestore()
  await command.close()
  advanceClock(twoDaysMs)
  // After its list, object 4 may have been written, so its parts stay.
  await expect.poll(() => storedParts(cluster)).toBe('4a 4b 5a 5b list list')
  expect([await textOf(photos, '5'), await textOf(photos, '6')]).toEqual(['5a5b', 'mine'])

  expect(await photos.rewind({ toMs })).toMatchObject({ restored: 5, unchanged: 1, reverted: 1 })
  for (const name of names) expect(await textOf(photos, name)).toBe(`${name}a${name}b`)
  for (const name of names) await photos.delete(name)
  await expect.poll(() => storedParts(cluster)).toBe('')
})
