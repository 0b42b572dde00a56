import { readCluster, type ShardAccess } from '@backpack/cluster-model'
import {
  countOf,
  formatTable,
  formatTime,
  parseArguments,
  printJson,
  printLine,
  printNote,
  showName,
} from '@backpack/command-line'
import * as z from 'zod'
import { clusterShape, withCluster } from '../cluster-options.js'
import { keysOf, unsignedUsersOf } from '../describe-access.js'

const schema = z.object({ json: z.boolean(), ...clusterShape })

export async function runBucketList(given: unknown): Promise<void> {
  const { json, ...args } = parseArguments(schema, given)
  const { buckets, problems } = await withCluster(args, readCluster)
  for (const problem of problems) printNote(`Warning: ${showName(problem)}.`)
  const all = [...buckets.values()]
    .map(({ name, access, shards, createdAtMs }) => ({
      name,
      access: exposureOf(access),
      keys: keysOf(access).map(({ user }) => user),
      shards: shards.map(({ id }) => id),
      createdAtMs,
    }))
    .sort((one, other) => (one.name < other.name ? -1 : 1))
  if (json) return printJson(all)
  const rows = all.map(({ name, access, keys, shards, createdAtMs }) => [
    name,
    access,
    shards.join(','),
    formatTime(createdAtMs),
    keys.map(showName).join(', ') || 'none',
  ])
  for (const line of formatTable(['bucket', 'access', 'shards', 'created', 'keys'], rows)) printLine(line)
  printLine(countOf(all.length, 'bucket'))
}

/** What is possible without a secret. */
function exposureOf(access: ShardAccess): 'open' | 'public-read' | 'private' {
  if (access === 'open' || unsignedUsersOf(access, 'write').length > 0) return 'open'
  return unsignedUsersOf(access, 'unsigned').length > 0 ? 'public-read' : 'private'
}
