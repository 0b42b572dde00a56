// Warns of uploads that ask for a private ACL although anybody can read them. They are accepted, because rclone and Flysystem send
// that ACL by default.
import { recordPrivateUpload } from '@backpack/cluster-model'
import { messageOf } from '@backpack/protocol'
import { Sequence } from '@backpack/system'
import { LRUCache } from 'lru-cache'
import type { Core } from '../../../core/index.js'
import { publicPartOf } from '../../auth/public-reading.js'
import type { Call } from '../call.js'

const quietMs = { afterWarning: 3_600_000, afterFailure: 60_000 }
const bucketsMax = 1_000

interface Warnings {
  /** The namespaces that need no warning at present. */
  readonly recent: LRUCache<string, true>
  /** Concurrent writes of the record would make each other fail. */
  readonly writes: Sequence
}

const warningsByTree = new WeakMap<Core['tree'], Warnings>()

/** Call it when the upload has been accepted. Logs and records at most one an hour for each bucket, without delaying the response. */
export function warnOfPrivateUpload({ core, request, target: { bucket: name, key } }: Call): void {
  const acl = request.headers.get('x-amz-acl')
  if (!acl || acl.startsWith('public-')) return
  const bucket = core.snapshot().buckets.get(name)
  const exposed = bucket && publicPartOf(bucket, key)
  if (bucket === undefined || exposed === undefined) return
  const { namespace } = bucket
  const { recent, writes } = warningsOf(core)
  if (recent.has(namespace)) return
  recent.set(namespace, true)
  core.log.warn(
    { bucket: name, key, acl: acl.slice(0, 100) },
    `an upload asked for a private ACL, but anybody can read ${exposed === 'original' ? 'it' : 'its variants'}, because objects ` +
      'have the access of their bucket: use the command `bucket object-acls`, or keep private files in a private bucket or prefix (logged once an hour)',
  )
  const upload = { namespace, key, uploadedAtMs: Date.now() }
  writes
    .run(() => recordPrivateUpload(core.tree, upload))
    .catch((error: unknown) => {
      recent.set(namespace, true, { ttl: quietMs.afterFailure })
      core.log.info(
        { bucket: name, reason: messageOf(error) },
        'a private upload was not recorded for doctor',
      )
    })
}

function warningsOf({ tree }: Core): Warnings {
  const warnings = warningsByTree.get(tree) ?? {
    recent: new LRUCache<string, true>({ max: bucketsMax, ttl: quietMs.afterWarning }),
    writes: new Sequence(),
  }
  warningsByTree.set(tree, warnings)
  return warnings
}
