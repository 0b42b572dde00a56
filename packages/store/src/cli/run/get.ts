import {
  CliError,
  parseArguments,
  pathArgument,
  printNote,
  Progress,
  readClusterSecret,
  urlArgument,
} from '@backpack/command-line'
import { formatBytes } from '@backpack/system'
import { createWriteStream } from 'node:fs'
import { rename, rm, stat } from 'node:fs/promises'
import * as z from 'zod'
import { blobAddress, Daemon } from '@backpack/transfer'
import { headerLines } from '../describe-blob.js'
import { type TransferResponse, getBlob, type Transfer } from '../http-transfer.js'

const standardOutput = '-'
const readableType = /^(text\/|application\/(json|xml|javascript|.*\+(json|xml)))/i

const schema = z.object({
  name: z.string().min(1, 'must not be empty'),
  url: urlArgument,
  output: z.string().min(1, 'must not be empty'),
  range: z
    .string()
    .regex(/^(\d+-\d*|-\d+)$/, 'must be first-last, first- or -count, such as 0-99')
    .optional(),
  clusterSecretFile: pathArgument.optional(),
  quiet: z.boolean(),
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
  const onResponse = (response: TransferResponse) =>
    progress.setTotal(Number(response.header('content-length')))
  if (output === standardOutput) await getToOutput(transfer, onResponse)
  else await getToFile(transfer, { output, onResponse, quiet })
}

type RangeTransfer = Transfer & { range: string | undefined }
type OnResponse = (response: TransferResponse) => void

async function getToOutput(transfer: RangeTransfer, onResponse: OnResponse): Promise<void> {
  await getBlob(transfer, (response) => {
    const contentType = response.header('content-type') ?? ''
    if (process.stdout.isTTY && !readableType.test(contentType)) {
      throw new CliError(`This is ${contentType}, which would garble the terminal.`, {
        advice: 'Write it to a file with --output <file>, or pipe it into a program.',
      })
    }
    onResponse(response)
    return process.stdout
  })
}

/** The file appears only when it is complete and its checksum is right. */
async function getToFile(
  transfer: RangeTransfer,
  { output, onResponse, quiet }: { output: string; onResponse: OnResponse; quiet: boolean },
): Promise<void> {
  const present = await stat(output).catch(() => undefined)
  if (present?.isDirectory() === true) throw new CliError(`${output}: is a directory; name a file in it`)
  const partial = `${output}.partial-${process.pid}`
  let response: TransferResponse
  try {
    response = await getBlob(transfer, (head) => {
      onResponse(head)
      return createWriteStream(partial, { flags: 'wx' })
    })
    await rename(partial, output)
  } catch (error) {
    await rm(partial, { force: true })
    throw error
  }
  if (quiet) return
  printNote(`Wrote ${output} (${formatBytes((await stat(output)).size)})`)
  const { headers = {}, expiresAtMs } = response.metadata
  for (const line of headerLines(headers)) printNote(line)
  if (expiresAtMs !== undefined) printNote(`It expires at ${new Date(expiresAtMs).toISOString()}`)
}
