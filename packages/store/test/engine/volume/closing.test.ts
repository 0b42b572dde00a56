// What a store holds open, and how it releases it.
// @module-tag linux
import { rmSync } from 'node:fs'
import { finished } from 'node:stream/promises'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { leftBytes } from '../../../src/engine/disk/free-memory.js'
import { Store } from '../../../src/index.js'
import { fillStore } from '../../helpers/filled-store.js'
import { openFilesBelow } from '../../helpers/open-files.js'
import { openStore } from '../../helpers/open-store.js'
import { patch, volumePath } from '../../helpers/volume-on-disk.js'

const film = Buffer.alloc(12 * 1024 * 1024, 'film')

test('a store closes although nobody reads a stream and a scan to their end', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path, stalledMsMax: 20 })
  await store.put('film', film)
  const { stream } = (await store.getStream('film'))!
  const scan = store.scan({ withData: true })
  stream.once('readable', () => void stream.read(1))
  await new Promise((resolve) => stream.once('readable', resolve))
  expect((await scan.next()).value?.info.name).toBe('film')
  await store.close()
  expect(openFilesBelow(path)).toEqual([])
  expect((await thrownBy(finished(stream.resume()))).code).toBe('STORE_CLOSED')
})

test('a stream that is being read continues to its end while the store closes', async () => {
  const store = await openStore()
  await store.put('film', film)
  const { stream } = (await store.getStream('film'))!
  const pieces: Buffer[] = []
  let closing: Promise<void> | undefined
  for await (const piece of stream as AsyncIterable<Buffer>) {
    pieces.push(piece)
    closing ??= store.close()
  }
  await closing
  expect(Buffer.concat(pieces).equals(film)).toBe(true)
})

test('a store that cannot be opened leaves no file open', async () => {
  const { path } = await fillStore()
  patch(volumePath(path), 12, Buffer.from([9]))
  patch(volumePath(path).replace('.volume', '.index'), 8, Buffer.from([9]))
  for (const readOnly of [false, true]) {
    expect((await thrownBy(Store.open({ path, readOnly }))).code).toBe('VOLUME_UNREADABLE')
    expect(openFilesBelow(path)).toEqual([])
  }
  rmSync(volumePath(path))
})

test('in a container only the memory below its limit is free', () => {
  const [freeBytes, usedBytes] = [1_000, 100]
  const limits = [0, 2 ** 64, 500, 50]
  expect(limits.map((limitBytes) => leftBytes({ freeBytes, usedBytes, limitBytes }))).toEqual([
    1_000, 1_000, 400, 0,
  ])
})
