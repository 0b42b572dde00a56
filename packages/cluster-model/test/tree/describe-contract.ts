import { type TreeKind, useTreeHome } from '../tree-backends.js'
import { describeClosing, describeEphemerals, describeKilledProcess } from './lifetime-contract.js'
import { describeNodes, describeRaces } from './tree-contract.js'
import { describeTurns, describeWatches } from './watch-contract.js'

/** The contract of every tree. */
export function describeContract(kind: TreeKind): void {
  const home = useTreeHome(kind)
  describeNodes(home)
  describeRaces(home)
  describeEphemerals(home)
  describeWatches(home)
  describeClosing(home)
  describeTurns(home)
  // For ZooKeeper this is in zookeeper-model.slow.test.ts.
  if (kind === 'file') describeKilledProcess(home)
}
