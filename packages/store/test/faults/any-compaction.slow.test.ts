// Any sequence of uploads, deletions, compactions, crashes, power cuts and failing disks, against a simple model.
import * as fc from 'fast-check'
import { test } from 'vitest'
import { faultCount, fullFaults } from '@backpack/test-cluster/fault-count'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { commonTemporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { skipDirectoryLocks } from '../helpers/skip-directory-locks.js'
import { AnySteps, type Step, type MaintenanceOptions } from './any-steps.js'

skipDirectoryLocks()

/** Some change all the time, the others keep their volumes alive. */
const name = fc
  .oneof(fc.integer({ min: 1, max: 5 }), fc.integer({ min: 6, max: 25 }))
  .map((number) => `photo ${number}`)
const sizeBytes = fc.oneof(
  { weight: 30, arbitrary: fc.integer({ min: 0, max: 600 }) },
  { weight: 10, arbitrary: fc.integer({ min: 0, max: 3_000 }) },
  { weight: 1, arbitrary: fc.constant(1_050_000) },
)
const ended = fc.nat({ max: 5 }).map((number) => number === 5)
const put = fc.record({ kind: fc.constant('put' as const), name, sizeBytes, ended })
const change = fc.oneof(
  { weight: 8, arbitrary: put },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('delete' as const), name }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('undelete' as const), name }) },
)
/** After this many disk calls. */
const after = fc.integer({ min: 1, max: 60 })
const seed = fc.option(fc.nat(), { nil: undefined })
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 24, arbitrary: change },
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constant('compact' as const),
      garbageRatioMin: fc.constantFrom(0.01, 0.4, 0.7),
      meanwhile: fc.array(change, { maxLength: 6 }),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('restart' as const),
      ends: fc.constantFrom(undefined, 'crash', 'power cut', 'EIO'),
      after: fc.integer({ min: 1, max: 30 }),
      seed,
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('crash' as const), after }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('power cut' as const), after, seed }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('EIO' as const), after }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('failed sync' as const),
      after: fc.integer({ min: 1, max: 4 }),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constant('ENOSPC' as const), leftBytes: fc.nat({ max: 4_000 }) }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('short writes' as const), seed: fc.nat() }) },
)
const maintenance: fc.Arbitrary<MaintenanceOptions> = fc.record({
  compactGraceMs: fc.constantFrom(0, 0, 3_600_000),
  /** A pass takes less than 100 ms. */
  scrubDays: fc.constantFrom(undefined, undefined, 0.000_001),
  keepDeletedMs: fc.constantFrom(undefined, undefined, 200),
  eraseAfterMs: fc.constantFrom(undefined, undefined, 400),
  standalone: fc.boolean(),
  /** With few, names share the slots of the table. */
  hashBits: fc.constantFrom(undefined, undefined, 2),
  /** Larger photos go straight to the end of a volume. */
  heldBytesMax: fc.constantFrom(undefined, 300),
  /** Rare, because its process takes longer to start than everything else. */
  nameIndex: fc.constantFrom(undefined, undefined, true, undefined, undefined),
})
const steps = fc.array(step, { minLength: 10, maxLength: 100, size: 'max' })

/** The time limit for shrinking a failing example. The first one needs a minute on a busy machine. */
const smallerExampleMs = 180_000
/** A store waits for its disk most of the time. */
const storesAtOnce = 4
const base = commonTemporaryDirectory()

test('after any sequence every name reflects its last acknowledged step', async () => {
  const { seed: first } = printedRandom('any compaction')
  const stepsMin = faultCount('steps', { short: 600, full: 50_000 })
  const counts = new Map<string, number>()
  let done = 0
  let batches = 0
  const run = async (options: MaintenanceOptions, some: readonly Step[]) => {
    await new AnySteps(base, options).run(some)
    for (const { kind } of some) counts.set(kind, (counts.get(kind) ?? 0) + 1)
    done += some.length
    if (fullFaults && Math.floor(done / 5_000) > Math.floor((done - some.length) / 5_000))
      console.log(`${done} steps`)
  }
  // A failure names the seed of its batch. With this seed in BACKPACK_TEST_SEED, the batch comes first.
  const runBatches = async () => {
    while (done < stepsMin)
      await fc.assert(fc.property(maintenance, steps, run), {
        seed: (first + batches++) | 0,
        numRuns: 2,
        plugins: [fc.interruptAfterTimeLimit(smallerExampleMs)],
      })
  }
  await Promise.all(Array.from({ length: storesAtOnce }, runBatches))
  console.log(`${done} steps: ${[...counts].map(([kind, count]) => `${count} ${kind}`).join(', ')}`)
})
