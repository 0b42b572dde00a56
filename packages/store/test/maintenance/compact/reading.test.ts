// How compaction reads what it moves: many needles at once, but each succeeds or fails independently.
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import type { Store } from '../../../src/index.js'
import { openStore } from '../../helpers/open-store.js'
import { WatchedDisk } from '../../helpers/watched-disk.js'

const blobs = 60
const bodyOf = (number: number) => Buffer.alloc(10_000, `${number} `)

/** Every third blob is deleted. */
async function fill(store: Store): Promise<void> {
  for (let number = 0; number < blobs; number++) await store.put(`${number}`, bodyOf(number))
  for (let number = 0; number < blobs; number += 3) await store.delete(`${number}`)
}

test('needles that are close to each other are read together, and arrive intact', async () => {
  const files = new WatchedDisk()
  const store = await openStore({ files })
  await fill(store)
  files.takePositions()
  expect((await store.compact()).volumes).toMatchObject([{ outcome: 'removed' }])
  expect(files.takePositions().length).toBeLessThan(blobs / 3)
  for (let number = 0; number < blobs; number++) {
    const data = (await store.get(`${number}`))?.data
    expect(data?.equals(bodyOf(number)), `${number}`).toBe(number % 3 === 0 ? undefined : true)
  }
})

test('unreadable needles stay, and all others are moved', async () => {
  const files = new WatchedDisk()
  const store = await openStore({ files })
  await fill(store)
  const { location } = (await store.head('31')) ?? {}
  files.unreadableAt = (location?.offsetBytes ?? 0) + 5_000
  const [volume] = (await store.compact()).volumes
  expect(volume).toMatchObject({ outcome: 'damaged', damagedNeedles: 1 })
  files.unreadableAt = undefined
  expect((await store.head('31'))?.location).toEqual(location)
  for (const number of [1, 29, 31, 32, 59])
    expect((await store.get(`${number}`))?.data.equals(bodyOf(number)), `${number}`).toBe(true)
})

test('a blob that was read before it moved is still read without the thread pool', async () => {
  const store = await openStore({ path: temporaryDirectory() })
  await fill(store)
  await store.get('1')
  const isHot = (name: string) => {
    const bytes = Buffer.from(name)
    return (
      store.hotReader?.read(bytes, { start: 0, end: bytes.length }, Buffer.alloc(20_000), 0) !== undefined
    )
  }
  expect([isHot('1'), isHot('2')]).toEqual([true, false])
  expect((await store.compact()).volumes).toMatchObject([{ outcome: 'removed' }])
  expect([isHot('1'), isHot('2')]).toEqual([true, false])
})
