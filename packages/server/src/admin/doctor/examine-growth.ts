import type { ClusterSnapshot, ClusterTree } from '@backpack/cluster-model'
import type { Finding } from '@backpack/command-line'
import { alarmsOfGrowth, generalRemedy } from '@backpack/coordinator/core'
import { readGrowth } from '@backpack/coordinator/internal'

/** For a stopped server. A running one has the same warning among its alarms. */
export async function examineGrowth(tree: ClusterTree, snapshot: ClusterSnapshot): Promise<Finding[]> {
  const alarms = alarmsOfGrowth(await readGrowth({ tree, snapshot }), { model: snapshot, atMs: Date.now() })
  return alarms.map(({ code, message }) => ({
    check: 'growth',
    state: 'warn',
    says: message,
    remedy: generalRemedy(code, snapshot.setup),
  }))
}
