import {
  formatTable,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  readClusterSecret,
  showName,
  usageError,
} from '@backpack/command-line'
import { versionPattern } from '@backpack/protocol'
import { formatBytes, formatTime } from '@backpack/system'
import type { BlobInfo } from '../../engine/blob/blob-info.js'
import type { DeletedVersions } from '../../maintenance/undelete/deleted-versions.js'
import { formatVersion } from '../../engine/volume/blob-version.js'
import { describeBlob } from '../describe-blob.js'
import { keyMapArguments, keyMapOf, storeUrlArgument } from '../key-map-arguments.js'
import { openStopped, openReadOnly } from '../open-store.js'
import { listThrough, undeleteThrough } from '../remote-store.js'
import * as z from 'zod'

const schema = z.object({
  name: z.string().min(1, 'must not be empty'),
  directory: pathArgument.optional(),
  url: storeUrlArgument.optional(),
  list: z.boolean(),
  version: z
    .string('is given without a value')
    .regex(versionPattern, 'must be 16 hex digits, as --list prints them')
    .transform((text) => BigInt(`0x${text}`))
    .optional(),
  ...keyMapArguments,
  clusterSecretFile: pathArgument.optional(),
  json: z.boolean(),
})

type UndeleteArguments = z.output<typeof schema>

export async function runUndelete(given: unknown, signal: AbortSignal): Promise<number | void> {
  const args = parseArguments(schema, given)
  const { name, list, version, json } = args
  if (list && version !== undefined) throw usageError('version: not with --list')
  const target =
    args.directory === undefined ? await throughDaemon(args, signal) : inDirectory(args.directory, args)
  if (list) {
    const listed = await target.list(name)
    if (json) printJson(describeVersions(name, listed))
    else for (const line of versionLines(name, listed)) printLine(line)
    return
  }
  const blob = await target.undelete(name, version)
  if (json) printJson(describeBlob(blob))
  else
    printLine(
      `${showName(name)} is restored: ${formatBytes(blob.sizeBytes)}, version ${formatVersion(blob.version)}`,
    )
}

/** A running or a stopped store. */
interface UndeleteTarget {
  list(name: string): Promise<DeletedVersions>
  undelete(name: string, version: bigint | undefined): Promise<BlobInfo>
}

async function throughDaemon(args: UndeleteArguments, signal: AbortSignal): Promise<UndeleteTarget> {
  const { url, clusterSecretFile, redis } = args
  if (url === undefined || redis !== undefined) throw usageError('redis: only with a data directory')
  const store = { url, secret: await readClusterSecret(clusterSecretFile) }
  return {
    list: (name) => listThrough(store, name, signal),
    undelete: (name, version) => undeleteThrough(store, { name, version }, signal),
  }
}

function inDirectory(directory: string, args: UndeleteArguments): UndeleteTarget {
  if (args.url !== undefined) throw usageError('give a data directory or --url, not both')
  if (args.clusterSecretFile !== undefined) throw usageError('cluster-secret-file: not with a data directory')
  const { json: quiet } = args
  return {
    async list(name) {
      await using store = await openReadOnly(directory, { quiet, keyMap: await keyMapOf(args) })
      return await store.deletedVersions(name)
    },
    async undelete(name, version) {
      const keyMap = await keyMapOf(args)
      await using store = await openStopped(directory, { verb: 'restore it', quiet, keyMap })
      return await store.undelete(name, { version })
    },
  }
}

function describeVersions(name: string, { versions, keepDeletedMs }: DeletedVersions): object {
  return {
    name,
    versions: versions.map(({ replacedAtMs, deleted, ...blob }) => ({
      ...describeBlob(blob as BlobInfo),
      replacedAt: replacedAtMs === undefined ? null : new Date(replacedAtMs).toISOString(),
      deleted,
    })),
    keepDeletedMs: keepDeletedMs ?? null,
  }
}

function versionLines(name: string, { versions }: DeletedVersions): string[] {
  if (versions.length === 0) return [`There is no version of ${showName(name)} to restore.`]
  const rows = versions.map(
    ({ version, modifiedAtMs, sizeBytes, contentType = '', replacedAtMs, deleted }) => [
      formatVersion(version),
      formatTime(modifiedAtMs),
      formatBytes(sizeBytes),
      showName(contentType),
      replacedAtMs === undefined
        ? 'current version'
        : `${deleted ? 'deleted' : 'overwritten'} ${formatTime(replacedAtMs)}`,
    ],
  )
  return formatTable(['version', 'stored', '>size', 'content type', 'until'], rows)
}
