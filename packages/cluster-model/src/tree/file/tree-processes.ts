// The processes that write to a tree's file. Each open tree that writes has a file of the kind that guards stores and local queues:
// `<file>.writer-<pid>-<random>`. Version 1.0.0 looks only at the names of locks and owners. So these names end with the same
// random part, from which this release identifies their process.
import { ClusterError } from '@backpack/protocol'
import { findLeftDrafts, findProcessFiles, isFlocked, livingOwnerOf, ProcessFile } from '@backpack/system'
import { basename, dirname } from 'node:path'
import { createEmpty, identitiesIn, namesBeside, removeFile } from './side-files.js'
import { livenessOf, newIdentity, pidOf } from './process-identity.js'
import fs from 'node:fs'

/**
 * Checking whether a process in another container is alive needs an external command. So a positive result is cached for this long.
 */
const recheckMs = 1_000
const cachedMax = 100

const heartbeatMs = 5_000
/**
 * A 1.0.0 owner on another host or in another container is presumed dead when its file was not touched for this
 * long.
 */
const foreignStaleMs = 30_000

export class TreeProcesses {
  /** The tree's file. */
  readonly path: string
  #own: ProcessFile | undefined
  /** When the files of live processes in other containers were checked, in ms of performance.now(). */
  readonly #heldAtMs = new Map<string, number>()

  constructor(path: string) {
    this.path = path
  }

  /**
   * A new name for a lock or an owner of this process. Allows only one call at a time. Throws TREE_AWAY when nothing can be written beside
   * the tree's file.
   */
  async newIdentity(): Promise<string> {
    this.#own ??= await this.#makeOwn()
    return newIdentity(this.#own.id.slice(this.#own.id.indexOf('-') + 1))
  }

  /** 'foreign': a 1.0.0 process on another host or in another container. Nothing is known about it. */
  livenessOf(identity: string): 'alive' | 'dead' | 'foreign' {
    const liveness = livenessOf(identity)
    const id = writerOf(identity)
    if (liveness === 'dead' || !fs.existsSync(this.#writerPath(id))) return liveness
    return this.#isAlive(id) ? 'alive' : 'dead'
  }

  /** Removes all files of dead processes. Call this under the file's lock, with its `names`. */
  async sweep(names: readonly string[]): Promise<void> {
    for (const path of findLeftDrafts(this.#writers, names)) await removeFile(path)
    for (const { id, path } of findProcessFiles(this.#writers, names)) {
      if (this.#isAlive(id)) continue
      const present = await namesBeside(this.path)
      for (const kind of ['lock', 'owner'] as const) {
        const left = identitiesIn(present, this.path, kind).filter((identity) => writerOf(identity) === id)
        for (const identity of left) await removeFile(`${this.path}.${kind}-${identity}`)
      }
      // Last, because it shows that the others are from a dead process.
      await removeFile(path)
    }
  }

  /** Call this when no lock and no owner of this process is left. */
  async close(): Promise<void> {
    const own = this.#own
    this.#own = undefined
    await own?.release()
  }

  get #writers() {
    return { directory: dirname(this.path), prefix: `${basename(this.path)}.writer` }
  }

  #writerPath(id: string): string {
    return `${this.path}.writer-${id}`
  }

  async #makeOwn(): Promise<ProcessFile> {
    try {
      const own = await ProcessFile.create(this.#writers)
      // Whoever removed it has removed the locks and owners as well.
      own.onLost(() => void this.close())
      return own
    } catch (cause) {
      const message = `${this.path} cannot be written: ${(cause as Error).message}`
      throw new ClusterError('TREE_AWAY', message, { path: this.path, cause })
    }
  }

  #isAlive(id: string): boolean {
    if (id === this.#own?.id) return true
    return livingOwnerOf({ id, path: this.#writerPath(id) }, (path) => this.#isHeld(path)) !== undefined
  }

  #isHeld(path: string): boolean | undefined {
    const nowMs = performance.now()
    if (nowMs - (this.#heldAtMs.get(path) ?? -recheckMs) < recheckMs) return true
    this.#heldAtMs.delete(path)
    const held = isFlocked(path)
    if (this.#heldAtMs.size >= cachedMax) this.#heldAtMs.clear()
    if (held === true) this.#heldAtMs.set(path, nowMs)
    return held
  }
}

function writerOf(identity: string): string {
  return `${pidOf(identity)}-${identity.slice(-8)}`
}

/**
 * The owners of the ephemeral nodes in a tree's file. Each tree that has such nodes makes a file beside it. That file is touched
 * while the process lives, and close() removes it. When it is missing or its process is dead, the nodes are gone.
 */
export class TreeOwner {
  readonly identity: string
  readonly #path: string
  readonly #heartbeat: NodeJS.Timeout
  #released = false
  #isTouching = false

  private constructor(identity: string, path: string, lost: () => void) {
    this.identity = identity
    this.#path = path
    this.#heartbeat = setInterval(() => this.#touch(lost), heartbeatMs).unref()
  }

  /** `lost` is called when another process presumed this one dead and removed its nodes. */
  static async create(processes: TreeProcesses, lost: () => void): Promise<TreeOwner> {
    const identity = await processes.newIdentity()
    const path = ownerPath(processes.path, identity)
    await createEmpty(path)
    return new TreeOwner(identity, path, lost)
  }

  release(): Promise<void> {
    this.#released = true
    clearInterval(this.#heartbeat)
    return removeFile(this.#path)
  }

  #touch(lost: () => void): void {
    // On a disk that hangs, each heartbeat would take another thread of the pool.
    if (this.#isTouching) return
    this.#isTouching = true
    const now = new Date()
    fs.utimes(this.#path, now, now, (error) => {
      this.#isTouching = false
      if (error?.code !== 'ENOENT' || this.#released) return
      clearInterval(this.#heartbeat)
      lost()
    })
  }
}

export function isOwnerGone(processes: TreeProcesses, identity: string): boolean {
  const stat = fs.statSync(ownerPath(processes.path, identity), { throwIfNoEntry: false })
  if (stat === undefined) return true
  const liveness = processes.livenessOf(identity)
  if (liveness === 'foreign') return Date.now() - stat.mtimeMs > foreignStaleMs
  return liveness === 'dead'
}

/** Call this under the file's lock, after the nodes of these owners were removed. */
export async function removeGoneOwners(processes: TreeProcesses, names: readonly string[]): Promise<void> {
  for (const identity of identitiesIn(names, processes.path, 'owner')) {
    if (isOwnerGone(processes, identity)) await removeFile(ownerPath(processes.path, identity))
  }
}

function ownerPath(path: string, identity: string): string {
  return `${path}.owner-${identity}`
}
