// The model test for a cluster: requests, overlapping faults and commands in generated orders. A request may fail and a command may
// refuse, but no answer may be stale, and nothing may be lost unless the owner was told. The owner must also be told of whatever
// keeps failing, and the readiness of the machines must lead clients to one that works.
// @module-tag flock
// @module-tag redis
// @module-tag zookeeper
import { faultCount } from '@backpack/test-cluster/fault-count'
import { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { afterAll, expect, onTestFailed, test } from 'vitest'
import { clusterOutages } from './cluster-outages.js'
import { ClusterOwner } from './cluster-owner.js'
import { diskAccidents, drawDoubleFault } from './double-faults.js'
import { startPlaces } from './member-process.js'
import { Monitor } from './monitor.js'
import { canPlay, dataDiskFor } from './outages.js'
import { seedsToPlay } from './seeds.js'
import { Build } from './site.js'

const stepCount = 10
const seeds = seedsToPlay(faultCount('sequences', { short: 5, full: 40 }))
const outageNames = Object.keys(clusterOutages).filter(canPlay)
const build = new Build()

afterAll(() => build.kill())

test.each(seeds)(
  'the machines of seed %i give no stale answer, report what fails, and end with every photo',
  async (seed) => {
    console.log(`Seed ${seed}`)
    const random = new SeededRandom(Math.imul(seed, 0x9e3779b1))
    const monitor = await Monitor.start(() => owner.checkStatus(), { hasHeartbeat: seed % 2 === 0 })
    const owner: ClusterOwner = new ClusterOwner({ ...(await startPlaces()), monitor, build }, random)
    onTestFailed(() => console.log(owner.describe()))
    const outage = outageNames[(seed - 1) % outageNames.length]!
    await owner.join(dataDiskFor(outage))
    await owner.join(dataDiskFor(outage))
    await owner.heal()
    await owner.write()
    await monitor.requireAllClear()
    if (seed % 3 === 0) await owner.stopAsPlanned()
    await owner.playOutage(outage)
    for (let step = 0; step < stepCount; step++) await owner.step()
    // With the other seeds, the cluster must recover from the last faults without its owner.
    if (seed % 4 > 1) await owner.serveWithoutStopped()
    await owner.finish()
    await owner.playDoubleFault(drawDoubleFault(random, diskAccidents[seed % diskAccidents.length]!))
    // The faults may have made every write fail. The healed cluster must take one.
    const { answered } = owner.photos
    const writesBefore = answered.writes
    await expect
      .poll(() => owner.write().then(() => answered.writes), { interval: 1_000 })
      .toBeGreaterThan(writesBefore)
    console.log('Answered:', answered)
    expect(owner.violations).toEqual([])
  },
)
