// The members of the queue of events: `<target> <model version> <body>`. See docs/design/formats/events.md.
import { ClusterError } from '@backpack/protocol'
import type { QueuedEvent } from './replication-queue.js'
import type { TaskCodec } from './task-codec.js'

/** The limits of names and metadata keep a body well below this. */
const bodyCharactersMax = 128 * 1024
const headPattern = /^([0-9a-f]{16}) (\d{1,15}) (?=\{)/

/** Repair marks that belong to no target. */
export const queueMarks = {
  /** The log of events was found damaged. */
  damaged: 'damaged',
  /** Always present, unless the data was lost. */
  used: 'used',
  /** The mark `used` was found missing. */
  new: 'new',
} as const

export const eventCodec: TaskCodec<QueuedEvent> = {
  encode({ to, modelVersion, body }) {
    const member = `${to} ${modelVersion} ${body}`
    if (headPattern.test(member) && body.length <= bodyCharactersMax) return member
    throw new ClusterError('TASK_INVALID', 'The event is malformed or too large')
  },
  decode(member) {
    const [head, to, modelVersion] = headPattern.exec(member) ?? []
    if (head === undefined || to === undefined) return { reason: 'Not readable as an event' }
    return { to, modelVersion: Number(modelVersion), body: member.slice(head.length) }
  },
  unreadable: (member) => ({ to: '?', modelVersion: 0, body: member }),
}

/** The key of the events in Redis, for a queue with this key. */
export function eventsKeyOf(key: string): string {
  return `${key}:events`
}
