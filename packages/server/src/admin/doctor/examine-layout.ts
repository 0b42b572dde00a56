// Checks that every shard of a server is protected like the others, for `doctor`.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import type { Finding } from '@backpack/command-line'
import { findWeaknesses, layoutOf } from '@backpack/coordinator/internal'
import { warnOfSharedDisk } from '../../disks/check-places.js'

export async function examineLayout(snapshot: ClusterSnapshot, directory: string): Promise<Finding[]> {
  if (snapshot.setup === 'daemons') return []
  const layout = layoutOf(snapshot, directory)
  const remedy = 'Move one of them: backpack disk replace <disk> <empty directory on another disk>'
  const warnings = await Promise.all([...layout.values()].map(warnOfSharedDisk))
  const shared = warnings.flat().map((says) => ({ says, remedy }))
  const weak = findWeaknesses(layout).map(({ says, command }) => ({
    says,
    remedy: `Add one: backpack ${command}`,
  }))
  return [...weak, ...shared].map((each) => ({ check: 'layout', state: 'warn', ...each }))
}
