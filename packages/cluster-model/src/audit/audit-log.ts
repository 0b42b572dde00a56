// Writes and reads the audit log: see docs/design/formats/audit-log.md.
//
// An action is recorded before it begins, and its outcome afterwards. So a kill can leave a record without an outcome, but never a
// change without a record.
//
// A client cannot push its own records out of the log. Suppose that a leaked key makes a bucket public, and then changes a CORS rule a
// million times. Once the log is full of records from the last week, further changes by clients are refused. The owner can still
// revoke the key, because commands and revocations may use a reserve.
import { randomBytes } from 'node:crypto'
import { ClusterError, messageOf } from '@backpack/protocol'
import type { ClusterTree, LogSegments } from '../tree/cluster-tree.js'
import { segmentZnodes } from '../tree/log-segments.js'
import { treePaths } from '../znode-paths.js'
import type { Actor } from './actor.js'
import {
  type AuditEvent,
  decodeRecords,
  encodeEvent,
  encodeOutcome,
  lastTimeMsOf,
  type Outcome,
} from './audit-format.js'

export const auditLimits = { bytesMax: 32 * 1024 ** 2, reserveBytes: 16 * 1024 ** 2, keptDaysMin: 7 }

/** A segment can exceed its size by one append, and must still fit into a znode. */
const appendLengthMax = 32 * 1024
const revocations: ReadonlySet<string> = new Set(['key-removed', 'access-removed'])

export interface AuditedAction {
  readonly actor: Actor
  readonly events: readonly AuditEvent[]
  /** Receives a sentence without a full stop if the action goes ahead without a record. */
  readonly onWarning: (warning: string) => void
}

/**
 * Records the events durably, runs `work`, and records its outcome with what `resultOf` returns. Edits need no call: applyEdit()
 * makes it. If the events cannot be recorded, an action of a client throws EDIT_REFUSED or TREE_AWAY and does not begin, unless it only takes access
 * away. Any other action goes ahead with a warning, because it may be the remedy for a leaked key or a full disk.
 */
export async function withAudit<Result>(
  tree: ClusterTree,
  { actor, events, onWarning }: AuditedAction,
  work: () => Promise<Result>,
  resultOf?: (result: Result) => unknown,
): Promise<Result> {
  if (events.length === 0) return work()
  const segments = segmentsOf(tree)
  const head = { time: new Date().toISOString(), id: randomBytes(8).toString('hex') }
  const mayRefuse = 'key' in actor && !events.every(({ action }) => revocations.has(action))
  try {
    const hasRoom = await removeOldest(segments)
    if (!hasRoom && mayRefuse) throw logFull()
    const lines = events.map((event) => encodeEvent(head, actor, event))
    await append(segments, lines)
  } catch (error) {
    if (mayRefuse) throw error instanceof ClusterError ? error : unwritable(error)
    onWarning(`This change is missing from the audit log, which cannot be written: ${messageOf(error)}`)
    return work()
  }
  // Without this line, the outcome is shown as unknown. That is no reason to report a completed action as failed.
  const end = (outcome: Outcome, result?: unknown) => {
    const line = encodeOutcome({ ...head, time: new Date().toISOString() }, outcome, result)
    return append(segments, [line]).catch(() => undefined)
  }
  let result: Result
  try {
    result = await work()
  } catch (error) {
    await end('failed')
    throw error
  }
  await end('done', resultOf?.(result))
  return result
}

/** All records, the oldest first. Throws TREE_AWAY, TREE_CLOSED and the errors of the file system. */
export async function readAuditLog(tree: ClusterTree): Promise<ReturnType<typeof decodeRecords>> {
  const segments = segmentsOf(tree)
  const texts: string[] = []
  for (const number of await segments.list()) texts.push(await segments.read(number))
  return decodeRecords(texts)
}

/** Replaces the log of `target`, so that it can be repeated. */
export async function copyAuditLog(source: ClusterTree, target: ClusterTree): Promise<void> {
  const [from, to] = [segmentsOf(source), segmentsOf(target)]
  for (const number of await to.list()) await to.remove(number)
  for (const number of await from.list()) await append(to, (await from.read(number)).split(/(?<=\n)/))
}

function segmentsOf(tree: ClusterTree): LogSegments {
  return tree.auditSegments ?? segmentZnodes(tree, treePaths.auditLog)
}

/** Returns whether the log is within its size, without the reserve. */
async function removeOldest(segments: LogSegments): Promise<boolean> {
  const { bytesMax, reserveBytes, keptDaysMin } = auditLimits
  const numbers = await segments.list()
  for (const [at, number] of numbers.entries()) {
    const sizeBytes = (numbers.length - at) * segments.segmentBytes
    if (sizeBytes <= bytesMax) break
    if (sizeBytes <= bytesMax + reserveBytes) {
      const ageMs = Date.now() - lastTimeMsOf(await segments.read(number))
      if (ageMs < keptDaysMin * 86_400_000) return false
    }
    await segments.remove(number)
  }
  return true
}

async function append(segments: LogSegments, lines: readonly string[]): Promise<void> {
  let number = (await segments.list()).at(-1) ?? 1
  let text = ''
  for (const [at, line] of lines.entries()) {
    text += line
    if (text.length < appendLengthMax && at < lines.length - 1) continue
    while (!(await segments.append(number, Buffer.from(text)))) number++
    text = ''
  }
}

function logFull(): ClusterError {
  return new ClusterError(
    'EDIT_REFUSED',
    `The audit log is full of changes from the last ${auditLimits.keptDaysMin} days, so only commands can make more. Its owner can see who made them with the command "audit"`,
  )
}

/** The client does not learn the paths of the server. */
function unwritable(cause: unknown): ClusterError {
  const code = (cause as NodeJS.ErrnoException).code ?? 'unknown error'
  return new ClusterError('TREE_AWAY', `The audit log cannot be written (${code})`, { cause })
}
