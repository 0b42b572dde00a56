// The notices about the image processes, with their remedies. Pure.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import { countOf, describeAge } from '@backpack/system'
import { type ImageProblems, slowMax } from '../image-problems.js'
import { addressesOf } from './loss-alarms.js'
import { imageCpuAdvice } from './remedies.js'

/** One entry of `imageProblems` in `/-/cluster` and `status --json`. */
export interface ImageProblem {
  readonly kind: 'refusals' | 'slow-pictures'
  readonly message: string
  readonly remedy: string
}

export function describeImageProblems(
  model: ClusterSnapshot,
  { refused, refusedAgoMs, slow }: ReturnType<ImageProblems['recent']>,
): ImageProblem[] {
  const problems: ImageProblem[] = []
  if (refused > 0)
    problems.push({
      kind: 'refusals',
      message: `The image processes had no time for ${countOf(refused, 'request')}, the last ${describeAge(refusedAgoMs)} ago, so visitors may see broken pictures`,
      remedy: `Unless one client has flooded the server, ${imageCpuAdvice}`,
    })
  if (slow.length === 0) return problems
  const names = slow
    .flatMap(({ shard, name }) => addressesOf(model, { id: shard }, [name]))
    .map((address) => JSON.stringify(address))
  const pictures = `${slow.length === slowMax ? 'at least ' : ''}${countOf(slow.length, 'picture')}`
  problems.push({
    kind: 'slow-pictures',
    message: `Variants of ${pictures} exceed the time limit, and get 422${names.length === 0 ? '' : `: ${names.join(', ')}`}`,
    remedy:
      'Replace or delete such pictures, or raise `limits.workMs` in the image configuration. The log has all their names.',
  })
  return problems
}
