// @module-tag linux
import { canMount, mountFreezableDisk } from '@backpack/test-cluster/small-disk'
import { test } from 'vitest'
import { expectServiceWhileFrozen, shortLimits } from './frozen-disk.js'

test.skipIf(!canMount())(
  'a server whose only disk is frozen serves reads, sends an alert, and continues after the thaw',
  () => expectServiceWhileFrozen(mountFreezableDisk(), [], shortLimits),
)
