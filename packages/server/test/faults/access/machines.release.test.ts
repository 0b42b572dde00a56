// @module-tag redis
// @module-tag zookeeper
import { faultCount } from '@backpack/test-cluster/fault-count'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { test } from 'vitest'
import { seedsToPlay } from '../owner/seeds.js'
import { playAccess } from './play-access.js'

const cluster = sharedServers({ redis: 2 })
const furtherSteps = faultCount('further steps', { short: 15, full: 60 })

test.for(seedsToPlay(faultCount('seeds', { short: 2, full: 20 })))(
  'with seed %i, two machines give strangers what is described, and nothing opens unannounced',
  (seed) => playAccess(seed, { furtherSteps, cluster }),
)
