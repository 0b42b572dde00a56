// The records of a local queue's log. Each is one line: CRC-32 as eight hex digits, a space, JSON, a line feed.
import { parseJson } from '@backpack/system'
import { crc32 } from 'node:zlib'
import * as z from 'zod'

export const logHeading = Buffer.from('backpack-queue 1\n')
const checksumCharacters = 8

const number = z.int().min(0)
const recordSchema = z.union([
  /** number, queued at, member */
  z.tuple([z.literal('add'), number, number, z.string()]),
  z.tuple([z.literal('done'), number]),
  /** number, failures so far */
  z.tuple([z.literal('failed'), number, number]),
  /** number, parked at, reason */
  z.tuple([z.literal('parked'), number, number, z.string()]),
  /** number, queued again at */
  z.tuple([z.literal('retried'), number, number]),
  /** node, since when its tasks are not stored, since when it needed the repair that has begun. 0: no such time. */
  z.tuple([z.literal('repair'), z.string(), number, number]),
])

/** A change of the queue. Each task has a number that is never used again. */
export type LogRecord = z.output<typeof recordSchema>

export function encodeRecord(record: LogRecord): Buffer {
  const json = JSON.stringify(record)
  return Buffer.from(`${checksumOf(Buffer.from(json))} ${json}\n`)
}

/** `line` comes without its line feed. Undefined when it is damaged. */
export function decodeRecord(line: Buffer): LogRecord | undefined {
  const json = line.subarray(checksumCharacters + 1)
  if (line.toString('latin1', 0, checksumCharacters + 1) !== `${checksumOf(json)} `) return undefined
  return recordSchema.safeParse(parseJson(json.toString('utf8'))).data
}

function checksumOf(bytes: Buffer): string {
  return crc32(bytes).toString(16).padStart(checksumCharacters, '0')
}
