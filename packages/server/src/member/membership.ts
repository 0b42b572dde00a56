// What a member does while it runs. It keeps a copy of the configuration, in case ZooKeeper loses its data. It stops when it is removed,
// when ZooKeeper is restored to an older state, and when it returns to machines that have another secret.
import {
  type Checkpoint,
  type ClusterTree,
  describeOwnProcess,
  type ClusterWatch,
  clusterIdOf,
  hasCheckpoint,
  type HeldNode,
  keepNode,
  type MachineRecord,
  machineRecordCodec,
  type Member,
  raiseCheckpoint,
  readCheckpoint,
  readCluster,
  readIfValid,
  saveCheckpoint,
  saveModel,
  treePaths,
  writeNode,
} from '@backpack/cluster-model'
import { ClusterError, codeOf, type Secret } from '@backpack/protocol'
import { type Jobs, type PeriodicJob, within } from '@backpack/system'
import { join } from 'node:path'
import { dataFiles, readMember } from '../directory/data-directory.js'
import { withMachinesLock } from '../disks/add-places.js'
import { checkSecret } from './check-member.js'
import { checkRestored, describeModel, olderTreeError, refuseOlderTree } from './check-restored.js'
import { restrictTree } from './restrict-tree.js'

/** Changes trigger the job at once. This is for a run that has failed. */
const everyMs = 2_000
const announceMsMax = 2_000

interface MemberContext extends Pick<Member, 'machine' | 'zookeeper' | 'root'> {
  readonly directory: string
  readonly secret: Secret
  readonly onNote?: ((line: string) => void) | undefined
}

export interface FollowOptions {
  readonly watch: ClusterWatch
  readonly jobs: Jobs
  /** Gets the error to stop with, once. */
  readonly onRefused: (error: Error) => void
}

export class Membership {
  readonly #tree: ClusterTree
  readonly #context: MemberContext
  #record: MachineRecord | undefined
  #presence: HeldNode | undefined
  #job: PeriodicJob | undefined
  #stopWatching: (() => void)[] = []
  #checkpoint: Checkpoint | undefined
  /** What the saved checkpoint covers. */
  #saved: { readonly model: string; readonly copies: string | undefined } | undefined
  /** The host that has seen a later state than the ZooKeeper to which the tree has refused to connect. */
  #olderThan: string | undefined
  #isDue = true
  #wasAway = false
  #isRefused = false

  constructor(tree: ClusterTree, context: MemberContext) {
    this.#tree = tree
    this.#context = context
  }

