// Converts a task to its member and back. The member is the text that stands for the task on every server of the queue. Equal
// tasks have equal members.
import { ClusterError, versionPattern } from '@backpack/protocol'
import { parseJson, problemsOf } from '@backpack/system'
import * as z from 'zod'
import { idSchema } from '../schema/znode-schemas.js'
import type { Addressed, Task } from './replication-queue.js'

/** A name of 1,024 bytes is shorter, even with every byte escaped. */
const pathCharactersMax = 4_096
const sourcesMax = 64
const reasonCharactersMax = 500
/** How much is shown of a member that cannot be read. */
const shownCharactersMax = 200

const pathSchema = z
  .string()
  .max(pathCharactersMax, `must have at most ${pathCharactersMax} characters`)
  .regex(/^\/[^\p{Cc}]+$/u, 'must be / and a name without control characters')

const taskSchema = z.object({
  // Tasks in the 2013 format are copies. They have no `op`, no shard and no version.
  op: z.enum(['copy', 'delete']).default('copy'),
  shard: idSchema.optional(),
  path: pathSchema,
  version: z.string().regex(versionPattern, 'must be sixteen hex digits').optional(),
  from: z.array(idSchema).max(sourcesMax),
  to: idSchema,
})

/** Almost all members look like this, and are valid then. The schema needs several times as long to find that out. */
const usualMember =
  /^\{"op":"(?:copy|delete)","shard":"[A-Za-z0-9-]{1,32}","path":"\/[!#-[\]-~]{1,3000}","version":"[0-9a-f]{16}","from":\[(?:"[A-Za-z0-9-]{1,32}",?){1,64}\],"to":"[A-Za-z0-9-]{1,32}"\}$/

export interface TaskCodec<Item> {
  /** Equal items have equal members. Throws TASK_INVALID. */
  readonly encode: (item: Item) => string
  readonly decode: (member: string) => Item | { readonly reason: string }
  /** Stands for a member that cannot be read. */
  readonly unreadable: (member: string) => Item
}

export const taskCodec: TaskCodec<Task> = {
  encode: encodeTask,
  decode: decodeTask,
  unreadable: unreadableTask,
}

/** The member of a task: JSON with its fields in a fixed order. Throws TASK_INVALID with the problems. */
export function encodeTask(task: Task): string {
  const member = memberOf(task)
  if (usualMember.test(member)) return member
  const parsed = taskSchema.safeParse(task)
  if (!parsed.success) throw new ClusterError('TASK_INVALID', `No task: ${describe(parsed.error)}`, { task })
  return memberOf(parsed.data)
}

function memberOf({ op, shard, path, version, from, to }: z.input<typeof taskSchema> | Task): string {
  return JSON.stringify({ op, shard, path, version, from, to })
}

/** The task of a member, also of one from 2013. Returns the reason when it cannot be read. */
export function decodeTask(member: string): Task | { readonly reason: string } {
  const json = parseJson(member)
  if (json === undefined) return { reason: 'Not readable as a task: no JSON' }
  const parsed = taskSchema.safeParse(json)
  if (!parsed.success) return { reason: `Not readable as a task: ${describe(parsed.error)}` }
  const { op, shard, path, version, from, to } = parsed.data
  return Object.freeze({ op, shard, path, version, from: Object.freeze(from), to })
}

export function isTask<Item extends Addressed>(decoded: Item | { readonly reason: string }): decoded is Item {
  return 'to' in decoded
}

/** The placeholder in the list of parked tasks for a member that cannot be read. Its path is the beginning of the member's text. */
function unreadableTask(member: string): Task {
  const path = member.slice(0, shownCharactersMax)
  return Object.freeze({ op: 'copy', shard: undefined, path, version: undefined, from: [], to: '?' })
}

/** Truncates the reason to the length that a queue stores. */
export function cutReason(reason: string): string {
  return reason.slice(0, reasonCharactersMax)
}

function describe(error: z.ZodError): string {
  return problemsOf(error, 'task').join('; ')
}
