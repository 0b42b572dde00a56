// 1.5.0 lacks records that this code keeps on the disks, in backups and in the tree.
// @module-tag redis
// @module-tag release-1-5-0
// @module-tag zookeeper
import { test } from 'vitest'
import { upgradeClusterAndRollBack, upgradeServerAndRollBack } from './upgrade-and-roll-back.js'

test('a server of 1.5.0 keeps its objects, trash and backups through an upgrade and a rollback', () =>
  upgradeServerAndRollBack('1.5.0'))

test('a cluster of 1.5.0 is upgraded and rolled back daemon by daemon under load', () =>
  upgradeClusterAndRollBack('1.5.0'))
