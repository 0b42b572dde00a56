// The suites that other files run on a file tree. They share one ZooKeeper server, whose start costs more than most of them.
// @module-tag zookeeper
import { describeEdits } from './edit/edit-cluster-contract.js'
import { describeBucketImports } from './edit/import-buckets-contract.js'
import { describeConfirmations } from './watch/confirm-edits-contract.js'
import { describeRegistrations } from './watch/register-daemon-contract.js'
import { describeAclWatches } from './watch/watch-acls-contract.js'
import { describeClusterWatches } from './watch/watch-cluster-contract.js'
import { describeWatchedFolders } from './watch/watched-folder-contract.js'
import { useTreeBackend } from './tree-backends.js'
import { describeKilledProcess } from './tree/lifetime-contract.js'
import { describeEachClient } from './tree/zookeeper/zookeeper-clients.js'

describeEachClient('in a ZooKeeper tree', () => {
  const backend = useTreeBackend('zookeeper')
  describeEdits(backend)
  describeBucketImports(backend)
  describeRegistrations(backend)
  describeConfirmations(backend)
  describeAclWatches(backend)
  describeClusterWatches(backend)
  describeWatchedFolders(backend)
  describeKilledProcess(backend)
})
