import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { contentOf, VolumeBuilder } from '@backpack/test-cluster/volume-builder'
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { indexFileName, volumeFileName } from '../../src/engine/volume/volume-file.js'
import { nameKind } from '../../src/names/name-kind.js'
import { openStore } from '../helpers/open-store.js'
import { openKeeper } from './open-keeper.js'

const nameOf = (number: number) => `photo-${number}`.padEnd(1_000, '.')
const last = { prefix: 'photo-8999' }

/** The log has more than the 8 MiB for which a listing waits. The index has read it up to `logBytes`, or all of it. */
async function indexedStore(logBytes?: number) {
  const [storePath, indexPath] = [temporaryDirectory(), temporaryDirectory()]
  await (await openStore({ path: storePath })).close()
  const volume = new VolumeBuilder(storePath, 100)
  const content = contentOf(Buffer.from('photo'))
  for (let number = 0; number < 9_000; number++) volume.add({ name: nameOf(number), atMs: 1e12, content })
  volume.close()
  const { keeper, list } = openKeeper(storePath, indexPath, logBytes)
  await expect.poll(() => list(last)).toEqual(logBytes === undefined ? [nameOf(8_999)] : [])
  await keeper.close()
  const addLate = () => {
    volume.add({ name: 'late', atMs: 1e12, content })
    volume.close()
  }
  return { storePath, indexPath, addLate }
}

test('an index that has stopped near the end of a large log answers its first listing', async () => {
  const { storePath, indexPath } = await indexedStore(8_000_000)
  const { list, failures } = openKeeper(storePath, indexPath)
  expect([await list(last), failures]).toEqual([[nameOf(8_999)], []])
})

test('a complete index answers its first listing if a large log grows while it opens', async () => {
  const { storePath, indexPath, addLate } = await indexedStore()
  const { open } = nameKind
  const spy = vi.spyOn(nameKind, 'open').mockImplementationOnce((options) => {
    addLate()
    const sizeOf = (name: string) => statSync(join(storePath, 'volumes', name)).size
    const grown = {
      id: 1,
      identity: '',
      logBytes: sizeOf(indexFileName(1)),
      endBytes: sizeOf(volumeFileName(1)),
    }
    keeper.follow([grown], { isShort: false })
    return open(options)
  })
  onTestFinished(() => spy.mockRestore())
  const { keeper, list } = openKeeper(storePath, indexPath)
  expect(await list({ prefix: 'late' })).toEqual(['late'])
})

test('a damaged length in the known part of a log is reported, and does not hide the rest', async () => {
  const { storePath, indexPath } = await indexedStore(8_000_000)
  const path = join(storePath, 'volumes', indexFileName(1))
  const log = readFileSync(path)
  // This adds 16 MiB to the length of a block.
  log[log.indexOf('IPBK', 4_000_000) + 11]! ^= 1
  writeFileSync(path, log)
  const { list, failures } = openKeeper(storePath, indexPath)
  await expect(list(last)).rejects.toThrow('index log of volume 1 is damaged')
  await expect.poll(() => failures).toEqual([expect.stringContaining('index log of volume 1 is damaged')])
})
