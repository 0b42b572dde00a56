// The queue of a server is in its process. A command that writes while a node is unreachable therefore sends its tasks to the server, and
// likewise its events. A task can delete any object, so an admin key is not enough: the sender proves that it has the cluster secret. A
// replay is harmless, because each task and event names its version.
import type { QueuedEvent, Task } from '@backpack/cluster-model'
import { ClusterError, isSignatureOf, type Secret, signText } from '@backpack/protocol'

export interface SignedTasks {
  /** A JSON array. */
  readonly tasks: string
  readonly signature: string
}

/** No request to a store signs a text that begins like this. */
const purpose = 'queue tasks\n'

export function signTasks(tasks: readonly Task[] | readonly QueuedEvent[], secret: Secret): SignedTasks {
  const text = JSON.stringify(tasks)
  return { tasks: text, signature: signText(secret, purpose + text) }
}

/** Throws ACCESS_DENIED. The queue validates the tasks themselves. */
export function verifyTasks(
  { tasks, signature }: SignedTasks,
  secret: Secret | undefined,
): { tasks: Task[]; events: QueuedEvent[] } {
  if (secret?.all.some((each) => isSignatureOf(each, purpose + tasks, signature)) !== true)
    throw new ClusterError('ACCESS_DENIED', 'The tasks are not signed with the cluster secret')
  const items = JSON.parse(tasks) as (Task | QueuedEvent)[]
  return {
    tasks: items.filter((item): item is Task => !('body' in item)),
    events: items.filter((item) => 'body' in item),
  }
}
