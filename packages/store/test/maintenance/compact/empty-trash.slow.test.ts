// Emptying a trash with a threshold: what it costs, and that the versions which stay on the disk cannot be restored.
import type { Retention } from '@backpack/protocol'
import type { NameHistory } from '@backpack/store-client'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { formatVersion } from '../../../src/engine/volume/blob-version.js'
import type { Store } from '../../../src/index.js'
import { parseHint } from '../../../src/maintenance/history/location-hint.js'
import { filesWith } from '../../helpers/old-bytes.js'
import { openStore } from '../../helpers/open-store.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'

skipDirectoryLocks()

const hourMs = 3_600_000
const startMs = Date.now() - 200 * hourMs
const prefix = '-/b/photos/'
const signal = new AbortController().signal
const patiently = { timeout: 60_000, interval: 20 }
const bodyOf = (text: string, sizeBytes: number) => Buffer.alloc(sizeBytes, `${text} `)
const msAt = (hour: number) => startMs + hour * hourMs
const at = (hour: number) => ({ version: BigInt(msAt(hour)) << 16n })

function change(store: Store, fields: Partial<Retention>): Promise<void> {
  const first = { format: 2, origin: '0'.repeat(16), revision: 0, yields: false, emptied: {} } as const
  const present = store.retention.setting ?? { ...first, keepDeletedMs: 999 * hourMs }
  return store.retention.offer({ ...present, ...fields, revision: present.revision + 1 })
}

function emptiedAt(hour: number, percent: number, sinceMs = 0): Partial<Retention> {
  const thresholds = percent === 0 ? undefined : { photos: { percent, sinceMs } }
  return { emptied: { photos: msAt(hour) }, thresholds }
}

/** Three volumes. Deleted photos take 2 %, 2 % and 15 % of them, and were deleted in the hours 1, 2 and 3. */
async function threeVolumes() {
  const options = { path: temporaryDirectory(), volumeBytesMax: 110_000, nameIndex: false }
  const store = await openStore(options)
  const sizes = { early: 2_000, small: 2_000, large: 15_000 }
  await change(store, {})
  for (const [index, [name, sizeBytes]] of Object.entries(sizes).entries()) {
    await store.put(`${prefix}live${index}`, bodyOf('live', 100_000 - sizeBytes), at(0))
    await store.put(prefix + name, bodyOf(name, sizeBytes), at(0))
    await store.delete(prefix + name, at(index + 1))
  }
  const onDisk = () =>
    Object.keys(sizes).filter((name) => filesWith(options.path, [`${name} ${name}`]).length > 0)
  return { store, options, onDisk }
}

test.each([
  [0, []],
  [10, ['early', 'small']],
])(
  'with a threshold of %i, the plan changes nothing and predicts what is rewritten',
  async (percent, left) => {
    const { store, onDisk } = await threeVolumes()
    await store.compact({ dryRun: true })
    const { deletedSpace } = await store.stats()
    const { plan, recommendedPlan } = await store.trash.measure('photos', signal, percent)
    expect([plan?.volumes, recommendedPlan?.volumes]).toEqual([3 - left.length, 1])
    expect((await store.stats()).deletedSpace).toEqual(deletedSpace)

    await change(store, emptiedAt(4, percent))
    const { trashBytes, skippedBytes = 0 } = await store.trash.reclaim(signal, 'photos')
    expect([trashBytes, skippedBytes, onDisk()]).toEqual([0, plan?.skippedBytes, left])
    expect((await store.stats()).lastCompaction?.movedBytes).toBe(plan?.rewrittenBytes)
    expect(await store.trash.measure('other', signal)).toMatchObject({ trashBytes: 0, plan: { volumes: 0 } })
  },
)

test('automatic compaction honours the threshold, but completes an earlier emptying without one', async () => {
  const { store, options, onDisk } = await threeVolumes()
  await change(store, emptiedAt(4, 10, msAt(1)))
  await store.close()
  const back = await openStore({ ...options, compactGarbageRatio: 0.25, compactIntervalMs: 20 })
  await back.retention.offer(back.retention.setting)
  await expect.poll(async () => (await back.stats()).lastCompaction, patiently).toBeDefined()
  expect(onDisk()).toEqual(['small'])
})

