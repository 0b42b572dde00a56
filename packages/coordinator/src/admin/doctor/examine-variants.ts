// Asks the running coordinators whether they restrict image variants, which is their own configuration and not that of the cluster.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import type { Finding } from '@backpack/command-line'
import * as z from 'zod'
import { allowListWarning } from '../../api/images/allow-list-warning.js'
import { coordinatorUrls } from '../coordinator-urls.js'
import { signedRead } from '../sign-from-model.js'

const path = '/-/cluster'
const timeoutMs = 3_000
const unrestrictedSchema = z.object({ allowsAnyVariant: z.literal(true) })

/** Never rejects. Another check reports the coordinators that do not respond. */
export async function examineVariants(snapshot: ClusterSnapshot, signal: AbortSignal): Promise<Finding[]> {
  const warning = allowListWarning(snapshot)
  if (warning === undefined) return []
  const request = {
    redirect: 'error',
    headers: signedRead(snapshot, path),
    signal: AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]),
  } as const
  const allowsAnyVariant = (url: string) =>
    fetch(url + path, request)
      .then(async (response) => unrestrictedSchema.safeParse(await response.json()).success)
      .catch(() => false)
  const answers = await Promise.all(coordinatorUrls(snapshot).map(allowsAnyVariant))
  return answers.includes(true) ? [{ check: 'image variants', state: 'warn', ...warning }] : []
}
