// The model test for a cluster: requests, overlapping faults and commands in generated orders. A request may fail and a command may
// refuse, but no answer may be stale, and nothing may be lost unless the owner was told.
// @module-tag flock
// @module-tag redis
// @module-tag zookeeper
import { faultCount } from '@backpack/test-cluster/fault-count'
import { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { expect, onTestFailed, test } from 'vitest'
import { ClusterOwner } from './cluster-owner.js'
import { startPlaces } from './member-process.js'

const stepCount = 10
const first = Number(process.env['BACKPACK_TEST_SEED'] ?? 1)
const seeds =
  process.env['BACKPACK_MODEL_SEEDS']?.split(',').map(Number) ??
  Array.from({ length: faultCount('sequences', { short: 4, full: 40 }) }, (_, at) => first + at)

test.each(seeds)(
  'the machines of seed %i give no stale answer, and they and their backups end with every photo',
  async (seed) => {
    console.log(`Seed ${seed}`)
    const owner = new ClusterOwner(await startPlaces(), new SeededRandom(Math.imul(seed, 0x9e3779b1)))
    onTestFailed(() => console.log(owner.describe()))
    await owner.join()
    await owner.join()
    await owner.heal()
    await owner.write()
    for (let step = 0; step < stepCount; step++) await owner.step()
    await owner.finish()
    console.log('Answered:', owner.photos.answered)
    expect(owner.violations).toEqual([])
    expect(owner.photos.answered.writes).toBeGreaterThan(0)
  },
)
