// Bits flip on the disk of one node. No reader gets a wrong byte, and the scrub and the other node repair everything.
import { faultCount, fullFaults } from '@backpack/test-cluster/fault-count'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import type { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { closeSync, openSync, readdirSync, readSync, statSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { begin } from '../repair/loop-of-stores.js'
import { contentsOf, startNodes } from '../repair/store-nodes.js'

const limitMs = fullFaults ? 1_800_000 : 120_000
const superblockBytes = 64
/** Statistics look up every damaged photo. Frequent polling would keep the store from its work. */
const patiently = { timeout: limitMs, interval: fullFaults ? 1_000 : 100 }

test.each(['readers', 'one pass of the scrub'])(
  'flipped bits are found by %s and repaired from the other node',
  async (finder) => {
    const random = printedRandom('flipped bits')
    const flips = faultCount('bits flipped in the volumes of one node', { short: 170, full: 10_000 })
    const photos = faultCount('photos on two nodes', { short: 300, full: 20_000 })
    const nodes = (await startNodes(2, finder === 'readers' ? {} : { scrubDays: 0.000_01 })) as [
      StoreNode,
      StoreNode,
    ]
    const [sound, damaged] = nodes
    const names = Array.from({ length: photos }, (_, at) => `photo ${at}`)
    for (const [at, name] of names.entries()) {
      const data = random.bytes(random.between(1, 3_000))
      const version = BigInt(at + 1) << 16n
      for (const { store } of nodes) await store.put(name, data, { version })
    }
    const { start, openTree } = await begin(nodes)
    const { loop } = start(await openTree())
    await until(
      () => nodes.every(({ store }) => store.lineage.report().node !== undefined),
      'the nodes are known',
    )
    // Nothing is repaired until the damage is counted.
    await loop.close()

    const folder = join(damaged.path, 'volumes')
    for (const file of readdirSync(folder).filter((each) => each.endsWith('.volume'))) {
      const path = join(folder, file)
      const { size } = statSync(path)
      if (size <= superblockBytes) continue
      const descriptor = openSync(path, 'r+')
      const byte = Buffer.alloc(1)
      for (let flipped = 0; flipped < flips; flipped++) {
        const at = random.between(superblockBytes, size - 1)
        readSync(descriptor, byte, 0, 1, at)
        byte[0] = (byte[0] ?? 0) ^ (1 << random.between(0, 7))
        writeSync(descriptor, byte, 0, 1, at)
      }
      closeSync(descriptor)
    }

    const flippedAtMs = Date.now()
    if (finder === 'readers') await expectNoWrongByte(damaged, sound, names)
    else await untilPassBegins(damaged, await untilPassBegins(damaged, flippedAtMs))
    const damagedCount = async () => (await damaged.store.stats()).damagedBlobs.count
    await until(async () => (await damagedCount()) > 0, 'the damage is reported')
    console.log(`${await damagedCount()} of ${photos} photos were found damaged by ${finder}`)
    const { damagesNoted } = damaged.store.lineage.report()

    start(await openTree())
    await expect.poll(damagedCount, patiently).toBe(0)
    expect(damaged.store.lineage.report().damagesNoted, 'nothing was found later').toBe(damagesNoted)
    const expected = await contentsOf(sound.store)
    expect(await contentsOf(damaged.store)).toEqual(expected)
    await damaged.restart()
    expect(await contentsOf(damaged.store)).toEqual(expected)
  },
  limitMs,
)

async function expectNoWrongByte(
  damaged: StoreNode,
  sound: StoreNode,
  names: readonly string[],
): Promise<void> {
  for (const name of names) {
    const data = await damaged.read(name).catch((error: { code?: string }) => {
      expect(error.code).toBe('BLOB_DAMAGED')
    })
    if (data !== undefined) expect(data.equals((await sound.read(name))!), name).toBe(true)
  }
}

/** Returns the start time of the first scrub pass after this time. */
async function untilPassBegins({ store }: StoreNode, afterMs: number): Promise<number> {
  const startedAtMs = async () => (await store.stats()).scrub?.startedAtMs ?? 0
  await expect.poll(startedAtMs, patiently).toBeGreaterThan(afterMs)
  return startedAtMs()
}
