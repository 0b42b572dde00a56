import { faultCount } from '@backpack/test-cluster/fault-count'
import { test } from 'vitest'
import { damageSeeds, playDamage } from './play-damage.js'

test.for(damageSeeds(faultCount('damage', { short: 30, full: 200 })))(
  'the damage of seed %i brings no earlier version back in silence',
  (seed) => playDamage(seed),
)
