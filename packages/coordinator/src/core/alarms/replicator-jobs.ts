// The jobs of replicators that run as separate daemons. A replicator without a status port reports none.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import { jobStatusSchema } from '@backpack/system'
import * as z from 'zod'
import type { FailureFacts } from './cluster-facts.js'

const responseSchema = z.object({ jobs: z.array(jobStatusSchema) })

/** Never rejects. */
export async function queryReplicatorJobs(
  snapshot: ClusterSnapshot,
  timeoutMs: number,
): Promise<FailureFacts['replicators']> {
  if (snapshot.setup !== 'daemons') return []
  const replicators = snapshot.daemons.filter(({ kind, url }) => kind === 'replicator' && url !== undefined)
  const results = await Promise.allSettled(
    replicators.map(async ({ hostname, url }) => {
      const response = await fetch(new URL('/-/jobs', url), {
        redirect: 'error',
        signal: AbortSignal.timeout(timeoutMs),
      })
      return { host: hostname, jobs: responseSchema.parse(await response.json()).jobs }
    }),
  )
  return results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []))
}
