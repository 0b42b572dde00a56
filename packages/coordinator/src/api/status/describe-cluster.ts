import { usableCores } from '@backpack/system'
import type { Core } from '../../core/index.js'

/** The response to `GET /-/cluster`. */
export async function describeCluster({ status, served }: Core) {
  return {
    ...(await status.describe()),
    allowsAnyVariant: served.allowsAnyVariant,
    marks: served.marks,
    /** The load of this coordinator. */
    load: {
      workers: served.workers?.count ?? 1,
      saturatedSeconds: status.saturatedSeconds,
      cores: usableCores(),
    },
  }
}
