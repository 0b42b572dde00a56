// `backpack get` and `backpack info` for an object of a bucket.
import { CliError, parseArguments, printJson, printLine, printNote, showName } from '@backpack/command-line'
import { type OpenPhoto, s3EtagOf, s3ModifiedAtMs } from '@backpack/coordinator/core'
import { parseRange } from '@backpack/protocol'
import { downloadShape, saveDownload } from '@backpack/store/internal'
import { formatBytes, formatTime } from '@backpack/system'
import { finished, pipeline } from 'node:stream/promises'
import * as z from 'zod'
import { coreShape } from '../cluster-options.js'
import { commandText, folderText } from '../command-text.js'
import { objectArgument } from '../history/find-bucket.js'
import { withBucket } from '../transfer/with-bucket.js'

const schema = z.object({ name: objectArgument, range: downloadShape.range, ...coreShape })

export async function runGetObject(given: unknown, signal: AbortSignal): Promise<void> {
  const { output, quiet, ...args } = parseArguments(schema.extend(downloadShape), given)
  await withObject(args, signal, async ({ photo, range, body }) => {
    await saveDownload(output, (openSink) => {
      const sink = openSink(photo.contentType)
      return pipeline(body, sink, { signal, end: sink !== process.stdout })
    })
    const sizeBytes = range === undefined ? photo.sizeBytes : range.end - range.start + 1
    if (!quiet && output !== '-') printNote(`Wrote ${output} (${formatBytes(sizeBytes)})`)
  })
}

export async function runObjectInfo(given: unknown, signal: AbortSignal): Promise<void> {
  const { json, ...args } = parseArguments(schema.extend({ json: z.boolean() }), given)
  await withObject(args, signal, async ({ photo, body }) => {
    // A store checks the bytes as it sends them.
    await finished(body.resume(), { signal })
    const { name, sizeBytes, contentType, version, checksum, headers = {}, expiresAtMs } = photo
    const [etag, modifiedAtMs] = [s3EtagOf(photo), s3ModifiedAtMs(photo)]
    const facts = {
      name,
      sizeBytes,
      contentType,
      etag,
      version,
      checksum,
      modifiedAtMs,
      expiresAtMs,
      headers,
    }
    if (json) return printJson({ bucket: args.name.bucket, ...facts, verified: true })
    const rows = Object.entries({
      Object: `${args.name.bucket}/${name}`,
      Size: formatBytes(sizeBytes),
      Type: contentType,
      Modified: formatTime(modifiedAtMs),
      ...(expiresAtMs !== undefined && { Expires: formatTime(expiresAtMs) }),
      ETag: etag,
      ...headers,
    })
    for (const [label, value] of rows) printLine(showName(`${label}: ${value}`))
    printLine('One copy was read, and is intact. `backpack why` shows where the copies are.')
  })
}

function withObject(
  args: z.output<typeof schema>,
  signal: AbortSignal,
  use: (open: OpenPhoto) => Promise<void>,
): Promise<void> {
  const { bucket, prefix: key } = args.name
  return withBucket({ ...args, bucket, wait: 0, parallel: 1 }, signal, async (_photos, core) => {
    const open = await core
      .bucket(bucket)
      .open(key, { range: parseRange(args.range && `bytes=${args.range}`) })
    if (open === undefined)
      throw new CliError(`Bucket ${bucket} has no object ${showName(key)}.`, {
        advice: `To see whether it was deleted: ${commandText(args, ['trash', 'list', folderText(bucket, key)])}`,
      })
    try {
      await use(open)
    } finally {
      open.body.destroy()
    }
  })
}
