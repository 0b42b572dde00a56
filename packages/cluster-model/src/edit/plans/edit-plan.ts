// What an edit would do. A pure function makes the plan from the model, or refuses the edit.
import { ClusterError } from '@backpack/protocol'
import { idSchema } from '../../schema/znode-schemas.js'

export interface EditPlan {
  /**
   * The order matters: after a kill between two writes the model is still valid. The last write makes the edit effective. So a
   * new plan, made after some of the writes, contains the rest. Empty: nothing to change.
   */
  readonly writes: readonly PlannedWrite[]
  /** What is true after the edit, in sentences. */
  readonly done: readonly string[]
  /** What the admin should know, although the edit is allowed. */
  readonly warnings: readonly string[]
  /** What the admin must accept first: see `accepted` in EditOptions. */
  readonly questions?: readonly string[]
}

export interface PlannedWrite {
  readonly path: string
  readonly data: Buffer
}

/** Throws EDIT_REFUSED with all reasons at once. A reason is a sentence without a full stop. */
export function refuse(...reasons: readonly string[]): never {
  throw new ClusterError('EDIT_REFUSED', reasons.join('\n'), { reasons })
}

export function requireId(noun: 'store' | 'shard', id: string): void {
  if (idSchema.safeParse(id).success) return
  refuse(`${JSON.stringify(id)} is no id of a ${noun}: 1 to 32 letters, digits, - or _`)
}

/** `1,2,3`, or `(none)`. */
export function listIds(ids: Iterable<string>): string {
  const text = [...ids].join(',')
  return text === '' ? '(none)' : text
}
