// The owners of the ephemeral nodes in a tree's file. Each tree that has such nodes makes a file beside it. That file is touched
// while the process lives, and close() removes it. When it is missing or its process is dead, the nodes are gone.
import { privateFileMode } from '@backpack/system'
import fs from 'node:fs'
import { identitiesBeside } from './process-identity.js'
import type { TreeProcesses } from './tree-processes.js'

const heartbeatMs = 5_000
/**
 * An owner of an earlier release on another host or in another container is presumed dead when its file was not touched for this
 * long.
 */
const foreignStaleMs = 30_000

export class TreeOwner {
  readonly identity: string
  readonly #path: string
  readonly #heartbeat: NodeJS.Timeout
  #released = false

  /** `lost` is called when another process presumed this one dead and removed its nodes. */
  constructor(processes: TreeProcesses, lost: () => void) {
    this.identity = processes.newIdentity()
    this.#path = ownerPath(processes.path, this.identity)
    fs.writeFileSync(this.#path, '', { flag: 'wx', mode: privateFileMode })
    this.#heartbeat = setInterval(() => {
      const now = new Date()
      fs.utimes(this.#path, now, now, (error) => {
        if (error?.code !== 'ENOENT' || this.#released) return
        this.release()
        lost()
      })
    }, heartbeatMs).unref()
  }

  release(): void {
    this.#released = true
    clearInterval(this.#heartbeat)
    fs.rmSync(this.#path, { force: true })
  }
}

export function isOwnerGone(processes: TreeProcesses, identity: string): boolean {
  const stat = fs.statSync(ownerPath(processes.path, identity), { throwIfNoEntry: false })
  if (stat === undefined) return true
  const liveness = processes.lifeOf(identity)
  if (liveness === 'foreign') return Date.now() - stat.mtimeMs > foreignStaleMs
  return liveness === 'dead'
}

/** Call this under the file's lock, after the nodes of these owners were removed. */
export function removeGoneOwners(processes: TreeProcesses): void {
  for (const identity of identitiesBeside(processes.path, 'owner')) {
    if (isOwnerGone(processes, identity)) fs.rmSync(ownerPath(processes.path, identity), { force: true })
  }
}

function ownerPath(path: string, identity: string): string {
  return `${path}.owner-${identity}`
}
