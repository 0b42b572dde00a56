import type { MetricsRegistry } from '@backpack/http-server'
import type { ClusterCondition } from '../../core/index.js'

export function setAlarms(
  registry: MetricsRegistry,
  { alarms, underReplicated, copies }: ClusterCondition,
): void {
  const active = registry.labelled('alarms', 'What is wrong now', 'code', 'severity', 'shard', 'node')
  active.reset()
  for (const { code, severity, shard = '', node = '' } of alarms) active.inc({ code, severity, shard, node })
  registry.set('under_replicated_photos', 'Photos with too few copies', underReplicated)
  const ofShards = registry.labelled(
    'shard_under_replicated_photos',
    'Photos of a shard with too few copies',
    'shard',
  )
  ofShards.reset()
  for (const [shard, { missing }] of copies) if (missing !== undefined) ofShards.set({ shard }, missing)
}
