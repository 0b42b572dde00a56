import {
  CliError,
  exitCodes,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  printNote,
  Progress,
  readClusterSecret,
  showName,
  urlArgument,
  usageError,
} from '@backpack/command-line'
import { checksumOfFile, type Secret } from '@backpack/protocol'
import { countOf, formatBytes } from '@backpack/system'
import * as z from 'zod'
import {
  blobAddress,
  type CopiedBlob,
  copy,
  Daemon,
  hasCode,
  metadataArguments,
  metadataOf,
  readAddress,
  showAddress,
} from '@backpack/transfer'
import { putBlob } from '../http-transfer.js'
import { findUploads, type Upload } from '../upload-sources.js'

const concurrentUploads = 4

const schema = z.object({
  files: z.array(z.string()),
  url: urlArgument,
  name: z.string().min(1, 'must not be empty').optional(),
  contentType: z.string().min(1, 'must not be empty').optional(),
  allowEmpty: z.boolean(),
  ...metadataArguments,
  clusterSecretFile: pathArgument.optional(),
  json: z.boolean(),
  quiet: z.boolean(),
})

export async function runUpload(given: unknown, signal: AbortSignal): Promise<number | void> {
  const args = parseArguments(schema, given)
  if (args.name !== undefined && args.files.length > 1) throw usageError('name: is for one file only')
  const secret = await readClusterSecret(args.clusterSecretFile)
  const found = await findUploads(args.files, { name: args.name, allowEmpty: args.allowEmpty, signal })
  try {
    await using daemon = new Daemon(args.url, { connectionsMax: concurrentUploads, secret })
    return await uploadAll(found, { ...args, secret, daemon }, signal)
  } finally {
    await found.release()
  }
}

type UploadArguments = z.output<typeof schema> & {
  readonly secret: Secret | undefined
  readonly daemon: Daemon
}

/** Continues with the other files if one is rejected. Returns the exit code. */
async function uploadAll(
  { uploads, problems }: { uploads: readonly Upload[]; problems: readonly string[] },
  args: UploadArguments,
  signal: AbortSignal,
): Promise<number> {
  for (const problem of problems) printNote(problem)
  const total = uploads.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  const progress = new Progress({
    label: 'uploading',
    unit: 'bytes',
    total,
    enabled: !args.json && !args.quiet,
  })
  const take = (upload: Upload, stop: AbortSignal) => uploadOne(upload, args, { signal: stop, progress })
  const { counts } = await copy(
    { unit: 'bytes', entries: () => uploads },
    { take },
    {
      parallel: concurrentUploads,
      failFast: true,
      signal,
      onResult({ origin, reason }) {
        if (reason !== undefined) printNote(`${showName(origin)}: ${reason}`)
      },
    },
  ).finally(() => progress.stop())
  signal.throwIfAborted()
  const failed = problems.length + counts.failed
  if (failed > 0) printNote(`${countOf(failed, 'file')} of ${problems.length + uploads.length} not uploaded.`)
  return failed === 0 ? exitCodes.done : exitCodes.failed
}

/** A file that is rejected or cannot be read has the outcome 'failed'. Throws if the store is unreachable. */
async function uploadOne(
  upload: Upload,
  { url, contentType, json, secret, daemon, ...args }: UploadArguments,
  { signal, progress }: { signal: AbortSignal; progress: Progress },
): Promise<CopiedBlob> {
  const { origin, name, sizeBytes } = upload
  const address = blobAddress(url, name)
  try {
    const response = await putBlob(upload.open, {
      daemon,
      address,
      signal,
      sizeBytes,
      contentType: contentType ?? upload.contentType,
      metadata: metadataOf(args),
      checksum: secret && (await checksumOfFile(upload.readFrom)),
      onBytes: (bytes) => progress.advance(bytes),
    })
    const stored = {
      file: origin,
      name,
      url: showAddress(readAddress(url, name, response.header('x-backpack-shard'))),
      sizeBytes,
      created: response.status === 201,
    }
    if (json) printJson({ ...stored, etag: response.header('etag') ?? null })
    else printLine(`Stored ${stored.url} (${formatBytes(sizeBytes)})`)
    return { outcome: 'imported', checksum: undefined }
  } catch (error) {
    const isRejected = error instanceof CliError && error.advice === undefined && !signal.aborted
    const isUnreadable = /^(?:open|read|fstat)$/.test((error as NodeJS.ErrnoException).syscall ?? '')
    if (!isRejected && !isUnreadable && !hasCode(error, 'LENGTH_MISMATCH')) throw error
    return { outcome: 'failed', checksum: undefined, reason: (error as Error).message }
  }
}
