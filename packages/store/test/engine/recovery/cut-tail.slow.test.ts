// A volume that ends anywhere inside its last three needles reopens with exactly the needles that are complete. The others are lost if
// the index log lists them.
import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { fullFaults } from '@backpack/test-cluster/fault-count'
import { Store } from '../../../src/index.js'
import { needleHeaderBytes } from '../../../src/engine/volume/needle-format.js'
import { type Contents, copyStore, expectContents, fillStore } from '../../helpers/filled-store.js'
import { lostNames } from '../../helpers/lost-data.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'
import { unsyncedFiles } from '../../helpers/unsynced-files.js'
import { indexPath, needlesOf, volumePath } from '../../helpers/volume-on-disk.js'

skipDirectoryLocks()

/** What the first `count` needles of the volume amount to. */
async function contentsOfPrefix(path: string, count: number): Promise<Contents> {
  const bytes = readFileSync(volumePath(path))
  const contents: Contents = new Map()
  for (const needle of (await needlesOf(path)).slice(0, count)) {
    const dataStart = needle.offsetBytes + needleHeaderBytes + needle.name.length + needle.contentTypeLength
    const data = Buffer.from(bytes.subarray(dataStart, dataStart + needle.dataLength))
    contents.set(needle.name.toString(), needle.tombstone ? undefined : data)
  }
  return contents
}

/** Opening a store mostly waits for files, so several cuts are tried at once, each in its own copy. */
const cutsAtOnce = 8

test.each([
  { index: 'that covers more than is left', keepsIndex: true },
  { index: 'that is lost', keepsIndex: false },
])('a volume cut at every byte of its last three needles, with an index $index', async ({ keepsIndex }) => {
  const { path: original } = await fillStore()
  const volume = readFileSync(volumePath(original))
  const index = readFileSync(indexPath(original))
  const needles = await needlesOf(original)
  const prefixes = await Promise.all(needles.map((_, count) => contentsOfPrefix(original, count)))
  const from = needles.at(-3)?.offsetBytes as number
  expect(needles.at(-2)?.tombstone).toBe(true)

  const cutAt = async (path: string, size: number) => {
    writeFileSync(volumePath(path), volume.subarray(0, size))
    for (const file of [volumePath, indexPath]) rmSync(file(path, 2), { force: true })
    if (keepsIndex) writeFileSync(indexPath(path), index)
    else rmSync(indexPath(path), { force: true })
    const whole = needles.filter(({ offsetBytes, lengthBytes }) => offsetBytes + lengthBytes <= size).length
    const contents = new Map(prefixes[whole])
    const lost = keepsIndex ? needles.slice(whole) : []
    for (const { name } of lost) contents.delete(name.toString())
    let store = await Store.open({ path, reserveBytes: 0, files: unsyncedFiles })
    expect(store.recovery[0]).toMatchObject({ adopted: whole, damagedRegions: 0 })
    await expectContents(store, contents)
    expect(await lostNames(store)).toEqual(
      lost.flatMap(({ name, tombstone }) => (tombstone ? [] : [name.toString()])).sort(),
    )
    expect(statSync(volumePath(path)).size).toBe(needles[whole]?.offsetBytes)
    await store.put('after', Buffer.from(`the cut at ${size}`))
    await store.close()
    contents.set('after', Buffer.from(`the cut at ${size}`))
    store = await Store.open({ path, readOnly: true })
    await expectContents(store, contents)
    await store.close()
  }
  // The short form cuts at every third byte and around the start of each needle.
  const isNearStart = (size: number) => needles.some(({ offsetBytes }) => Math.abs(offsetBytes - size) <= 1)
  const sizes = Array.from({ length: volume.length - from }, (_, at) => from + at).filter(
    (size) => fullFaults || size % 3 === 0 || isNearStart(size),
  )
  console.log(`volume cut at ${sizes.length} bytes`)
  const work = async () => {
    const path = copyStore(original)
    for (let size = sizes.shift(); size !== undefined; size = sizes.shift()) await cutAt(path, size)
  }
  await Promise.all(Array.from({ length: cutsAtOnce }, work))
})