test('an emptied version stays unlisted when its successor is erased first, and then compacted', async () => {
  const path = temporaryDirectory()
  const options = { path, standalone: true, volumeBytesMax: 7_000, nameIndex: false }
  const name = `${prefix}cat`
  const first = await openStore(options)
  await first.put('live', bodyOf('live', 4_000), at(0))
  await first.put(name, bodyOf('emptied', 300), at(1))
  await first.put(name, bodyOf('successor', 4_000), at(2))
  await first.put(name, bodyOf('current', 300), at(4))
  await change(first, { ...emptiedAt(3, 90), keepDeletedMs: undefined })
  await first.close()
  const files = ['volume', 'index'].map((ending) => join(path, 'volumes', `00000001.${ending}`))
  const saved = files.map((file) => [file, readFileSync(file)] as const)
  const secondLog = () => readFileSync(join(path, 'volumes', '00000002.index'), 'hex')
  const unerased = secondLog()
  const erasing = await openStore({ ...options, eraseAfterMs: 400 })
  await expect.poll(secondLog, patiently).not.toBe(unerased)
  await erasing.close()
  // As if erasure had been turned off before it reached the first volume.
  for (const [file, bytes] of saved) writeFileSync(file, bytes)
  const store = await openStore(options)
  expect((await store.compact()).volumes).toMatchObject([{ volumeId: 2, outcome: 'removed' }])
  expect((await store.deletedVersions(name)).versions).toMatchObject([at(4)])
})

async function readableVersions(store: Store, sinceMs: number) {
  let text = ''
  for await (const lines of store.history.page({ prefix, sinceMs, bytesMax: 2 ** 20 }, signal))
    text += lines.toString()
  const names = text.trim().split('\n').slice(0, -1)
  return names
    .flatMap((line) => (JSON.parse(line) as NameHistory).versions)
    .filter(({ blob }) => blob !== undefined)
}

const rounds = faultCount('sequences', { short: 4, full: 200 })
const steps = [
  'put',
  'put',
  'put',
  'put',
  'delete',
  'fill',
  'fill',
  'empty',
  'compact',
  'compact',
  'restart',
] as const

test('after any writes, compactions and restarts, no emptied version can be restored, and every retained one can', async () => {
  const random = printedRandom('the steps')
  for (let round = 0; round < rounds; round++) {
    const options = { path: temporaryDirectory(), standalone: true, volumeBytesMax: 7_000, nameIndex: false }
    let store = await openStore(options)
    const written: { name: string; hour: number; untilHour: number }[] = []
    const hints = new Map<string, string | undefined>()
    let [emptiedHour, dueHour] = [0, 0]
    for (let hour = 1; hour <= 60; hour++) {
      const [step, name] = [random.pick(steps), prefix + random.pick(['a', 'b'])]
      if (step === 'restart') store = await store.close().then(() => openStore(options))
      else if (step === 'fill') await store.put(`live${hour}`, bodyOf('live', 2_500), at(hour))
      else if (step === 'empty') await change(store, emptiedAt((emptiedHour = hour), 90))
      else if (step === 'compact') {
        const untilHour = random.pick([0, hour - 4, hour, hour])
        dueHour = Math.max(dueHour, untilHour)
        await change(store, { keepDeletedMs: untilHour === hour ? undefined : Date.now() - msAt(untilHour) })
        await store.compact({ garbageRatioMin: random.pick([0.4, 0.7]) })
      } else {
        for (const each of written) if (each.name === name) each.untilHour = Math.min(each.untilHour, hour)
        if (step === 'delete') await store.delete(name, at(hour))
        else {
          await store.put(name, bodyOf('photo', random.pick([300, 2_500])), at(hour))
          written.push({ name, hour, untilHour: Number.POSITIVE_INFINITY })
        }
      }
      if (step !== 'compact' && hour < 60) continue

      const readable = await readableVersions(store, 0)
      const listings = await Promise.all(['a', 'b'].map((each) => store.deletedVersions(prefix + each)))
      const listed = listings.flatMap(({ versions }) => versions)
      for (const { name, hour, untilHour } of written) {
        const { version } = at(hour)
        const hex = formatVersion(version)
        const inHistory = readable.find((each) => each.version === hex)
        const found = [listed.some((each) => each.version === version), inHistory !== undefined]
        if (untilHour > emptiedHour) {
          if (untilHour > dueHour) expect(found, `retained in hour ${hour}`).toEqual([true, true])
          // The hint of a current version has the real time, which is after all hours of this test.
          if (Number.isFinite(untilHour)) hints.set(hex, inHistory?.blob?.hint)
          continue
        }
        expect(found, `emptied, of hour ${hour}`).toEqual([false, false])
        // Each of these checks costs a search.
        if (!random.chance(0.15)) continue
        expect((await thrownBy(store.undelete(name, { version }))).code).toBe('VERSION_GONE')
        for (const hint of [hints.get(hex), await store.history.find({ name, version })]) {
          const wanted = { name, version, hint: parseHint(hint ?? '') }
          expect((await thrownBy(store.history.open(wanted))).code).toBe('VERSION_GONE')
        }
      }
    }
    // The tombstones that stand for dropped versions are not moved for ever, and go with the emptied versions.
    await change(store, { keepDeletedMs: undefined })
    for (let pass = 0; pass < 4; pass++) await store.compact({ garbageRatioMin: 0 })
    expect((await store.stats()).deletedSpace).toMatchObject({ retainedBytes: 0, garbageBytes: 0 })
    await store.close()
  }
})
