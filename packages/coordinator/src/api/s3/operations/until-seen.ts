// An edit reaches the local snapshot through the tree, a moment after it was made. The next request of the client must see it.
import type { NamedBucket } from '@backpack/cluster-model'
import type { Call } from './call.js'

const waitMsMax = 5_000

/** Also resolves on timeout: somebody else may have changed the bucket again. */
export async function untilSeen(
  { context: { watch }, target }: Call,
  isEdited: (bucket: NamedBucket | undefined) => boolean,
): Promise<void> {
  const isSeen = () => isEdited(watch.snapshot.buckets.get(target.bucket))
  if (isSeen()) return
  await new Promise<void>((resolve) => {
    const finish = () => {
      clearTimeout(timer)
      stop()
      resolve()
    }
    const timer = setTimeout(finish, waitMsMax)
    const stop = watch.onChange(() => {
      if (isSeen()) finish()
    })
  })
}
