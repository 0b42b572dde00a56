// The locks and intents of conditional writes change four times for each write, and only concern processes that are running. So they are
// not in the tree's file: each is a file beside it, and is never synced. See docs/design/formats/buckets.md#on-one-server.
import fs from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { ClusterError, isClusterError, messageOf } from '@backpack/protocol'
import { type Ballast, HangGuard, ifMissing, privateFileMode } from '@backpack/system'
import { treePaths } from '../../znode-paths.js'
import type { TreeNode } from '../cluster-tree.js'
import { treeErrors } from '../tree-rules.js'
import { createEmpty, removeFile } from './side-files.js'
import { copyAccess } from './tree-file.js'
import type { TreeProcesses } from './tree-processes.js'

const locks = `${treePaths.nameLocks}/`
const intents = `${treePaths.writeIntents}/`
const isLockPath = new RegExp(`^${locks}\\w+$`)
const isIntentPath = new RegExp(`^${intents}\\w/[\\w.-]+$`)
const isFolderPath = new RegExp(`^(${treePaths.nameLocks}|${intents}\\w)$`)
/** The end of the name of an intent with the version 1, which is the only change that an intent gets. */
const confirmed = '+'

interface WriteFilesContext {
  readonly processes: TreeProcesses
  readonly ballast: Ballast | undefined
  /** The identity that owns the ephemeral nodes of the tree. */
  readonly owner: () => Promise<string>
}

interface OwnLock {
  readonly data: Buffer
  /** Undefined until it is decided whether the lock is taken. */
  file?: string | undefined
  /** A call that hangs can outlast its caller. */
  creating?: Promise<void>
}

