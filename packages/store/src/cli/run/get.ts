import {
  parseArguments,
  pathArgument,
  printNote,
  Progress,
  readClusterSecret,
  urlArgument,
} from '@backpack/command-line'
import { formatBytes } from '@backpack/system'
import { stat } from 'node:fs/promises'
import * as z from 'zod'
import { blobAddress, Daemon } from '@backpack/transfer'
import { headerLines } from '../describe-blob.js'
import { getBlob } from '../http-transfer.js'
import { downloadShape, saveDownload, standardOutput } from '../save-download.js'

const schema = z.object({
  name: z.string().min(1, 'must not be empty'),
  url: urlArgument,
  ...downloadShape,
  clusterSecretFile: pathArgument.optional(),
})

export async function runGet(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { name, url, output, range, quiet, clusterSecretFile } = parseArguments(schema, given)
  const secret = await readClusterSecret(clusterSecretFile)
  using progress = new Progress({ label: 'getting', unit: 'bytes', enabled: !quiet })
  await using daemon = new Daemon(url, { connectionsMax: 1, secret })
  const transfer = {
    daemon,
    address: blobAddress(url, name),
    range,
    signal,
    onBytes: (bytes: number) => progress.advance(bytes),
  }
  const response = await saveDownload(output, (openSink) =>
    getBlob(transfer, (head) => {
      progress.setTotal(Number(head.header('content-length')))
      return openSink(head.header('content-type') ?? '')
    }),
  )
  if (quiet || output === standardOutput) return
  printNote(`Wrote ${output} (${formatBytes((await stat(output)).size)})`)
  const { headers = {}, expiresAtMs } = response.metadata
  for (const line of headerLines(headers)) printNote(line)
  if (expiresAtMs !== undefined) printNote(`It expires at ${new Date(expiresAtMs).toISOString()}`)
}
