// The queue of a server is in its process. A command that writes while a node is unreachable therefore sends its tasks to the server. A
// task can delete any object, so an admin key is not enough: the sender proves that it has the cluster secret. A replay is harmless,
// because each task names its version.
import type { Task } from '@backpack/cluster-model'
import { ClusterError, isSignatureOf, type Secret, signText } from '@backpack/protocol'

export interface SignedTasks {
  /** A JSON array. */
  readonly tasks: string
  readonly signature: string
}

/** No request to a store signs a text that begins like this. */
const purpose = 'queue tasks\n'

export function signTasks(tasks: readonly Task[], secret: Secret): SignedTasks {
  const text = JSON.stringify(tasks)
  return { tasks: text, signature: signText(secret, purpose + text) }
}

/** Throws ACCESS_DENIED. The queue validates the tasks themselves. */
export function verifyTasks({ tasks, signature }: SignedTasks, secret: Secret | undefined): Task[] {
  if (secret?.all.some((each) => isSignatureOf(each, purpose + tasks, signature)) !== true)
    throw new ClusterError('ACCESS_DENIED', 'The tasks are not signed with the cluster secret')
  return JSON.parse(tasks) as Task[]
}
