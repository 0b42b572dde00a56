// Separate daemons restrict ZooKeeper to their cluster secret. The stores must accept it first, so a wrong secret locks nobody out.
import type { Secret } from '@backpack/protocol'
import type { Jobs } from '@backpack/system'
import type { ServerNode } from './cluster-snapshot.js'
import type { Closer, OpenCluster } from './open-cluster.js'

const everyMs = 5_000

/** False while no store responds. Throws if one rejects the secret. */
type IsSecretAccepted = (stores: readonly ServerNode[], secret: Secret) => Promise<boolean>

/** Resolves after the first attempt. Once it has succeeded, the job acts only on an open root, such as that of a restored model. */
export async function keepRestricted(
  { tree, watch }: Pick<OpenCluster, 'tree' | 'watch'>,
  { jobs, isSecretAccepted }: { readonly jobs: Jobs; readonly isSecretAccepted: IsSecretAccepted },
  closers: Closer[],
): Promise<void> {
  const { access } = tree
  if (access === undefined || tree.machine !== undefined) return
  let isDone = false
  const job = jobs.start({
    name: 'zookeeper-access',
    failure: 'ZooKeeper cannot be restricted to the cluster secret of this process',
    everyMs,
    run: async () => {
      const { setup, servers } = watch.snapshot
      if (tree.state !== 'connected' || setup !== 'daemons') return 'skipped'
      if (isDone && !(await access.isOpen())) return 'idle'
      isDone = false
      if (!(await isSecretAccepted([...servers.values()], access.secret))) return 'skipped'
      await access.restrict()
      isDone = true
      return undefined
    },
  })
  closers.push(() => job.close())
  await job.runNow()
}
