// A rewind with its record in the audit log, for the command and the console.
import { type Actor, type ClusterTree, withAudit } from '@backpack/cluster-model'
import type { RewindCallbacks, RewindOptions, RewindReport } from '../../bucket/objects/rewind-types.js'
import type { SavedBucket } from './saved-source.js'

interface RewindableBucket {
  readonly name: string
  rewind(options: RewindOptions & RewindCallbacks, from?: SavedBucket): Promise<RewindReport>
}

export function auditedRewind(
  tree: ClusterTree,
  bucket: RewindableBucket,
  author: { readonly actor: Actor; readonly onWarning: (warning: string) => void },
  options: RewindOptions & RewindCallbacks,
  from?: SavedBucket,
): Promise<RewindReport> {
  const { prefix, toMs, deleteNewer, restoreNewer, includeUncertain } = options
  const details = {
    prefix,
    to: new Date(toMs).toISOString(),
    deleteNewer,
    restoreNewer: restoreNewer || undefined,
    includeUncertain,
    includeErased: options.includeErased || undefined,
    fromBackup: from && true,
  }
  return withAudit(
    tree,
    { ...author, events: [{ action: 'rewind', bucket: bucket.name, details }] },
    () => bucket.rewind(options, from),
    ({ restored, reverted, deleted, unknown, unavailable }) => ({
      restored,
      reverted,
      deleted,
      unknown,
      unavailable,
    }),
  )
}
