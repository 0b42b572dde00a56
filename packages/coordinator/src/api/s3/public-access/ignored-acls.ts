// Warns of requests whose ACL has no effect, in a bucket without object ACLs. They are accepted, because clients send ACLs by default:
// rclone and Flysystem send `private`, and Mastodon `public-read`.
import { objectAclsWords, recordIgnoredAcl } from '@backpack/cluster-model'
import { messageOf } from '@backpack/protocol'
import { Sequence } from '@backpack/system'
import { LRUCache } from 'lru-cache'
import type { Core } from '../../../core/index.js'
import { contradictionOf } from '../../auth/public-reading.js'
import type { Call } from '../call.js'
import { roughAclOf } from './canned-acl.js'

const quietMs = { afterWarning: 3_600_000, afterFailure: 60_000 }
/** Two for each of the most buckets that a cluster can have. */
const recentMax = 2_000

interface Warnings {
  /** The pairs of ACL and namespace that need no warning at present. */
  readonly recent: LRUCache<string, true>
  /** Concurrent writes of the record would make each other fail. */
  readonly writes: Sequence
}

const warningsByTree = new WeakMap<Core['tree'], Warnings>()

/** Call it when the request has been accepted. Logs and records at most one an hour for each bucket and ACL, without delaying the response. */
export function warnOfIgnoredAcl({ core, request, target: { bucket: name, key } }: Call): void {
  const acl = roughAclOf(request.headers)
  if (acl === undefined) return
  const bucket = core.snapshot().buckets.get(name)
  const contradiction = bucket && contradictionOf(bucket, key, acl)
  if (bucket === undefined || contradiction === undefined) return
  const { namespace } = bucket
  const { recent, writes } = warningsOf(core)
  const id = `${acl} ${namespace}`
  if (recent.has(id)) return
  recent.set(id, true)
  core.log.warn(
    { bucket: name, key, acl: request.headers.get('x-amz-acl')?.slice(0, 100) ?? acl },
    `an upload asked for a ${acl} ACL, but ${contradiction}, because objects have the access of their bucket: ` +
      `use the command \`${objectAclsWords(bucket)}\`, or keep ${acl} files in a ${acl} bucket or prefix (logged once an hour)`,
  )
  const upload = { namespace, key, acl, uploadedAtMs: Date.now() }
  writes
    .run(() => recordIgnoredAcl(core.tree, upload))
    .catch((error: unknown) => {
      recent.set(id, true, { ttl: quietMs.afterFailure })
      core.log.info({ bucket: name, reason: messageOf(error) }, 'an ignored ACL was not recorded for doctor')
    })
}

function warningsOf({ tree }: Core): Warnings {
  const warnings = warningsByTree.get(tree) ?? {
    recent: new LRUCache<string, true>({ max: recentMax, ttl: quietMs.afterWarning }),
    writes: new Sequence(),
  }
  warningsByTree.set(tree, warnings)
  return warnings
}
