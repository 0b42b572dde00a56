import { faultCount } from '@backpack/test-cluster/fault-count'
import { test } from 'vitest'
import { seedsToPlay } from '../owner/seeds.js'
import { playAccess } from './play-access.js'

test.for(seedsToPlay(faultCount('seeds', { short: 4, full: 40 })))(
  'with seed %i, strangers read what is described, and nothing opens unannounced',
  (seed) => playAccess(seed, { furtherSteps: 60, workers: seed % 2 === 0 ? 2 : 1 }),
)
