import {
  CliError,
  parseArguments,
  portArgument,
  printLine,
  Progress,
  readClusterSecret,
} from '@backpack/command-line'
import { checksumOfFile, urlOf } from '@backpack/protocol'
import { Daemon, rawAddress, showAddress } from '@backpack/transfer'
import { putBlob } from '../http-transfer.js'
import { findUploads } from '../upload-sources.js'

export async function upload(
  [host = '', port = '', path = '', uploadPath = '']: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const portNumber = parseArguments(portArgument, port)
  const base = urlOf({ host, port: portNumber })
  if (!URL.canParse(base)) throw new CliError(`${host} is no address or host name`)
  // The commands of 2013 take no options, so the secret comes from the environment.
  const secret = await readClusterSecret(undefined)
  const address = rawAddress(new URL(base), uploadPath)
  await using daemon = new Daemon(address.base, { connectionsMax: 1, secret })
  const { uploads, release } = await findUploads([path], { name: uploadPath, signal })
  try {
    for (const found of uploads) {
      const { readFrom, sizeBytes, contentType } = found
      const progress = new Progress({ label: 'uploading', unit: 'bytes', total: sizeBytes, enabled: true })
      const onBytes = (bytes: number) => progress.advance(bytes)
      const checksum = secret && (await checksumOfFile(readFrom))
      const transfer = { daemon, address, signal, onBytes, sizeBytes, contentType, checksum }
      await putBlob(found.open, transfer).finally(() => progress.stop())
      printLine(`File successfully uploaded: ${showAddress(address)}`)
    }
  } finally {
    await release()
  }
}
