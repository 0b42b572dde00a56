import { readCluster } from '@backpack/cluster-model'
import {
  CliError,
  formatTable,
  parseArguments,
  printJson,
  printLine,
  printNote,
  showName,
  urlArgument,
  usageError,
} from '@backpack/command-line'
import { detailOf, messageOf, pathOfName, versionPattern } from '@backpack/protocol'
import { type Core, parseBucketAddress } from '@backpack/coordinator/core'
import { listOf, photoAt, undelete } from '@backpack/coordinator/internal'
import { formatBytes, formatTime } from '@backpack/system'
import * as z from 'zod'
import {
  type ListedPhoto,
  listedSchema,
  listVersions,
  trashAdvice,
  type UndeletedPhoto,
  undeletedSchema,
  undeletePhoto,
  type UndeleteRequest,
} from '../request-undelete.js'
import { clusterShape } from '../cluster-options.js'
import { commandText } from '../command-text.js'
import { requireCoordinators } from '../coordinator-urls.js'
import { type Server, withServer } from '../with-server.js'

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
  const args = parseArguments(schema, given)
  if (args.list && args.version !== undefined) throw usageError('version: cannot be combined with --list')
  return withServer(args, (server) => listOrUndelete(server, args, signal), { signal })
}

async function listOrUndelete(
  server: Server,
  args: z.output<typeof schema>,
  signal: AbortSignal,
): Promise<void> {
  const { photo, list, version, coordinator, json } = args
  const snapshot = await readCluster(server.tree)
  const { shards, buckets, requiresKeys, adminAccess } = snapshot
  const { bucketName } = parseBucketAddress(photo) ?? {}
  const id = bucketName ?? photo.slice(0, photo.indexOf(':'))
  const name = photo.slice(id.length + 1)
  const [what, known] = bucketName === undefined ? ['shard', shards] : ['bucket', buckets]
  const access = known.get(id)?.access
  if (access === undefined) throw new CliError(`There is no ${what} ${showName(id)}.`)
  const request = { photo, access: requiresKeys ? adminAccess : access, signal }
  const target =
    (await server.openIfStopped()) === undefined
      ? await throughCoordinator(server, request, coordinator)
      : inOwnCore(await server.core(), photo)
  if (list) {
    const listed = await target.list()
    if (json) printJson(listed)
    else for (const line of linesOf(name, listed)) printLine(line)
    if (!json && listed.versions.length === 0 && bucketName !== undefined) printNote(trashAdvice)
    if (listed.away.length > 0) printNote(`Unreachable stores: ${listed.away.join(', ')}`)
    return
  }
  const undeleted = await target.undelete(version)
  if (json) return printJson(undeleted)
  const { nodes } = undeleted
  const nodeCount = (shards.get(undeleted.shard)?.nodes ?? nodes).length
  printLine(
    `${showName(name)} was restored on ${nodes.length} of ${nodeCount} stores: ${formatBytes(undeleted.sizeBytes)}, version ${undeleted.version}`,
  )
  if (undeleted.isPublic === true) printLine('It is public: anybody may read it.')
  if (undeleted.isPublic === false)
    printLine(`It is private. To publish it: ${commandText(args, ['acl', photo, '--public'])}`)
  if (nodes.length < nodeCount) printNote('The others receive it through the queue, usually within a second.')
}

interface UndeleteTarget {
  list(): Promise<ListedPhoto>
  undelete(version: string | undefined): Promise<UndeletedPhoto>
}

async function throughCoordinator(
  { tree }: Server,
  given: Omit<UndeleteRequest, 'urls'>,
  coordinator: URL | undefined,
): Promise<UndeleteTarget> {
  // Read again, because a server may have finished starting meanwhile.
  const request = { ...given, urls: requireCoordinators(await readCluster(tree), coordinator) }
  return {
    list: () => listVersions(request),
    undelete: (version) => undeletePhoto(request, version),
  }
}

function inOwnCore(core: Core, photo: string): UndeleteTarget {
  const requested = () => photoAt(core, pathOfName(photo))
  const addAdvice = (cause: unknown): never => {
    if (detailOf(cause, 'code') !== 'VERSION_GONE' || parseBucketAddress(photo) === undefined) throw cause
    throw new CliError(`${messageOf(cause)} (VERSION_GONE)`, { advice: trashAdvice, cause })
  }
  return {
    list: async () => listedSchema.parse(await listOf(requested())),
    undelete: async (version) => undeletedSchema.parse(await undelete(requested(), version).catch(addAdvice)),
  }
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
  return formatTable(['version', 'stored', '>size', 'stores', 'until'], rows)
}
