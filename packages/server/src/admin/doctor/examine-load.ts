// Asks the running coordinators whether their one thread has been the limit.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import type { Finding } from '@backpack/command-line'
import * as z from 'zod'
import { coordinatorUrls } from '../coordinator-urls.js'
import { requestJson } from '../request-json.js'

const path = '/-/cluster'
const timeoutMs = 3_000
const saturatedSecondsMin = 30
const responseSchema = z.object({
  load: z.object({ workers: z.number(), saturatedSeconds: z.number(), cores: z.number() }),
})

/** Never rejects. Another check reports the coordinators that do not respond. */
export async function examineLoad(snapshot: ClusterSnapshot, signal: AbortSignal): Promise<Finding[]> {
  const examine = (url: string) =>
    requestJson(responseSchema, { url, path, signWith: snapshot, timeoutMs, signal }).then(
      ({ load }) => judgeLoad(load),
      () => [],
    )
  return (await Promise.all(coordinatorUrls(snapshot).map(examine))).flat().slice(0, 1)
}

export function judgeLoad({
  workers,
  saturatedSeconds,
  cores,
}: z.output<typeof responseSchema>['load']): Finding[] {
  if (workers > 1 || saturatedSeconds < saturatedSecondsMin) return []
  const says = `One thread was fully busy for ${saturatedSeconds} s of the last hour while other cores were idle`
  // On two cores, `auto` starts no workers.
  const remedy =
    cores <= 2
      ? 'For HTTPS and large photos, try --workers 2. Otherwise give the server more than two cores, and start it with --workers auto'
      : 'Start the server with --workers auto'
  return [{ check: 'workers', state: 'warn', says, remedy }]
}
