// Shortens, removes and damages volumes and index logs at random. Wherever a record or a header of the newest version of a name survives,
// the store never serves an older one in silence.
import { existsSync, readFileSync, rmSync, statSync, truncateSync } from 'node:fs'
import { expect, test } from 'vitest'
import { fullFaults } from '@backpack/test-cluster/fault-count'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { indexHeaderBytes } from '../../src/engine/volume/index-format.js'
import { needleHeaderBytes } from '../../src/engine/volume/needle-format.js'
import { superblockBytes } from '../../src/engine/volume/superblock.js'
import type { BlobInfo, Store } from '../../src/index.js'
import { lostNames, readText } from '../helpers/lost-data.js'
import { openStore } from '../helpers/open-store.js'
import { skipDirectoryLocks } from '../helpers/skip-directory-locks.js'
import { unsyncedFiles } from '../helpers/unsynced-files.js'
import { copyStore } from '../helpers/filled-store.js'
import { flipBit, indexPath, volumePath } from '../helpers/volume-on-disk.js'

skipDirectoryLocks()

const random = printedRandom('lost data')
const options = { files: unsyncedFiles, volumeBytesMax: 4_096, nameIndex: false } as const

type Write = Pick<BlobInfo, 'name' | 'version' | 'location'> & { readonly text: string }

/** Returns the last write of each name. Each run of the store adds a block to a log. */
async function fill(path: string): Promise<Write[]> {
  const writes = new Map<string, Write>()
  for (let run = 0; run < 6; run++) {
    await using store = await openStore({ ...options, path })
    for (let count = 0; count < 6; count++) {
      const name = `photo-${random.between(10, 24)}`
      const text =
        writes.has(name) && random.chance(0.3) ? 'absent' : `${run}.${count} `.repeat(random.between(1, 120))
      await (text === 'absent' ? store.delete(name) : store.put(name, Buffer.from(text)))
      const { version, location } = (await store.openBlob(name))?.info as BlobInfo
      writes.set(name, { name, text, version, location })
    }
  }
  return [...writes.values()]
}

function harm(path: string, { location }: Write): string {
  const [volume, log] = [volumePath(path, location.volumeId), indexPath(path, location.volumeId)]
  const inNeedle = location.offsetBytes + random.between(0, location.lengthBytes - 1)
  const inLog = random.between(0, statSync(log).size - 1)
  const ofVolume = random.pick(['flip', 'flip', 'cut', 'cut', 'empty', 'remove'])
  // Without a superblock and a log, a store refuses to open.
  const ofLog = ofVolume === 'empty' ? 'keep' : random.pick(['keep', 'flip', 'flip', 'cut', 'remove'])
  if (ofVolume === 'flip') flipBit(volume, inNeedle, 0)
  else if (ofVolume === 'remove') rmSync(volume)
  else truncateSync(volume, ofVolume === 'cut' ? inNeedle : random.between(0, superblockBytes))
  if (ofLog === 'flip') flipBit(log, inLog, 0)
  if (ofLog === 'cut') truncateSync(log, inLog)
  if (ofLog === 'remove') rmSync(log)
  return `volume ${location.volumeId}: ${ofVolume} at ${inNeedle}; log: ${ofLog} at ${inLog}`
}

/** Compares bytes, so that it does not depend on the readers under test. */
function evidenceOf({ name, location }: Write, original: string, path: string) {
  const { volumeId, offsetBytes, lengthBytes } = location
  const survives = (fileOf: typeof volumePath, start: number, bytes: number) => {
    const read = (store: string) => readFileSync(fileOf(store, volumeId)).subarray(start, start + bytes)
    return existsSync(fileOf(path, volumeId)) && read(path).equals(read(original))
  }
  if (survives(volumePath, offsetBytes, lengthBytes)) return 'needle'
  const log = readFileSync(indexPath(original, volumeId))
  let block = indexHeaderBytes
  const blockBytes = () => 24 + log.readUInt32LE(block + 8)
  while (log.readUInt32LE(block + 16) <= offsetBytes) block += blockBytes()
  if (survives(indexPath, block, blockBytes())) return 'record'
  return survives(volumePath, offsetBytes, needleHeaderBytes + name.length) ? 'header' : 'nothing'
}

async function problemsOf(
  store: Store,
  writes: readonly (Write & { evidence: string })[],
): Promise<string[]> {
  const problems: string[] = []
  for (const { name, text, evidence } of writes) {
    const got = await readText(store, name)
    if (got === text || evidence === 'nothing') continue
    const { damagedBlobs, rolledBack } = await store.stats()
    const isNamed =
      got === 'BLOB_DAMAGED'
        ? damagedBlobs.names.includes(name)
        : evidence === 'header' && rolledBack?.writes.some((write) => write.name === name)
    if (evidence === 'needle' || !isNamed)
      problems.push(`${name} has its ${evidence}, but reads as ${got.slice(0, 12)}`)
  }
  return problems
}

test.each(Array.from({ length: fullFaults ? 100 : 2 }, (_, round) => round))(
  'a store that has lost data serves no older version in silence, round %d',
  async () => {
    const original = temporaryDirectory()
    const written = await fill(original)
    for (let count = 0; count < 20; count++) {
      const path = copyStore(original)
      const accident = harm(path, random.pick(written))
      const writes = written.map((write) => ({ ...write, evidence: evidenceOf(write, original, path) }))
      for (const step of ['read-only', 'recovered', 'compacted', 'repaired']) {
        await using store = await openStore({ ...options, path, readOnly: step === 'read-only' })
        // A reader cannot tell a torn write from one in progress.
        const judged = writes.filter(({ evidence }) => step !== 'read-only' || evidence !== 'header')
        expect(await problemsOf(store, judged), `${accident}; ${step}`).toEqual([])
        if (step === 'recovered') await store.compact({ garbageRatioMin: 0 })
        if (step === 'repaired') expect(await lostNames(store), accident).toEqual([])
        if (step !== 'compacted') continue
        for (const write of writes.filter(({ evidence }) => evidence !== 'needle')) {
          const { name, text, version } = write
          await (text === 'absent'
            ? store.delete(name, { version })
            : store.put(name, Buffer.from(text), { version }))
          write.evidence = 'needle'
        }
      }
    }
  },
)
