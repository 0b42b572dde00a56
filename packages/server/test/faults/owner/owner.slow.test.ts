// The model test of an owner's years: uploads, accidents and commands in generated orders. ../README.md says how to repeat a failure.
import { faultCount, fullFaults } from '@backpack/test-cluster/fault-count'
import { afterAll, expect, test } from 'vitest'
import { play } from './play.js'
import { firstSeed, seedsToPlay } from './seeds.js'
import {
  emptyingWithThreshold,
  erasureWithAbsentDisk,
  generate,
  lossDuringMove,
  rollbackOfOnlyDisk,
  shrink,
  swapOfCurrentDisk,
  swapOfOldestDisk,
} from './sequences.js'
import { Build } from './site.js'

const { BACKPACK_MODEL_SHRINK_MS } = process.env
const build = new Build()
const count = faultCount('consecutive seeds', { short: 7, full: 200 })
/** Only multiples of 11 set an origin, and only multiples of 13 a target for events. */
const furtherSeeds = fullFaults ? [] : [11 * firstSeed, 13 * firstSeed]
const seeds = seedsToPlay(count, furtherSeeds)

afterAll(() => build.kill())

test.each(seeds)('the sequence of seed %i loses nothing, recovers, erases and warns', async (seed) => {
  const sequence = generate(seed)
  let failure = await play(build, sequence)
  const rule = failure?.message.split(':')[0]
  const failsAlike = async (candidate: typeof sequence) => {
    const found = await play(build, candidate)
    if (found?.message.split(':')[0] !== rule) return false
    failure = found
    return true
  }
  if (failure !== undefined) await shrink(sequence, failsAlike, Number(BACKPACK_MODEL_SHRINK_MS ?? 180_000))
  expect(failure?.message, `\n${failure?.transcript}\n`).toBeUndefined()
})

test.each([
  [
    'a shard that is lost during a move is recovered without the deleted and outdated files of the origin',
    lossDuringMove,
  ],
  [
    'the only current copy survives an attempt to replace it while all disks are unmounted',
    swapOfCurrentDisk,
  ],
  ['the trash of a replaced disk is not given up without a warning', swapOfOldestDisk],
  ['a trash that was emptied with a threshold retains later deletions', emptyingWithThreshold],
  ['an erased folder does not return, and leaves a disk that was absent', erasureWithAbsentDisk],
  ['an older copy of the only disk serves only after the advised promotion', rollbackOfOnlyDisk],
])('%s', async (_title, sequence) => {
  const failure = await play(build, sequence)
  expect(failure?.message, `\n${failure?.transcript}\n`).toBeUndefined()
})
