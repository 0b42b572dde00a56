// The checks of image variants: their allow-list, their cache and the image processes.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import type { Finding } from '@backpack/command-line'
import { allowListWarning } from '@backpack/coordinator/internal'
import * as z from 'zod'
import { coordinatorUrls } from '../coordinator-urls.js'
import { requestJson } from '../request-json.js'
import type { ClusterStatus } from '../status/collect-status.js'

const path = '/-/cluster'
const timeoutMs = 3_000
const responseSchema = z.object({ allowsAnyVariant: z.boolean() })

/** Each coordinator has its own allow-list, so all are asked. Never rejects. Another check reports the coordinators that do not respond. */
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

export function judgeImages({ variantCache, imageProblems = [] }: ClusterStatus): Finding[] {
  const findings = imageProblems.map(
    ({ message: says, remedy }): Finding => ({ check: 'image processes', state: 'warn', says, remedy }),
  )
  const [worst] = variantCache?.stores ?? []
  if (worst === undefined) return findings
  const check = 'variant cache'
  const warning = variantCache?.warning
  return [
    warning
      ? { check, state: 'warn', ...warning }
      : { check, state: 'ok', says: `${worst.name}: ${worst.summary}` },
    ...findings,
  ]
}