/** The methods are those of ClusterTree, for the paths that covers() accepts. */
export class WriteFiles {
  readonly #context: WriteFilesContext
  /** By path. */
  readonly #own = new Map<string, OwnLock>()
  readonly #changes = new HangGuard({
    callsMax: 4,
    hangError: () => new ClusterError('TREE_AWAY', `${this.#path} cannot be written: its disk hangs`),
  })

  /** Shared by the calls of one iteration of the event loop. */
  #listing: Promise<string[]> | undefined
  #turn: { readonly changes: Promise<unknown>[]; readonly ended: Promise<unknown> } | undefined

  constructor(context: WriteFilesContext) {
    this.#context = context
  }

  static covers(path: string): boolean {
    return isLockPath.test(path) || isIntentPath.test(path)
  }

  /** The lock of another process has no data. */
  async get(path: string): Promise<TreeNode | undefined> {
    const file = this.#fileOf(path)
    if (path.startsWith(locks)) {
      const own = this.#own.get(path)
      if (own?.file !== undefined && this.#isHeld(own.file))
        return { data: own.data, version: 0, ephemeral: 'own' }
      if (own?.file !== undefined) this.#own.delete(path)
      const isTaken = this.#own.has(path) || (await this.#holdersOf(file)).length > 0
      return isTaken ? { data: Buffer.alloc(0), version: 0, ephemeral: 'foreign' } : undefined
    }
    for (const [version, name] of [file, file + confirmed].entries()) {
      const data = await fs.promises
        .readFile(name)
        .catch(ifMissing)
        .catch((cause: unknown) => this.#fail(cause))
      if (data !== undefined) return { data, version }
    }
    return undefined
  }

  create(path: string, data: Buffer): Promise<void> {
    if (path.startsWith(locks)) return this.#lock(path, data)
    return this.#change(async () => {
      await using file = await fs.promises.open(this.#fileOf(path), 'wx', privateFileMode)
      if (process.getuid?.() === 0) await copyAccess(file, fs.statSync(this.#path))
      // Without its data, an intent is only removed later.
      await file.write(data).catch(() => undefined)
    })
  }

  /** Keeps the data. */
  async set(path: string): Promise<number> {
    const file = this.#fileOf(path)
    await this.#change(() => fs.promises.rename(file, file + confirmed), path)
    return 1
  }

  async remove(path: string, version?: number): Promise<void> {
    const own = this.#own.get(path)
    if (own?.file !== undefined) return this.#unlock(path, own, own.file)
    const file = this.#fileOf(path)
    const removeConfirmed = () => fs.promises.unlink(file + confirmed)
    await this.#change(
      () => (version === 1 ? removeConfirmed() : fs.promises.unlink(file).catch(removeConfirmed)),
      path,
    )
  }

  /** Undefined unless `path` is a folder of locks or of intents. */
  async children(path: string): Promise<string[] | undefined> {
    if (!isFolderPath.test(path)) return undefined
    const folder = this.#fileOf(path)
    const files = await (path === treePaths.nameLocks
      ? this.#holdersOf(folder)
      : this.#filesWith(`${folder}~`))
    return files.map((file) => file.slice(folder.length + 1).split(/[~+]/)[0] as string)
  }

  /** Removes the locks of dead processes. `names` are those of the directory. */
  async sweep(names: readonly string[]): Promise<void> {
    const start = `${basename(this.#fileOf(treePaths.nameLocks))}~`
    for (const name of names)
      if (name.startsWith(start) && !this.#context.processes.isAlive(ownerOf(name)))
        await removeFile(join(dirname(this.#path), name))
  }

  /** Each process makes its own file, and has the lock if it then sees no other. Two that see each other both give way. */
  async #lock(path: string, data: Buffer): Promise<void> {
    const file = `${this.#fileOf(path)}~${await this.#context.owner()}`
    if (this.#own.has(path)) throw treeErrors.exists(path)
    const own: OwnLock = { data }
    this.#own.set(path, own)
    try {
      await this.#change(() => (own.creating = createEmpty(file)))
      if ((await this.#holdersOf(this.#fileOf(path))).some((each) => each !== file))
        throw treeErrors.exists(path)
    } catch (error) {
      await this.#unlock(path, own, file)
      throw error
    } finally {
      own.file = file
    }
  }

  async #unlock(path: string, own: OwnLock, file: string): Promise<void> {
    const unlock = async () => {
      await own.creating?.catch(() => undefined)
      await removeFile(file)
      if (this.#own.get(path) === own) this.#own.delete(path)
    }
    await this.#together(this.#changes.runEvenIfLate(unlock)).catch((cause: unknown) => this.#fail(cause))
  }

  /** The files below `file` of processes that are alive. */
  async #holdersOf(file: string): Promise<string[]> {
    return (await this.#filesWith(`${file}~`)).filter((each) =>
      this.#context.processes.isAlive(ownerOf(each)),
    )
  }

  /** False if another process has presumed this one dead. */
  #isHeld(file: string): boolean {
    return this.#context.processes.isAlive(ownerOf(file)) && fs.existsSync(file)
  }

  async #filesWith(prefix: string): Promise<string[]> {
    const start = basename(prefix)
    this.#listing ??= setImmediate().then(() => {
      this.#listing = undefined
      return fs.readdirSync(dirname(prefix))
    })
    try {
      const names = (await this.#listing).filter((name) => name.startsWith(start))
      return names.map((name) => prefix + name.slice(start.length))
    } catch (cause) {
      throw new ClusterError('TREE_AWAY', `${this.#path} cannot be read: ${messageOf(cause)}`, { cause })
    }
  }

  /** `/write-intents/a/NAME` is `cluster.json.write-intents~a~NAME`. */
  #fileOf(path: string): string {
    return `${this.#path}.${path.slice(1).replaceAll('/', '~')}`
  }

  /** With `path`, a missing file is NODE_MISSING. */
  async #change(work: () => Promise<void>, path?: string): Promise<void> {
    try {
      await this.#together(this.#changes.run(() => this.#context.ballast?.retry(work) ?? work()))
    } catch (cause) {
      if (path !== undefined && (cause as NodeJS.ErrnoException).code === 'ENOENT')
        throw treeErrors.missing(path)
      this.#fail(cause)
    }
  }

  /** Changes that begin together also end together, so that their writes go on sharing requests to the stores, and syncs. */
  async #together(change: Promise<void>): Promise<void> {
    const changes = this.#turn?.changes ?? []
    changes.push(change.catch(() => undefined))
    this.#turn ??= {
      changes,
      ended: setImmediate().then(() => {
        this.#turn = undefined
        return Promise.all(changes)
      }),
    }
    await this.#turn.ended
    return change
  }

  #fail(cause: unknown): never {
    if (isClusterError(cause)) throw cause
    throw new ClusterError('TREE_AWAY', `${this.#path} cannot be written: ${messageOf(cause)}`, { cause })
  }

  get #path(): string {
    return this.#context.processes.path
  }
}

function ownerOf(file: string): string {
  return file.slice(file.lastIndexOf('~') + 1)
}
