// The text that resumes a scan. It comes from clients, so it is checked like any other input. Pure.
import { idTextSchema } from '@backpack/cluster-model'
import { ClusterError, scanPositionPattern } from '@backpack/protocol'
import { parseJson } from '@backpack/system'
import { hash } from 'node:crypto'
import * as z from 'zod'

const format = 1
const textMax = 512

/** Where a scan is on one copy of a shard. */
export interface CopyPosition {
  readonly nodeId: string
  /** See ScanHead. */
  readonly copy: string
  readonly untilMs: number
  readonly after: string
}

export interface ScanPosition {
  readonly shardId: string
  /** Undefined at the beginning of the shard. */
  readonly on: CopyPosition | undefined
}

export interface ScanSelection {
  /** As the stores know it, so it includes the namespace of the bucket. */
  readonly storedPrefix: string
  readonly shardId: string | undefined
}

const start = [z.literal(format), z.string(), idTextSchema] as const
/** A cursor is the Base64url of this JSON: the format, the hash of the selection, the shard, and the fields of a CopyPosition. */
const cursorSchema = z.union([
  z.tuple(start),
  z.tuple([
    ...start,
    idTextSchema,
    z.string().regex(/^[0-9a-f]{16}$/),
    z.int().min(0).lt(1e15),
    z.string().regex(scanPositionPattern),
  ]),
])

export class ScanCursors {
  readonly #selection: string

  constructor({ storedPrefix, shardId = '' }: ScanSelection) {
    this.#selection = hash('sha256', `${shardId} ${storedPrefix}`).slice(0, 8)
  }

  format({ shardId, on }: ScanPosition): string {
    const rest = on === undefined ? [] : [on.nodeId, on.copy, on.untilMs, on.after]
    return Buffer.from(JSON.stringify([format, this.#selection, shardId, ...rest])).toString('base64url')
  }

  /** Throws REQUEST_INVALID. */
  parse(text: string): ScanPosition {
    const isText = text.length <= textMax && /^[\w-]+$/.test(text)
    const json = isText ? parseJson(Buffer.from(text, 'base64url').toString()) : undefined
    const fields = cursorSchema.safeParse(json).data
    if (fields === undefined) throw invalidCursor('is damaged, or is not the cursor of a scan')
    if (fields[1] !== this.#selection)
      throw invalidCursor('belongs to a scan of another bucket, prefix or shard')
    if (fields.length === 3) return { shardId: fields[2], on: undefined }
    const [, , shardId, nodeId, copy, untilMs, after] = fields
    return { shardId, on: { nodeId, copy, untilMs, after } }
  }
}

export function invalidCursor(fault: string): ClusterError {
  return new ClusterError('REQUEST_INVALID', `The cursor ${fault}. Pass it unchanged, or begin without one`)
}
