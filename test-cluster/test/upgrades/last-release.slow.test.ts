// @module-tag last-release
// @module-tag redis
// @module-tag zookeeper
import { test } from 'vitest'
import { lastRelease } from '../../../tools/setup/releases.mjs'
import { upgradeClusterAndRollBack, upgradeServerAndRollBack } from './upgrade-and-roll-back.js'

test(`a server of ${lastRelease} keeps its objects, trash and backups through an upgrade and a rollback`, () =>
  upgradeServerAndRollBack(lastRelease))

test(`a cluster of ${lastRelease} is upgraded and rolled back daemon by daemon under load`, () =>
  upgradeClusterAndRollBack(lastRelease))
