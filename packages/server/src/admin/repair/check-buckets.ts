// Verifies that the parts of all listed multipart objects exist, for `check` and `repair`.
import { Progress, showName } from '@backpack/command-line'
import { codeOf, detailOf, messageOf } from '@backpack/protocol'
import type { Core } from '@backpack/coordinator/core'
import { countOf, formatCount } from '@backpack/system'

/** A store builds its name index at the first listing. Each try waits a few seconds for it. */
const triesMax = 120

export interface BucketCheck {
  readonly bucket: string
  /** How many multipart objects were verified, and how many of them lack parts. */
  readonly checked: number
  readonly damaged: number
  /** The first 1,000. */
  readonly damagedNames: readonly string[]
  /** Why the bucket could not be verified. */
  readonly error?: string
  /** The stores require a cluster secret that the command does not have. */
  readonly needsSecret?: true
}

interface CheckOptions {
  readonly signal: AbortSignal
  readonly json: boolean
}

/** Yields the result of each bucket. Throws the signal's reason. */
export async function* checkBuckets(
  core: Core,
  buckets: readonly string[],
  options: CheckOptions,
): AsyncGenerator<BucketCheck, void, undefined> {
  for (const bucket of buckets) yield await checkBucket(core, bucket, options)
}

async function checkBucket(core: Core, bucket: string, { signal, json }: CheckOptions): Promise<BucketCheck> {
  for (let tries = 1; ; tries++) {
    let progress: Progress | undefined
    const onListed = () =>
      (progress ??= new Progress({ label: `names in ${bucket}`, enabled: !json })).advance()
    try {
      return { bucket, ...(await core.bucket(bucket).verifyParts({ signal, onListed })) }
    } catch (error) {
      signal.throwIfAborted()
      if (codeOf(error) === undefined) throw error
      const { cause } = error as Error
      if (detailOf(cause, 'code') === 'NAME_INDEX_BEHIND' && tries < triesMax) continue
      const failed = { bucket, checked: 0, damaged: 0, damagedNames: [] }
      if (detailOf(cause, 'status') !== 403) return { ...failed, error: messageOf(error) }
      const advice =
        'Give their secret in BACKPACK_CLUSTER_SECRET, or to `backpack-cluster` with --cluster-secret-file'
      return { ...failed, error: `The stores refused the request. ${advice}`, needsSecret: true }
    } finally {
      progress?.stop()
    }
  }
}

export function isSound({ damaged, error }: BucketCheck): boolean {
  return damaged === 0 && error === undefined
}

export function renderCheck({ bucket, checked, damaged, damagedNames, error }: BucketCheck): string[] {
  if (error !== undefined) return [`Bucket ${bucket}: NOT CHECKED`, `  ${showName(error)}`]
  const objects = countOf(checked, 'multipart object')
  if (damaged === 0) return [`Bucket ${bucket}: ${objects}, no parts are missing`]
  const more = damaged - damagedNames.length
  return [
    `Bucket ${bucket}: PARTS ARE MISSING from ${formatCount(damaged)} of ${objects}`,
    ...damagedNames.map((name) => `  ${showName(name)}`),
    ...(more > 0 ? [`  and ${formatCount(more)} more`] : []),
  ]
}

export const damageAdvice =
  'Restore the shards of these objects from a backup, upload the objects again, or delete them.'
