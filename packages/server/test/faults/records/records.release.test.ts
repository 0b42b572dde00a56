// @module-tag last-release
// @module-tag redis
// @module-tag zookeeper
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { test } from 'vitest'
import { lastRelease, releaseFolder } from '../../../../../tools/setup/releases.mjs'
import { play } from './play.js'
import { type Evidence, troubles } from './troubles.js'

const servers = sharedServers({ redis: 1 })
const names = Object.keys(troubles).filter(
  (name) => typeof troubles[name as Evidence] !== 'string',
) as Evidence[]
const firstBuild = releaseFolder(lastRelease)

test.for(names)('the verdict of %s alone survives every operation', (name) =>
  play(servers, { only: [name], operations: ['takeover', 'garbling', 'restore', 'restart', 'migration'] }),
)

test(`the verdicts of ${lastRelease} survive an upgrade`, () =>
  play(servers, { firstBuild, operations: ['restart', 'migration'] }))

test(`a healthy server of ${lastRelease} stays healthy`, () =>
  play(servers, { firstBuild, only: [], operations: ['restart', 'restore', 'migration'] }))
