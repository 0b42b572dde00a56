// The result of a task. The work loop reports it to the queue (work/settle-task.ts). A repair counts it.

export type TaskResult =
  /** Nothing is left to do: the task may be closed. */
  | {
      readonly outcome: 'done'
      /** 'copied' and 'deleted' changed the target. 'present': nothing had to change. 'gone': the task is obsolete. */
      readonly how: 'copied' | 'deleted' | 'present' | 'gone'
      readonly bytes: number
      /** The version that the target has now, if it is known. */
      readonly version: string | undefined
    }
  /** To be tried again. After `attemptsMax` failures the task is parked. */
  | { readonly outcome: 'failed'; readonly reason: string; readonly attemptsMax: number }
  /** The target is unreachable or full, so no task for it can proceed. */
  | { readonly outcome: 'target-away'; readonly reason: string }
  /** Another attempt would not help. */
  | { readonly outcome: 'refused'; readonly reason: string }

export function done(
  how: 'copied' | 'deleted' | 'present' | 'gone',
  { bytes = 0, version }: { bytes?: number; version?: string | undefined } = {},
): TaskResult {
  return { outcome: 'done', how, bytes, version }
}

/** Whether the task is not tried again after this result. `attempts` counts its earlier failures. */
export function isParked(result: TaskResult, attempts: number): boolean {
  return result.outcome === 'refused' || (result.outcome === 'failed' && attempts + 1 >= result.attemptsMax)
}

export function failed(reason: string, attemptsMax: number): TaskResult {
  return { outcome: 'failed', reason, attemptsMax }
}
