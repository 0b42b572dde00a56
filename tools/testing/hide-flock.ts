// Each store, tree and queue runs flock(1) when it opens, and to fork a large worker costs more than the rest of opening them. The lock
// decides only on a full disk, after a power cut and between containers. So the worker behaves like a system without flock(1), on
// which the pid in the lock file decides, unless the file has the tag `flock`. The commands and daemons that tests start always use it.
import childProcess from 'node:child_process'
import { syncBuiltinESMExports } from 'node:module'

/** The state is kept in a global, because vitest loads the setup again for each file. */
const state = globalThis as { backpackHidesFlock?: boolean }

export function setFlockHidden(isHidden: boolean): void {
  const isInstalled = state.backpackHidesFlock !== undefined
  state.backpackHidesFlock = isHidden
  if (isInstalled) return
  const { spawnSync } = childProcess
  const spawnOthers = (...args: Parameters<typeof spawnSync>) =>
    args[0] === 'flock' && state.backpackHidesFlock === true ? { status: null } : spawnSync(...args)
  Object.assign(childProcess, { spawnSync: spawnOthers })
  syncBuiltinESMExports()
}
