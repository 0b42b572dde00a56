// The model of a cluster on one machine: one JSON file, replaced as a whole at each change. Several processes may have it open,
// such as an admin command beside the server. They see each other's changes when they read, and they poll for changes.
// While the disk hangs, changes fail, but the tree stays connected, because it can still be read.
import { mkdir } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { ClusterError, codeOf, isClusterError } from '@backpack/protocol'
import {
  type Ballast,
  closeToOthers,
  exists,
  HangGuard,
  isDiskFull,
  privateDirectoryMode,
} from '@backpack/system'
import type { ClusterTree, LogSegments, TreeNode, TreeState } from '../cluster-tree.js'
import { type FileLock, takeFileLock } from './file-lock.js'
import {
  childrenOf,
  differences,
  emptyContent,
  type TreeContent,
  TreeDraft,
  withoutOwners,
} from './content.js'
import { closeSegmentsToOthers, segmentFiles } from './segment-files.js'
import { TreeFile } from './tree-file.js'
import { TreeListeners } from '../tree-listeners.js'
import { formatVersion } from './format.js'
import { inFormerFormat } from './former-format.js'
import { TreeProcesses } from './tree-processes.js'
import { checkData, checkPath, operationMs, treeErrors } from '../tree-rules.js'
import { removeOwn } from '../write-node.js'
import { WriteFiles } from './write-files.js'

/** How soon changes by other processes are noticed. */
const pollMs = 200
/** How many changes of this tree may wait. */
const changesMax = 1_000
/** How soon a waiting write notices that another process has released its lock. */
const lockPollMs = 10

type ChangeOutcome = { readonly result: unknown } | { readonly error: unknown }

interface WaitingChange {
  readonly plan: (draft: TreeDraft) => unknown
  /** Only for the creation of an ephemeral node, which must not stay if its caller has given up. */
  readonly undo: (() => Promise<void>) | undefined
  outcome?: ChangeOutcome
}

