// The processes that write to a tree's file. Each open tree that writes has a file of the kind that guards stores and local queues:
// `<file>.writer-<pid>-<random>`. Its locks and ephemeral nodes count as long as the owner of that file is alive.
import { ClusterError } from '@backpack/protocol'
import { findLeftDrafts, findProcessFiles, isFlocked, livingOwnerOf, ProcessFile } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import { basename, dirname } from 'node:path'
import { identitiesIn, pidOf, removeFile } from './side-files.js'

/** Checking whether a process in another container is alive needs an external command. So a positive result is cached for this long. */
const recheckMs = 1_000
const cachedMax = 100

export class TreeProcesses {
  /** The tree's file. */
  readonly path: string
  readonly #onLost: (() => void) | undefined
  #own: ProcessFile | undefined
  /** When the files of live processes in other containers were checked, in ms of performance.now(). */
  readonly #heldAtMs = new Map<string, number>()

  /** `onLost` is called when another process has presumed this one dead, and has removed its ephemeral nodes. */
  constructor(path: string, onLost?: () => void) {
    this.path = path
    this.#onLost = onLost
  }

  /**
   * A new name for a lock or an owner of this process. Allows only one call at a time. Throws TREE_AWAY when nothing can be written beside
   * the tree's file.
   */
  async newIdentity(): Promise<string> {
    this.#own ??= await this.#makeOwn()
    const random = randomBytes(9).toString('hex')
    return [
      process.pid,
      random.slice(0, 2),
      random.slice(2, 14),
      random.slice(14) + this.#own.id.slice(-8),
    ].join('-')
  }

  isAlive(identity: string): boolean {
    return this.#isAlive(`${pidOf(identity)}-${identity.slice(-8)}`)
  }

  /** Removes all files of dead processes. Call this under the file's lock, with its `names`. */
  async sweep(names: readonly string[]): Promise<void> {
    for (const path of findLeftDrafts(this.#writers, names)) await removeFile(path)
    for (const { id, path } of findProcessFiles(this.#writers, names))
      if (!this.#isAlive(id)) await removeFile(path)
    // A file of format 1 or 2 had one beside it for each owner.
    for (const identity of identitiesIn(names, this.path, 'owner'))
      if (!this.isAlive(identity)) await removeFile(`${this.path}.owner-${identity}`)
  }

  /** Afterwards, the locks and ephemeral nodes of this process no longer count. */
  async close(): Promise<void> {
    const own = this.#own
    this.#own = undefined
    await own?.release()
  }

  get #writers() {
    return { directory: dirname(this.path), prefix: `${basename(this.path)}.writer` }
  }

  async #makeOwn(): Promise<ProcessFile> {
    try {
      const own = await ProcessFile.create(this.#writers)
      own.onLost(() => {
        void this.close()
        this.#onLost?.()
      })
      return own
    } catch (cause) {
      const message = `${this.path} cannot be written: ${(cause as Error).message}`
      throw new ClusterError('TREE_AWAY', message, { path: this.path, cause })
    }
  }

  #isAlive(id: string): boolean {
    if (id === this.#own?.id) return true
    return (
      livingOwnerOf({ id, path: `${this.path}.writer-${id}` }, (path) => this.#isHeld(path)) !== undefined
    )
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
