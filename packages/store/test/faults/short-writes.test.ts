// The kernel may write less than it was asked to, without an error: blobs must come out intact.
import { expect, test } from 'vitest'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom, SeededRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { openStore } from '../helpers/open-store.js'
import { FaultyDisk } from '../helpers/faulty-disk.js'

async function expectIntactBlobs(disk: FaultyDisk, blobs: ReadonlyMap<string, Buffer>): Promise<void> {
  const path = temporaryDirectory()
  const store = await openStore({ path, files: disk })
  await Promise.all([...blobs].map(([name, data]) => store.put(name, data)))
  for (const [name, data] of blobs) expect((await store.get(name))?.data.equals(data), name).toBe(true)
  await store.close()
  const again = await openStore({ path })
  expect(again.recovery.every(({ adopted, tornBytes }) => adopted === 0 && tornBytes === 0)).toBe(true)
  for (const [name, data] of blobs) expect((await again.get(name))?.data.equals(data), name).toBe(true)
}

test('writes of one byte at a time give intact blobs', async () => {
  const disk = new FaultyDisk()
  disk.shorten = () => 1
  const random = new SeededRandom(1)
  const blobs = new Map(
    Array.from({ length: 10 }, (_, blob) => [`blob ${blob}`, random.bytes(random.between(1, 100))]),
  )
  await expectIntactBlobs(disk, blobs)
})

test('random short writes give intact blobs, small and large', async () => {
  const random = printedRandom('short writes')
  const rounds = faultCount('stores written short', { short: 1, full: 30 })
  for (let round = 0; round < rounds; round++) {
    const disk = new FaultyDisk()
    disk.shorten = (lengthBytes) => (random.chance(0.3) ? lengthBytes : random.between(1, lengthBytes))
    const blobs = new Map(
      Array.from({ length: 30 }, (_, blob) => [
        `blob ${blob}`,
        random.bytes(blob === 0 ? 1_200_000 : random.between(1, 9_000)),
      ]),
    )
    await expectIntactBlobs(disk, blobs)
  }
})
