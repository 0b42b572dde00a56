// Asks the running coordinators whether they restrict image variants, which is their own configuration and not that of the cluster.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import type { Finding } from '@backpack/command-line'
import { allowListWarning } from '@backpack/coordinator/internal'
import * as z from 'zod'
import { coordinatorUrls } from '../coordinator-urls.js'
import { requestJson } from '../request-json.js'

const path = '/-/cluster'
const timeoutMs = 3_000
const responseSchema = z.object({ allowsAnyVariant: z.boolean() })

/** Never rejects. Another check reports the coordinators that do not respond. */
export async function examineVariants(snapshot: ClusterSnapshot, signal: AbortSignal): Promise<Finding[]> {
  const warning = allowListWarning(snapshot)
  if (warning === undefined) return []
  const allowsAnyVariant = (url: string) =>
    requestJson(responseSchema, { url, path, signWith: snapshot, timeoutMs, signal }).then(
      (response) => response.allowsAnyVariant,
      () => false,
    )
  const answers = await Promise.all(coordinatorUrls(snapshot).map(allowsAnyVariant))
  return answers.includes(true) ? [{ check: 'image variants', state: 'warn', ...warning }] : []
}
