import { test } from 'vitest'
import { damageSeeds, playDamage } from './play-damage.js'

test.for(damageSeeds(1))('the damage of seed %i brings no earlier version back in silence', (seed) =>
  playDamage(seed),
)
