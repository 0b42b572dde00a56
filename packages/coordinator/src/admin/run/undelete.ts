import { readCluster } from '@backpack/cluster-model'
import {
  CliError,
  formatBytes,
  formatTable,
  formatTime,
  parseArguments,
  printJson,
  printLine,
  printNote,
  showName,
  urlArgument,
  usageError,
} from '@backpack/command-line'
import { versionPattern } from '@backpack/protocol'
import * as z from 'zod'
import { parseBucketAddress } from '../../core/index.js'
import { type ListedPhoto, listVersions, undeletePhoto } from '../request-undelete.js'
import { clusterShape, withCluster } from '../cluster-options.js'
import { requireCoordinators } from '../coordinator-urls.js'

const schema = z.object({
  photo: z
    .string()
    .regex(/^[^:/]+[:/]./s, 'must be <shard>:<name> or <bucket>/<name>, such as 1:cat.jpg or photos/cat.jpg'),
  list: z.boolean(),
  version: z
    .string('is given without a value')
    .regex(versionPattern, 'must be 16 hex digits, as --list prints them')
    .optional(),
  coordinator: urlArgument.optional(),
  json: z.boolean(),
  ...clusterShape,
})

export async function runUndelete(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { photo, list, version, coordinator, json, ...args } = parseArguments(schema, given)
  if (list && version !== undefined) throw usageError('version: cannot be combined with --list')
  const snapshot = await withCluster(args, readCluster)
  const { shards, buckets, requiresKeys, adminAccess } = snapshot
  const { bucketName } = parseBucketAddress(photo) ?? {}
  const id = bucketName ?? photo.slice(0, photo.indexOf(':'))
  const name = photo.slice(id.length + 1)
  const [what, known] = bucketName === undefined ? ['shard', shards] : ['bucket', buckets]
  const access = known.get(id)?.access
  if (access === undefined) throw new CliError(`There is no ${what} ${showName(id)}.`)
  const urls = requireCoordinators(snapshot, coordinator)
  const request = { photo, access: requiresKeys ? adminAccess : access, urls, signal }
  if (list) {
    const listed = await listVersions(request)
    if (json) printJson(listed)
    else for (const line of linesOf(name, listed)) printLine(line)
    if (listed.away.length > 0) printNote(`Unreachable nodes: ${listed.away.join(', ')}`)
    return
  }
  const undeleted = await undeletePhoto(request, version)
  if (json) return printJson(undeleted)
  const { nodes } = undeleted
  const nodeCount = (shards.get(undeleted.shard)?.nodes ?? nodes).length
  printLine(
    `${showName(name)} was restored on ${nodes.length} of ${nodeCount} nodes: ${formatBytes(undeleted.sizeBytes)}, version ${undeleted.version}`,
  )
  if (nodes.length < nodeCount) printNote('The others receive it through the queue, usually within a second.')
}

function linesOf(name: string, { versions }: ListedPhoto): string[] {
  if (versions.length === 0) return [`There is no version of ${showName(name)} to restore.`]
  const rows = versions.map(({ version, modifiedAtMs, sizeBytes, replacedAtMs, deleted, nodes }) => [
    version,
    formatTime(modifiedAtMs),
    formatBytes(sizeBytes),
    nodes.join(', '),
    replacedAtMs === undefined
      ? 'is there now'
      : `${deleted ? 'deleted' : 'overwritten'} ${formatTime(replacedAtMs)}`,
  ])
  return formatTable(['version', 'stored', '>size', 'nodes', 'until'], rows)
}