  /** Call it with the lock of the machines, after the secret was checked. From then on, the other machines must agree with this one. */
  async register(record: MachineRecord): Promise<void> {
    const tree = this.#tree
    const { machine, directory } = this.#context
    this.#record = record
    const last = this.#checkpoint ?? (await readCheckpoint(directory, machine))
    await refuseOlderTree(tree, this.#context, last)
    // The other machines rely on the record when they restrict ZooKeeper, so this precedes it.
    for (const warning of await restrictTree(tree, this.#context))
      this.#context.onNote?.(`Warning: ${warning}.`)
    // This precedes the record, because a record without a checkpoint means an older ZooKeeper.
    this.#checkpoint = await raiseCheckpoint(tree, machine, last)
    const path = `${treePaths.machines}/${machine.id}`
    const wasStopped = (await readIfValid(tree, path, machineRecordCodec))?.stoppedAtMs !== undefined
    await writeNode(
      tree,
      path,
      machineRecordCodec.encode({ ...record, ...(wasStopped && { restartedAtMs: Date.now() }) }),
    )
    this.#presence ??= keepNode(tree, `${treePaths.runningMachines}/${machine.id}`, describeOwnProcess(), {
      onTakenOver: () => {
        this.#wasAway = true
        this.#checkSoon()
      },
    })
    await this.#presence.tried()
  }

  /** Call it when the watch has the stores of this machine. */
  follow({ watch, jobs, onRefused }: FollowOptions): void {
    const cluster = readMember(this.#context.directory)?.cluster
    this.#job = jobs.start({
      name: 'saved-configuration',
      failure: 'the copy of the cluster configuration cannot be saved',
      everyMs,
      run: async (signal) => {
        const canCheck = this.#tree.state === 'connected' || this.#olderThan !== undefined
        if (this.#isRefused || !this.#isDue || !canCheck) return 'skipped'
        this.#isDue = false
        try {
          await this.#check(watch, cluster, signal)
          await this.#save()
        } catch (error) {
          this.#isDue = true
          if (codeOf(error) !== 'START_REFUSED') throw error
          this.#isRefused = true
          onRefused(error as Error)
        }
        return undefined
      },
    })
    const changed = () => this.#checkSoon()
    this.#stopWatching = [
      watch.onChange(changed),
      ...[treePaths.currentCopies, treePaths.checkpoints].map((path) => this.#tree.watchNode(path, changed)),
    ]
    changed()
  }

  noteOlderTree(olderThan: string): void {
    this.#olderThan = olderThan
    this.#checkSoon()
  }

  /** Tells the other machines that this stop is planned. The next start replaces the record. Never rejects: a failure only costs an alert. */
  async announceStop(): Promise<void> {
    if (this.#isRefused || this.#record === undefined) return
    const path = `${treePaths.machines}/${this.#context.machine.id}`
    const data = machineRecordCodec.encode({ ...this.#record, stoppedAtMs: Date.now() })
    const writing = this.#tree.get(path).then((node) => node && this.#tree.set(path, data, node.version))
    await within(announceMsMax, writing).catch(() => undefined)
  }

  /** Saves the changes that it has heard of. */
  async close(): Promise<void> {
    for (const stop of this.#stopWatching) stop()
    if (this.#isDue) await this.#job?.runNow()
    await this.#job?.close()
    await this.#presence?.release()
  }

  #checkSoon(): void {
    this.#isDue = true
    void this.#job?.runNow()
  }

  /** Throws START_REFUSED if the machine must stop, and MODEL_MISSING while ZooKeeper is empty. */
  async #check({ snapshot }: ClusterWatch, cluster: string | undefined, signal: AbortSignal): Promise<void> {
    const [tree, context, record] = [this.#tree, this.#context, this.#record]
    const { machine, directory, secret, onNote } = context
    if (this.#olderThan !== undefined) throw olderTreeError(this.#olderThan, context)
    await refuseOlderTree(tree, context, this.#checkpoint)
    const isRestored = !(await hasCheckpoint(tree, machine))
    const model = isRestored || this.#wasAway ? await readCluster(tree) : snapshot
    if (model.setup === 'daemons' || clusterIdOf(model) !== cluster)
      throw new ClusterError('START_REFUSED', `The machine of ${directory} was removed from its cluster`)
    if (isRestored && record !== undefined) {
      for (const warning of await checkRestored(tree, model, context)) onNote?.(`Warning: ${warning}.`)
      this.#saved = undefined
      await withMachinesLock(tree, signal, () => this.register(record))
    }
    // Another machine may have taken this one for stopped, and started with another secret.
    if (!this.#wasAway) return
    await checkSecret(tree, model, { id: machine.id, secret, hasJoined: true })
    this.#wasAway = false
  }

  async #save(): Promise<void> {
    const tree = this.#tree
    const { machine, directory } = this.#context
    const copies = (await tree.get(treePaths.currentCopies))?.data.toString()
    const model = await describeModel(tree)
    if (model === this.#saved?.model && copies === this.#saved.copies) return
    this.#checkpoint = await raiseCheckpoint(tree, machine, this.#checkpoint)
    await saveCheckpoint(directory, this.#checkpoint)
    if (model !== this.#saved?.model) await saveModel(tree, join(directory, dataFiles.savedModel))
    this.#saved = { model, copies }
  }
}