export class FileTree implements ClusterTree {
  readonly auditSegments?: LogSegments | undefined
  readonly #file: TreeFile
  readonly #processes: TreeProcesses
  readonly #writes: WriteFiles
  readonly #ballast: Ballast | undefined
  readonly #listeners = new TreeListeners()
  readonly #refreshes = new SerialReads(() => this.#refresh())
  #view: TreeContent = emptyContent
  /** The file's content at the last refresh. */
  #refreshed: TreeContent | undefined
  #pollsSinceRefresh = 0
  #state: TreeState = 'connected'
  /** The identity that owns this tree's ephemeral nodes. */
  #owner: string | undefined
  /** How many other processes had ephemeral nodes at the last read. */
  #otherCount = 0
  #timer: NodeJS.Timeout | undefined
  readonly #changes = new HangGuard({
    callsMax: 1,
    hangError: () => new ClusterError('TREE_AWAY', `${this.path} cannot be written: its disk hangs`),
  })
  /** The changes that have no outcome yet, oldest first. */
  readonly #waiting = new Set<WaitingChange>()
  #closing: Promise<void> | undefined

  private constructor(path: string, ballast: Ballast | undefined) {
    this.auditSegments = segmentFiles(path, ballast)
    this.#ballast = ballast
    this.#file = new TreeFile(path)
    this.#processes = new TreeProcesses(path, () => this.#loseOwner())
    this.#writes = new WriteFiles({ processes: this.#processes, ballast, owner: () => this.#ownIdentity() })
  }

  /** The JSON file. */
  get path(): string {
    return this.#file.path
  }

  /** @internal */
  get file(): ClusterTree['file'] {
    return this.#file
  }

  get directory(): string {
    return dirname(this.path)
  }

  /**
   * `path` is the JSON file. It and its directory are created when missing. Throws TREE_DAMAGED when the file is not a tree,
   * TREE_AWAY when it cannot be read or written.
   */
  static async open(options: {
    readonly path: string
    /** @internal Makes room for changes on a full disk. */
    readonly ballast?: Ballast
  }): Promise<FileTree> {
    const tree = new FileTree(resolve(options.path), options.ballast)
    await tree.#start()
    return tree
  }

  get state(): TreeState {
    return this.#state
  }

  async get(path: string): Promise<TreeNode | undefined> {
    if (this.#isBeside(path)) return this.#writes.get(path)
    const node = (await this.#read()).nodes.get(path)
    if (node === undefined) return undefined
    const { data, version, owner } = node
    // A copy, because the caller may write into it.
    const found = { data: Buffer.from(data), version }
    if (owner === undefined) return found
    return { ...found, ephemeral: owner === this.#owner ? 'own' : 'foreign' }
  }

  async set(path: string, data: Buffer, version: number): Promise<number> {
    if (this.#isBeside(path)) return this.#writes.set(path)
    checkData(path, data)
    const copy = this.#copyOf(path, data)
    return this.#change((draft) => draft.set(path, { data: copy, version }))
  }

  async create(path: string, data: Buffer, options: { readonly ephemeral?: boolean } = {}): Promise<void> {
    checkData(path, data)
    if (this.#isBeside(path)) {
      const hasFolder = ({ nodes }: TreeContent) => nodes.has(path.slice(0, path.lastIndexOf('/')))
      if (!hasFolder(this.#view) && !hasFolder(await this.#read())) throw treeErrors.missing(path)
      return this.#writes.create(path, data)
    }
    const copy = this.#copyOf(path, data)
    if (options.ephemeral !== true)
      return this.#change((draft) => draft.create(path, { data: copy, owner: undefined }))
    return this.#change(
      (draft) => draft.create(path, { data: copy, owner: this.#owner }),
      () => removeOwn(this, path, copy),
    )
  }

  async remove(path: string, version?: number): Promise<void> {
    if (!this.#isBeside(path)) return this.#change((draft) => draft.remove(path, version))
    await this.#writes.remove(path, version)
    this.#listeners.call('node', path)
  }

  async children(path: string): Promise<string[] | undefined> {
    checkPath(path)
    this.#throwIfClosed()
    const beside = await this.#writes.children(path)
    if (beside === undefined) return childrenOf(await this.#read(), path)
    const inFile = childrenOf(this.#view, path)
    return beside.length === 0 ? inFile : [...new Set([...beside, ...(inFile ?? [])])].sort()
  }

  watchNode(path: string, changed: () => void): () => void {
    checkPath(path)
    const stop = this.#listeners.add('node', path, changed)
    const timer = WriteFiles.covers(path) ? setInterval(changed, lockPollMs).unref() : undefined
    return () => {
      clearInterval(timer)
      stop()
    }
  }

  watchChildren(path: string, changed: () => void): () => void {
    checkPath(path)
    return this.#listeners.add('children', path, changed)
  }

  onState(changed: (state: TreeState) => void): () => void {
    return this.#listeners.ofState.add(changed)
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  /** A file of 1.x can still have an intent in it. Throws TypeError for an invalid path, and TREE_CLOSED. */
  #isBeside(path: string): boolean {
    checkPath(path)
    this.#throwIfClosed()
    return WriteFiles.covers(path) && !this.#view.nodes.has(path)
  }

  async #ownIdentity(): Promise<string> {
    // A change that can be undone gives the tree an owner.
    while (this.#owner === undefined)
      await this.#change(
        () => undefined,
        async () => undefined,
      )
    return this.#owner
  }

  #copyOf(path: string, data: Buffer): Buffer {
    return Buffer.from(this.#file.formatVersion === formatVersion ? data : inFormerFormat(path, data))
  }

  async #start(): Promise<void> {
    try {
      // On a frozen disk, mkdir() waits even if the directory exists. Commands that only read must still work.
      if (!(await exists(this.path)))
        await mkdir(this.directory, { recursive: true, mode: privateDirectoryMode })
    } catch (cause) {
      throw new ClusterError('TREE_AWAY', `${dirname(this.#file.path)} cannot be created`, { cause })
    }
    await closeToOthers(this.#file.path)
    await closeSegmentsToOthers(this.#file.path)
    const found = this.#file.read()
    if (found === undefined) await this.#makeFile()
    else this.#view = this.#visible(found)
    await this.#refreshes.next()
    // The state shows a problem, and the next reader gets the error.
    this.#timer = setInterval(() => void this.#poll().catch(() => undefined), pollMs).unref()
  }

  /** A refresh checks whether each other process is alive. With N others, only every Nth poll of an unchanged file does so. */
  async #poll(): Promise<void> {
    const isDue = ++this.#pollsSinceRefresh >= this.#otherCount
    if (isDue || !this.#isUnchanged()) await this.#refreshes.next()
  }

  #isUnchanged(): boolean {
    try {
      return this.#state === 'connected' && this.#file.read() === this.#refreshed
    } catch {
      return false
    }
  }

  async #makeFile(): Promise<void> {
    const lock = await takeFileLock(this.#processes, performance.now() + operationMs)
    try {
      if (this.#file.read() === undefined) await this.#file.replace(emptyContent, lock)
    } finally {
      await lock.release()
    }
  }

  async #read(): Promise<TreeContent> {
    this.#throwIfClosed()
    return this.#refreshes.next()
  }

  /** Reads the file. Listeners are notified of a change before the caller gets it. */
  async #refresh(): Promise<TreeContent> {
    // A caller may read in a loop until something changes. It must leave time for that change.
    await setImmediate()
    try {
      this.#refreshed = this.#readFile()
      this.#pollsSinceRefresh = 0
      const view = this.#visible(this.#refreshed)
      const { nodes, children } = differences(this.#view, view)
      this.#view = view
      const reconnected = this.#setState('connected')
      if (reconnected) this.#listeners.callAll()
      for (const path of reconnected ? [] : nodes) this.#listeners.call('node', path)
      for (const path of reconnected ? [] : children) this.#listeners.call('children', path)
      return view
    } catch (error) {
      this.#setState('away')
      throw error
    }
  }

  #readFile(): TreeContent {
    const content = this.#file.read()
    if (content !== undefined) return content
    throw new ClusterError('TREE_AWAY', `${this.#file.path} was removed while it was in use`)
  }

  #visible(content: TreeContent): TreeContent {
    const alive = new Set<string>()
    const visible = withoutOwners(content, (owner) => {
      if (owner !== this.#owner && this.#processes.isAlive(owner)) alive.add(owner)
      return owner !== this.#owner && !alive.has(owner)
    })
    this.#otherCount = alive.size
    return visible
  }

  /**
   * Serializes changes. Replacing the file takes two syncs, so the change whose turn has come takes all that wait behind it along.
   * Those find their outcome when their own turn comes.
   */
  async #change<Result>(plan: (draft: TreeDraft) => Result, undo?: WaitingChange['undo']): Promise<Result> {
    this.#throwIfClosed()
    if (this.#waiting.size >= changesMax) {
      throw new ClusterError('TREE_AWAY', `${changesMax} changes of ${this.#file.path} are waiting already`)
    }
    const deadlineMs = performance.now() + operationMs
    const change: WaitingChange = { plan, undo }
    this.#waiting.add(change)
    const commit = () => this.#commitWaiting(deadlineMs)
    const takeTurn = async () => {
      try {
        if (change.outcome === undefined) await (this.#ballast?.retry(commit) ?? commit())
      } catch (error) {
        change.outcome ??= { error }
      }
      this.#waiting.delete(change)
    }
    await this.#changes.run(takeTurn).catch((error: unknown) => {
      // The commit that hangs may have taken this change along, and makes it when the disk responds again.
      this.#waiting.delete(change)
      change.outcome ??= { error }
    })
    const outcome = change.outcome as ChangeOutcome
    if ('result' in outcome) return outcome.result as Result
    const { error: cause } = outcome
    // Some file systems refuse even the empty file of a lock.
    if (isClusterError(cause) || !isDiskFull(cause)) throw cause
    throw new ClusterError('TREE_AWAY', `${this.#file.path} cannot be written: its disk is full`, { cause })
  }

  /** Gives all waiting changes an outcome. It throws only if the file is unchanged, and they can be tried again. */
  async #commitWaiting(deadlineMs: number): Promise<void> {
    const lock = await takeFileLock(this.#processes, deadlineMs)
    this.#changes.noteProgress()
    try {
      if ([...this.#waiting].some(({ undo }) => undo !== undefined))
        this.#owner ??= await this.#processes.newIdentity()
      const before = this.#visible(this.#readFile())
      const draft = new TreeDraft(before)
      const changes = [...this.#waiting]
      let outcomes = changes.map(({ plan }) => outcomeOf(plan, draft))
      const content = draft.finish()
      try {
        if (content.revision !== before.revision) await this.#replace(content, lock)
      } catch (error) {
        if (isDiskFull(error) || codeOf(error) === 'NODE_TOO_LARGE') throw error
        // The file may have the new content, so no change may be repeated. Even a refusal may rest on a change that was lost.
        outcomes = changes.map(() => ({ error }))
      }
      for (const [at, change] of changes.entries()) {
        const outcome = outcomes[at] as ChangeOutcome
        const isAbandoned = change.outcome !== undefined
        if (isAbandoned && 'result' in outcome) void change.undo?.().catch(() => undefined)
        change.outcome ??= outcome
        this.#waiting.delete(change)
      }
    } finally {
      await lock.release()
      // Listeners are notified of the change before the caller is. If the file cannot be read, the next reader gets the error.
      await this.#refreshes.next().catch(() => undefined)
    }
  }

  async #replace(content: TreeContent, lock: FileLock): Promise<void> {
    await this.#file.replace(content, lock)
    try {
      await this.#processes.sweep(lock.names)
      await this.#writes.sweep(lock.names)
    } catch (error) {
      // The change is made, and must not be repeated with more room.
      if (!isDiskFull(error)) throw error
    }
  }

  /** Like an expired session: the ephemeral nodes are gone, and listeners must read again. */
  #loseOwner(): void {
    this.#owner = undefined
    this.#setState('away')
    this.#refreshes.next().catch(() => undefined)
  }

  async #close(): Promise<void> {
    clearInterval(this.#timer)
    this.#setState('closed')
    this.#listeners.clear()
    const release = async () => {
      try {
        await this.#releaseNodes()
      } finally {
        await this.#processes.close()
      }
    }
    await this.#changes.runEvenIfLate(release).catch((error: unknown) => {
      if (codeOf(error) !== 'TREE_AWAY') throw error
    })
  }

  async #releaseNodes(): Promise<void> {
    const owner = this.#owner
    if (owner === undefined) return
    // If the file cannot be written, the nodes end when the writer file is removed.
    try {
      await this.#sweep(owner)
    } catch (error) {
      if (!isClusterError(error) && !isDiskFull(error)) throw error
    }
  }

  async #sweep(owner: string): Promise<void> {
    const lock = await takeFileLock(this.#processes, performance.now() + operationMs)
    try {
      const content = this.#readFile()
      const swept = withoutOwners(this.#visible(content), (each) => each === owner)
      if (swept !== content) await this.#file.replace({ ...swept, revision: content.revision + 1 }, lock)
    } finally {
      await lock.release()
    }
  }

  /** Returns true when the state was 'away' before. */
  #setState(state: TreeState): boolean {
    const before = this.#state
    if (before === state || before === 'closed') return false
    this.#state = state
    this.#listeners.ofState.call(state)
    return before === 'away'
  }

  #throwIfClosed(): void {
    if (this.#state === 'closed') throw treeErrors.closed()
  }
}

function outcomeOf(plan: WaitingChange['plan'], draft: TreeDraft): ChangeOutcome {
  try {
    return { result: plan(draft) }
  } catch (error) {
    return { error }
  }
}

/**
 * Runs a read one at a time. next() returns a read that begins after the call, so it sees everything done before. Callers that wait
 * for the same read share it.
 */
class SerialReads<Result> {
  readonly #read: () => Promise<Result>
  #running: Promise<unknown> | undefined
  #waiting: Promise<Result> | undefined

  constructor(read: () => Promise<Result>) {
    this.#read = read
  }

  next(): Promise<Result> {
    if (this.#waiting !== undefined) return this.#waiting
    if (this.#running === undefined) return this.#run()
    this.#waiting = this.#running.then(() => {
      this.#waiting = undefined
      return this.#run()
    })
    return this.#waiting
  }

  #run(): Promise<Result> {
    const result = this.#read()
    const running = result.then(
      () => undefined,
      () => undefined,
    )
    this.#running = running
    void running.then(() => {
      if (this.#running === running) this.#running = undefined
    })
    return result
  }
}
