// `why <name|shard>` explains why a shard gets its uploads, or says where a photo is and where a new one would go.
import { refuseLeadingSlash } from '@backpack/cluster-model'
import {
  CliError,
  exitCodes,
  parseArguments,
  printJson,
  printLine,
  sizeArgument,
  urlArgument,
} from '@backpack/command-line'
import { namespaceOf } from '@backpack/protocol'
import { parseBucketAddress } from '@backpack/coordinator/core'
import * as z from 'zod'
import { clusterSecretOf, clusterShape } from '../cluster-options.js'
import { requireCoordinators } from '../coordinator-urls.js'
import { queryCoordinators, type CoordinatorResponse } from '../why/query-coordinators.js'
import { renderName, renderShard } from '../why/render-why.js'
import { readConfiguration } from '../with-server.js'

const blobBytesMax = 1024 ** 3

const schema = z.object({
  what: z.string().min(1, 'must be a name or the id of a shard'),
  as: z.enum(['name', 'shard']).optional(),
  size: sizeArgument.refine(
    (sizeBytes) => sizeBytes >= 1 && sizeBytes <= blobBytesMax,
    'must be from 1b to 1gb',
  ),
  coordinator: urlArgument.optional(),
  json: z.boolean(),
  ...clusterShape,
})

export async function runWhy(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { what, as, size: sizeBytes, coordinator, json, ...args } = parseArguments(schema, given)
  const clusterSecret = await clusterSecretOf(args)
  const snapshot = await readConfiguration(args)
  const { shards } = snapshot
  const urls = requireCoordinators(snapshot, coordinator)
  const shard = as === 'name' ? undefined : shards.get(what)
  if (as === 'shard' && shard === undefined) throw new CliError(`There is no shard ${JSON.stringify(what)}.`)
  const responses = await queryCoordinators(urls, { snapshot, sizeBytes, signal })
  if (shard !== undefined) {
    if (json) printJson(shardJson(what, responses))
    else for (const line of renderShard(shard, responses)) printLine(line)
  } else {
    // Imported only here, because it loads the whole coordinator.
    const { findHolders } = await import('../why/find-holders.js')
    let holders = await findHolders(shards.values(), { name: what, clusterSecret, signal })
    const { bucketName = '', name = '' } = parseBucketAddress(what) ?? {}
    const bucket = snapshot.buckets.get(bucketName)
    if (bucket !== undefined && holders.every(({ nodes }) => nodes.every(({ state }) => state !== 'found'))) {
      refuseLeadingSlash(bucket, name)
      const stored = namespaceOf(bucket, 'photo') + name
      const inBucket = await findHolders(bucket.shards, { name: stored, clusterSecret, signal })
      if (inBucket.some(({ nodes }) => nodes.some(({ state }) => state === 'found' || state === 'deleted')))
        holders = inBucket
    }
    if (json) printJson({ name: what, holders, coordinators: responses })
    else for (const line of renderName(what, { holders, responses: responses })) printLine(line)
  }
  return responses.every((response) => 'error' in response) ? exitCodes.failed : exitCodes.done
}

/** Leaves out everything about other shards. */
function shardJson(shard: string, responses: readonly CoordinatorResponse[]) {
  const coordinators = responses.map((response) => {
    if ('error' in response) return response
    const { shards, ...choice } = response.explanation
    return {
      coordinator: response.coordinator,
      ...choice,
      score: shards.find((each) => each.shard === shard) ?? null,
    }
  })
  return { shard, coordinators }
}
