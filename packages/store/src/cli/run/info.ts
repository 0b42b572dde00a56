import {
  CliError,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  showName,
} from '@backpack/command-line'
import { formatBytes, formatCount } from '@backpack/system'
import * as z from 'zod'
import type { Store } from '../../store.js'
import { type BlobDescription, describeBlob, headerLines } from '../describe-blob.js'
import { openReadOnly } from '../open-store.js'

const labelWidth = 14

const schema = z.object({ directory: pathArgument, name: z.string(), json: z.boolean() })

export async function runInfo(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { directory, name, json } = parseArguments(schema, given)
  await using store = await openReadOnly(directory, { quiet: json })
  const blob = await verifyBlob(store, name, signal)
  if (json) printJson({ ...blob, verified: true })
  else printFacts(blob)
}

/** Reads all data, so that a description is only returned for an intact blob. Throws BLOB_DAMAGED. */
async function verifyBlob(store: Store, name: string, signal: AbortSignal): Promise<BlobDescription> {
  const blob = await store.openBlob(name)
  if (blob === undefined) throw new CliError(`There is no blob named ${showName(name)}.`)
  const described = describeBlob(blob.info)
  if (blob.deleted) {
    const { modifiedAt, version } = described
    throw new CliError(`${showName(name)} was deleted at ${modifiedAt} (version ${version}).`)
  }
  for await (const _chunk of blob.read()) signal.throwIfAborted()
  return described
}

function printFacts(blob: BlobDescription): void {
  const facts: [string, string][] = [
    ['name', showName(blob.name)],
    ['size', `${formatBytes(blob.sizeBytes)} (${formatCount(blob.sizeBytes)} bytes)`],
    ['content type', blob.contentType ?? 'not given'],
    ['stored at', blob.modifiedAt],
    ...(blob.expiresAt === undefined ? [] : [['expires at', blob.expiresAt] satisfies [string, string]]),
    ['version', blob.version],
    ['etag', blob.etag],
    ['checksum', `${blob.checksum} (CRC-32, verified)`],
    ['volume', String(blob.volumeId)],
    ['offset', `${blob.offsetBytes} (${formatCount(blob.lengthBytes)} bytes with header and name)`],
  ]
  for (const [label, fact] of facts) printLine(`${label.padEnd(labelWidth)}${fact}`)
  if (blob.headers === undefined) return
  printLine('headers')
  for (const line of headerLines(blob.headers)) printLine(line)
}
