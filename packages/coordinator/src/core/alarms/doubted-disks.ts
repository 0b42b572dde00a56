// The alarm and the remedies for a disk that may have less than its server has recorded. Pure.
import {
  type DiskDoubt,
  isRefused,
  nameOfStore,
  type ServerNode,
  unansweredDoubtOf,
  unverifiedProblem,
} from '@backpack/cluster-model'
import { formatTime } from '@backpack/system'
import { raise, type RaisedAlarm } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'
import { type Remedy, textOf } from './situation.js'

/** `others` are the alarms of the nodes. If the epochs have shown the restore too, their alarm and its remedy come first. */
export function alarmsOfDoubts(facts: ClusterFacts, others: readonly RaisedAlarm[]): RaisedAlarm[] {
  const isReported = ({ id }: ServerNode) =>
    others.some(({ code, node }) => code === 'NODE_PUT_BACK' && node === id)
  return [...facts.model.shards.values()].flatMap((shard) =>
    shard.nodes.flatMap((node) => {
      const doubt = unansweredDoubtOf(facts, shard, node)
      if (doubt === undefined || isReported(node)) return []
      const message = `${nameOfStore(facts.model, 'Store', node.id)} ${describeDoubt(doubt)}`
      return raise('NODE_PUT_BACK', message, { shard: shard.id, node: node.id })
    }),
  )
}

/** Continues a sentence that begins with the name of the disk. */
export function describeDoubt({ kind, recordedAtMs }: Pick<DiskDoubt, 'kind' | 'recordedAtMs'>): string {
  return kind === 'lacking'
    ? `lacks writes that it had at ${formatTime(recordedAtMs)}, so it is an older or incomplete copy`
    : `may be an older or incomplete copy of the disk that was recorded at ${formatTime(recordedAtMs)}`
}

/** For a remedy that takes a closed disk for missing. */
export function unlessRefused(remedy: Remedy): Remedy {
  return (situation) => {
    const { shard, facts, command, rewindFromBackup } = situation
    if (shard === undefined || !isRefused(facts.diskRecords, shard)) return textOf(remedy, situation)
    return `Its disks lack writes. Mount the originals or complete copies, and restart the server. To serve without the missing writes, run ${command('machine promote')}. If a backup has them, then run ${rewindFromBackup}.`
  }
}

/** For the remedy of a restore that the epochs have shown. */
export function unlessDoubted(remedy: Remedy): Remedy {
  return unlessRefused((situation) => {
    const { node, shard, facts, command, rewindFromBackup } = situation
    const isDoubted = node && shard && unansweredDoubtOf(facts, shard, node) !== undefined
    if (isDoubted !== true || facts.epochs?.get(node?.id ?? '')?.problem === unverifiedProblem)
      return textOf(remedy, situation)
    return `Keep the original disk until you know that no photo is missing. Photos that were deleted or made private may be served again. If a backup is newer than the copy, run ${rewindFromBackup}. To accept the copy, run ${command('alarm dismiss NODE_PUT_BACK')}.`
  })
}
