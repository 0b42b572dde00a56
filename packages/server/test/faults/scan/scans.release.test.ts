import { faultCount } from '@backpack/test-cluster/fault-count'
import { test } from 'vitest'
import { playScans, scanSeeds } from './play-scans.js'

test.for(scanSeeds(faultCount('scans', { short: 6, full: 60 })))(
  'scans keep their guarantees through the faults of seed %i',
  (seed) => playScans(seed, { furtherFaults: 5 }),
)
