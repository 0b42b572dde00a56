import { type Actor, type AuditRecord, readAuditLog } from '@backpack/cluster-model'
import {
  formatTable,
  parseArguments,
  pastTimeArgument,
  printLines,
  printNote,
  showName,
} from '@backpack/command-line'
import { describeRetention, type RetentionPeriods } from '@backpack/protocol'
import { countOf, formatLocalTime } from '@backpack/system'
import * as z from 'zod'
import { clusterShape } from '../cluster-options.js'
import { withServer } from '../with-server.js'

/** --json has the complete values. */
const valueLengthMax = 160

const filter = z.string().min(1, 'needs a value').optional()
const schema = z.object({
  since: pastTimeArgument.optional(),
  key: filter,
  bucket: filter,
  json: z.boolean(),
  ...clusterShape,
})

export async function runAudit(given: unknown, signal: AbortSignal): Promise<void> {
  const { since, key, bucket, json, ...args } = parseArguments(schema, given)
  const { records: all, unreadableLines } = await withServer(args, ({ tree }) => readAuditLog(tree))
  const records = all.filter(
    (record) =>
      Date.parse(record.time) >= (since ?? 0) &&
      (bucket === undefined || record.bucket === bucket) &&
      (key === undefined || keysIn(record).includes(key)),
  )
  const lines = json
    ? records.map((record) => showName(JSON.stringify(record)))
    : formatTable(['time', 'who', 'from', 'change'], records.map(rowOf))
  if (records.length > 0) await printLines(lines, signal)
  if (unreadableLines > 0)
    printNote(`Warning: ${countOf(unreadableLines, 'line')} of the audit log cannot be read.`)
  if (json) return
  const begin = all[0] === undefined ? '' : ` The log begins at ${timeOf(all[0])}.`
  printNote(`${countOf(records.length, 'record')}.${begin}`)
}

function keysIn({ key, actor }: AuditRecord): unknown[] {
  return 'key' in actor ? [key, actor.key, actor.claimedKey] : [key]
}

function rowOf(record: AuditRecord): string[] {
  const outcome = { done: '', failed: ' (failed)', unknown: ' (outcome unknown)' }[record.outcome]
  return [timeOf(record), ...describeActor(record.actor), describeChange(record) + outcome].map(showName)
}

function timeOf({ time }: AuditRecord): string {
  return formatLocalTime(Math.floor(Date.parse(time) / 1000) * 1000)
}

function describeActor(actor: Actor): [who: string, from: string] {
  if ('key' in actor) {
    const anonymous = actor.claimedKey === undefined ? 'anonymous' : `unverified, as key ${actor.claimedKey}`
    return [actor.key === null ? anonymous : `key ${actor.key}`, `${actor.via}, ${actor.address}`]
  }
  const { user, sudoUser, via, host, address } = actor
  return [
    sudoUser === undefined ? `user ${user}` : `user ${sudoUser} as ${user}`,
    `${via}, ${host}${address === undefined ? '' : `, SSH from ${address}`}`,
  ]
}

function describeChange(record: AuditRecord): string {
  const { action, key, bucket, shard, setting, before, after, details, result } = record
  const admins = /^(?:access|secret|setting)-/.test(action) && 'admins'
  const place = (bucket && `bucket ${bucket}`) ?? (shard && `shard ${shard}`) ?? admins
  const subjects = [key && `key ${key}`, place, setting]
  const subject = [action, subjects.filter(Boolean).join(', ')].join(' ').trimEnd()
  if (action === 'retention-changed') return `${subject}: ${describeRetention(after as RetentionPeriods)}`
  const isChange = action.endsWith('-changed') && (before ?? after) !== undefined
  const values = isChange
    ? `${showValue(before)} -> ${showValue(after)}`
    : [before, after, details, result]
        .flatMap((each) => (each === undefined ? [] : showValue(each)))
        .join(' ')
  return values === '' ? subject : `${subject}: ${values}`
}

function showValue(value: unknown = 'none'): string {
  const text = typeof value === 'string' ? value : JSON.stringify(value)
  return text.length > valueLengthMax ? `${text.slice(0, valueLengthMax)}…` : text
}
