// Each store, tree and queue runs flock(1) when it opens, and to fork a large worker costs more than the rest of opening them. The lock
// decides only on a full disk and between containers. So the worker behaves like a system without flock(1), on which the pid in the
// lock file decides, unless the file has the tag `flock`. The commands and daemons that tests start always use it.
import childProcess from 'node:child_process'
import { syncBuiltinESMExports } from 'node:module'

/** Returns a function that undoes it. */
export function hideFlock(): () => void {
  const { spawnSync } = childProcess
  const replace = (replacement: unknown) => {
    Object.assign(childProcess, { spawnSync: replacement })
    syncBuiltinESMExports()
  }
  replace((...args: Parameters<typeof spawnSync>) =>
    args[0] === 'flock' ? { status: null } : spawnSync(...args),
  )
  return () => replace(spawnSync)
}
