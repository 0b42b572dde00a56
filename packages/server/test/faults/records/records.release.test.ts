// @module-tag redis
// @module-tag zookeeper
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { test } from 'vitest'
import { play } from './play.js'
import { type Evidence, troubles } from './troubles.js'

const servers = sharedServers({ redis: 1 })
const names = Object.keys(troubles).filter(
  (name) => typeof troubles[name as Evidence] !== 'string',
) as Evidence[]

test.for(names)('the verdict of %s alone survives every operation', (name) =>
  play(servers, { only: [name], operations: ['takeover', 'garbling', 'restore', 'restart', 'migration'] }),
)

test('a healthy server stays healthy', () =>
  play(servers, { only: [], operations: ['restart', 'restore', 'migration'] }))
