// What a member does while it runs: it keeps a copy of the configuration, in case ZooKeeper loses its data, and stops when it is removed.
import {
  type ClusterTree,
  type ClusterWatch,
  clusterIdOf,
  runsStores,
  saveModel,
} from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import type { Jobs, PeriodicJob } from '@backpack/system'
import { join } from 'node:path'
import { dataFiles, readMember } from '../directory/data-directory.js'
import { describeModel } from './check-restored.js'

const everyMs = 2_000

interface MemberContext {
  readonly tree: ClusterTree
  readonly watch: ClusterWatch
  readonly directory: string
  readonly jobs: Jobs
  /** Gets the error to stop with. */
  readonly onRemoved: (error: Error) => void
}

/** Call it when the watch has the stores of this machine. The caller closes the job. */
export function followCluster({ tree, watch, directory, jobs, onRemoved }: MemberContext): PeriodicJob {
  const cluster = readMember(directory)?.cluster
  let seen: ClusterWatch['snapshot'] | undefined
  let saved = ''
  const job = jobs.start({
    name: 'saved-configuration',
    failure: 'the copy of the cluster configuration cannot be saved',
    everyMs,
    async run() {
      const { snapshot } = watch
      if (snapshot === seen || tree.state !== 'connected') return 'skipped'
      if (!runsStores(snapshot) || clusterIdOf(snapshot) !== cluster) {
        onRemoved(
          new ClusterError('START_REFUSED', `The machine of ${directory} was removed from its cluster`),
        )
        return 'skipped'
      }
      const text = await describeModel(tree)
      if (text !== saved) await saveModel(tree, join(directory, dataFiles.savedModel))
      saved = text
      seen = snapshot
      return undefined
    },
  })
  void job.runNow()
  return job
}
