// The lines of the audit log, as docs/design/formats/audit-log.md specifies them. Pure.
import { jsonLine, parseJson } from '@backpack/system'
import * as z from 'zod'
import type { Actor } from './actor.js'

/** A longer value is cut, so that one change cannot take a large part of the log. */
const valueLengthMax = 4_096

/** What happened. No field may contain a secret. */
export interface AuditEvent {
  /** Such as `key-created` or `rewind`. */
  readonly action: string
  readonly bucket?: string | undefined
  readonly shard?: string | undefined
  /** The access key that was changed. */
  readonly key?: string | undefined
  readonly setting?: string | undefined
  readonly before?: unknown
  readonly after?: unknown
  /** The arguments of an action that changes no setting. */
  readonly details?: unknown
}

/** After `failed`, a part of the action may have taken effect. */
export type Outcome = 'done' | 'failed'

export interface AuditRecord extends AuditEvent {
  /** ISO 8601, by the clock of the process that wrote the record. */
  readonly time: string
  /** The events of one edit share it. */
  readonly id: string
  readonly actor: Actor
  /** `unknown`: the action is still running, or its process was killed. */
  readonly outcome: Outcome | 'unknown'
  readonly result?: unknown
}

type Head = Pick<AuditRecord, 'time' | 'id'>

const text = z.string().optional()
const headShape = { format: z.literal(1), time: z.iso.datetime(), id: z.string() }

const actorSchema = z.union([
  z.object({
    via: z.enum(['command', 'start', 'library']),
    user: z.string(),
    sudoUser: text,
    host: z.string(),
    pid: z.number(),
    address: text,
  }),
  z.object({
    via: z.enum(['s3', 'console']),
    key: z.string().nullable(),
    claimedKey: text,
    address: z.string(),
  }),
])

const lineSchema = z.union([
  z.object({
    ...headShape,
    actor: actorSchema,
    action: z.string(),
    bucket: text,
    shard: text,
    key: text,
    setting: text,
    before: z.unknown().optional(),
    after: z.unknown().optional(),
    details: z.unknown().optional(),
  }),
  z.object({ ...headShape, outcome: z.enum(['done', 'failed']), result: z.unknown().optional() }),
])

export function encodeEvent(head: Head, actor: Actor, event: AuditEvent): string {
  const values = { before: cut(event.before), after: cut(event.after), details: cut(event.details) }
  return jsonLine({ format: 1, ...head, actor, ...event, ...values })
}

export function encodeOutcome(head: Head, outcome: Outcome, result: unknown): string {
  return jsonLine({ format: 1, ...head, outcome, result: cut(result) })
}

/** Joins each event with its outcome. A line is unreadable if a kill or a full disk has cut it, or if it has a later format. */
export function decodeRecords(texts: Iterable<string>): { records: AuditRecord[]; unreadableLines: number } {
  const events: Omit<AuditRecord, 'outcome'>[] = []
  const outcomes = new Map<string, Pick<AuditRecord, 'outcome' | 'result'>>()
  let unreadableLines = 0
  for (const line of [...texts].flatMap((each) => each.split('\n'))) {
    if (line === '') continue
    const { data } = lineSchema.safeParse(parseJson(line))
    if (data === undefined) unreadableLines++
    else if ('outcome' in data) outcomes.set(data.id, { outcome: data.outcome, result: data.result })
    else {
      const { format: _, ...event } = data
      events.push(event)
    }
  }
  const records = events.map((event) => ({
    ...event,
    ...(outcomes.get(event.id) ?? { outcome: 'unknown' as const }),
  }))
  return { records, unreadableLines }
}

/** The time of the last readable line, or 0. */
export function lastTimeMsOf(segment: string): number {
  for (const line of segment.split('\n').reverse()) {
    const { data } = lineSchema.safeParse(parseJson(line))
    if (data !== undefined) return Date.parse(data.time)
  }
  return 0
}

/** Values are copied from znodes, including fields that this version does not know. Secrets are called `token` there. */
function cut(value: unknown): unknown {
  if (value === undefined) return undefined
  const json = JSON.stringify(value, (field, each: unknown) => (field === 'token' ? undefined : each))
  return json.length <= valueLengthMax ? JSON.parse(json) : { truncated: json.slice(0, valueLengthMax) }
}
