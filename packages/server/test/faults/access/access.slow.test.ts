import { test } from 'vitest'
import { seedsToPlay } from '../owner/seeds.js'
import { playAccess } from './play-access.js'

test.for(seedsToPlay(1))(
  'with seed %i, strangers read what is described, and nothing opens unannounced',
  (seed) => playAccess(seed, { furtherSteps: 0 }),
)
