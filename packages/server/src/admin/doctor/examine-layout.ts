// Checks that every shard of a server is protected like the others, for `doctor`.
import { type ClusterSnapshot, isOneProcess } from '@backpack/cluster-model'
import type { Finding } from '@backpack/command-line'
import { findWeaknesses, layoutOf } from '@backpack/coordinator/internal'
import { warnOfSharedDevice } from '../../disks/check-places.js'

export function examineLayout(snapshot: ClusterSnapshot, directory: string): Finding[] {
  if (!isOneProcess(snapshot)) return []
  const layout = layoutOf(snapshot, directory)
  const remedy = 'Move one of them: backpack disk replace <disk> <empty directory on another disk>'
  const shared = [...layout.values()].flatMap(warnOfSharedDevice).map((says) => ({ says, remedy }))
  const weak = findWeaknesses(layout).map(({ says, command }) => ({
    says,
    remedy: `Add one: backpack ${command}`,
  }))
  return [...weak, ...shared].map((each) => ({ check: 'layout', state: 'warn', ...each }))
}
