// Lists or deletes the orphaned multipart uploads of a bucket. The command is a coordinator of its own while it runs.
import {
  CliError,
  formatTable,
  parseArguments,
  printJson,
  printLine,
  printNote,
  showName,
} from '@backpack/command-line'
import type { OrphanedUpload } from '@backpack/coordinator/core'
import { countOf, formatBytes, formatCount, formatTime } from '@backpack/system'
import * as z from 'zod'
import { type Server, withServer } from '../with-server.js'
import { coreShape } from '../cluster-options.js'

const schema = z.object({ name: z.string(), delete: z.boolean(), json: z.boolean(), ...coreShape })

interface ShownOrphan extends OrphanedUpload {
  readonly deleted: boolean
}

export async function runBucketOrphans(given: unknown, signal: AbortSignal): Promise<void> {
  const { name, delete: deletes, json, ...args } = parseArguments(schema, given)
  const find = async (server: Server) => {
    const core = await server.core()
    if (!core.snapshot().buckets.has(name)) throw new CliError(`There is no bucket ${showName(name)}.`)
    const bucket = core.bucket(name)
    const shown: ShownOrphan[] = []
    for await (const orphan of bucket.orphans(signal)) {
      if (!deletes || (await bucket.removeOrphan(orphan.uploadId)))
        shown.push({ ...orphan, deleted: deletes })
    }
    return shown
  }
  const orphans = await withServer(args, find, { signal })
  if (json)
    return printJson({ bucket: name, orphans: orphans.map((each) => ({ ...each, name: each.name ?? null })) })
  const rows = orphans.map((orphan) => [
    orphan.uploadId,
    formatTime(orphan.startedAtMs),
    formatCount(orphan.parts),
    formatBytes(orphan.sizeBytes),
    orphan.name === undefined ? 'unknown' : showName(orphan.name),
  ])
  if (rows.length > 0)
    for (const line of formatTable(['upload', 'started', '>parts', '>size', 'object'], rows)) printLine(line)
  const sizeBytes = orphans.reduce((sum, orphan) => sum + orphan.sizeBytes, 0)
  printLine(
    `${deletes ? 'Deleted' : 'Found'} ${countOf(rows.length, 'orphaned upload')} (${formatBytes(sizeBytes)})`,
  )
  if (!deletes && rows.length > 0)
    printNote('If no shard of the bucket is missing or waiting to be restored, delete them with --delete.')
}
