// @module-tag redis
// @module-tag zookeeper
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { test } from 'vitest'
import { play } from './play.js'

const servers = sharedServers({ redis: 1 })

test(
  'no verdict becomes better through a restart with unreadable records, a restore, a takeover or a migration',
  () => play(servers, { operations: ['garbling', 'restore', 'takeover', 'migration'] }),
  600_000,
)
