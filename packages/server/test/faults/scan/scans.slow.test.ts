import { test } from 'vitest'
import { playScans, scanSeeds } from './play-scans.js'

test.for(scanSeeds(1))('scans keep their guarantees through the faults of seed %i', (seed) =>
  playScans(seed, { furtherFaults: 0 }),
)
