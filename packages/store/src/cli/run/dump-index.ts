import { formatChecksum } from '@backpack/protocol'
import { parseArguments, pathArgument, printLines, showName, toJson } from '@backpack/command-line'
import * as z from 'zod'
import type { IndexRecord } from '../../engine/volume/index-format.js'
import { formatVersion } from '../../engine/volume/blob-version.js'
import { needleKinds } from '../../engine/volume/needle-format.js'
import { expiryOf, readIndex, recordLine } from '../read-index.js'

const schema = z.object({ file: pathArgument, json: z.boolean() })

export async function runDumpIndex(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { file, json } = parseArguments(schema, given)
  await printLines(lines(file, json ? jsonLine : (record) => showName(recordLine(record))), signal)
}

async function* lines(file: string, show: (record: IndexRecord) => string) {
  for await (const record of readIndex(file)) yield show(record)
}

function jsonLine(record: IndexRecord): string {
  const { offsetBytes, lengthBytes, tombstone, damage, kind, expirySeconds, detailsChecksum } = record
  const place = { offsetBytes, lengthBytes, damage }
  if (damage) return toJson(place)
  return toJson({
    name: record.name.toString('utf8'),
    ...place,
    tombstone,
    version: formatVersion(record.version),
    sizeBytes: record.dataLength,
    checksum: formatChecksum(record.dataChecksum),
    ...(expirySeconds > 0 && { expiresAt: expiryOf(record) }),
    ...(detailsChecksum !== 0 && { details: formatChecksum(detailsChecksum) }),
    ...(kind !== needleKinds.blob && { kind }),
  })
}
