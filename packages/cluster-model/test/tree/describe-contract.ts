import { type TreeKind, useTreeBackend } from '../tree-backends.js'
import { describeClosing, describeEphemerals, describeKilledProcess } from './lifetime-contract.js'
import { describeNodes, describeRaces } from './tree-contract.js'
import { describeTurns, describeWatches } from './watch-contract.js'

/** The contract of every tree. */
export function describeContract(kind: TreeKind, backend = useTreeBackend(kind)): void {
  describeNodes(backend)
  describeRaces(backend)
  describeEphemerals(backend)
  describeWatches(backend)
  describeClosing(backend)
  describeTurns(backend)
  // For ZooKeeper this is in zookeeper-model.release.test.ts.
  if (kind === 'file') describeKilledProcess(backend)
}
