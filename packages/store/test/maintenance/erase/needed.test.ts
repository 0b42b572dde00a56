// Needles that the key map does not point to, and that the store may still need.
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { LosingDisk } from '../../helpers/losing-disk.js'
import { filesWith } from '../../helpers/old-bytes.js'
import { openStore } from '../../helpers/open-store.js'
import { FaultyDisk } from '../../helpers/faulty-disk.js'
import { appendNeedle, indexPath, volumePath } from '../../helpers/volume-on-disk.js'

const soon = { eraseAfterMs: 50, flushIntervalMs: 10 }

test("with durability 'os', a photo is not erased before the one that replaced it would survive a power cut", async () => {
  const path = temporaryDirectory()
  const first = Buffer.alloc(1_100_000, 'the first one ')
  const store = await openStore({ path })
  await store.put('a', first)
  await store.close()
  const losing = new LosingDisk(path)
  const disk = new FaultyDisk(losing)
  const unsynced = { durability: 'os', flushIntervalMs: 60_000 } as const
  const hasty = await openStore({ path, files: disk, eraseAfterMs: 50, ...unsynced })
  await hasty.put('a', Buffer.from('the second one'))
  let passes = 0
  disk.fails = (operation, file) => {
    if (operation === 'read' && file === indexPath(path)) passes++
    return false
  }
  await until(() => passes > 10, 'it had several passes')
  const after = `${temporaryDirectory()}/after`
  losing.powerCut(after)
  const again = await openStore({ path: after })
  expect((await again.get('a'))?.data.equals(first)).toBe(true)
})

test('of two equal needles both stay, because one may turn out to be damaged, and both are erased with the photo', async () => {
  const path = temporaryDirectory()
  await (await openStore({ path })).close()
  const store = await openStore({ path })
  await store.put('b', Buffer.from('another photo'))
  await store.close()
  const fields = { name: Buffer.from('a'), version: 1n << 16n }
  for (let copy = 0; copy < 2; copy++) appendNeedle(volumePath(path), Buffer.from('twins'), fields)
  const again = await openStore({ path, ...soon })
  const countTwins = () => readFileSync(volumePath(path), 'latin1').split('twins').length - 1
  await again.delete('b')
  await until(() => filesWith(path, ['another photo']).length === 0, 'it had a pass')
  expect(countTwins()).toBe(2)
  await again.delete('a')
  await until(() => countTwins() === 0, 'both are gone')
})

test('a store that is closed while it erases resumes after the next start', async () => {
  const path = temporaryDirectory()
  const options = { path, ...soon }
  const filled = await openStore({ path })
  const names = ['a', 'b', 'c']
  for (const name of names) await filled.put(name, Buffer.alloc(1_100_000, `SECRET ${name}`))
  for (const name of names) await filled.delete(name)
  await filled.close()
  const files = new FaultyDisk()
  let isErasing = false
  let isClosing = false
  files.beforeWrite = async (bytes) => {
    if (bytes.length < 1_000_000) return
    isErasing = true
    await until(() => isClosing, 'the store is closing')
  }
  const store = await openStore({ ...options, files })
  await until(() => isErasing, 'the first photo is being overwritten')
  const closed = store.close()
  isClosing = true
  await closed
  const left = filesWith(path, ['SECRET']).length
  expect(left).toBe(1)
  const again = await openStore(options)
  await until(() => filesWith(path, ['SECRET']).length === 0, 'the rest is gone')
  for (const name of names) expect((await again.openBlob(name))?.deleted).toBe(true)
})
