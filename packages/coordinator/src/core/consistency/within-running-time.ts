import { ProgressDeadline } from '@backpack/system'

/**
 * Like within(), but a pause of this process does not use up the time. It is for a request to a node that is recorded as outdated if it
 * does not respond. See docs/design/protocol.md#pauses-of-a-coordinator.
 */
export function withinRunningTime<Result>(
  waitMs: number,
  response: Promise<Result>,
): Promise<Result | undefined> {
  let deadline: ProgressDeadline
  return new Promise<Result | undefined>((resolve, reject) => {
    deadline = new ProgressDeadline(waitMs, () => resolve(undefined))
    response.then(resolve, reject)
  }).finally(() => deadline.stop())
}
