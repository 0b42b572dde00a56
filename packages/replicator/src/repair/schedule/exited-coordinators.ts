// A killed coordinator may have sent an upload or a delete to only some nodes, and queued nothing. Its client got no response, but reads
// would be inconsistent until the next round. So a shard is compared when a coordinator has exited. The tree records which ones were
// running, because the leader of the shard may have gone down with the same machine.
import {
  changeNode,
  type ClusterSnapshot,
  type ClusterTree,
  jsonCodec,
  readIfValid,
  readNode,
  repairStateCodec,
  treePaths,
  withFallback,
  writeNode,
} from '@backpack/cluster-model'
import * as z from 'zod'

/** For each ms of such a comparison, the stores get this many ms without one, even if a coordinator exits repeatedly. */
const restPerMs = 4

/** `/shard-coordinators/<shard>` */
const noteSchema = z.object({
  /** Their names below `/daemons`. */
  running: z.array(z.string()),
  /** How many have exited since the shard was last compared for that reason. */
  ended: z.int().min(0),
  /**
   * When the wait for the next scheduled repair began. Records from before 1.6.0 lack it, and then the end of the last repair counts. If it
   * is more than a minute in the future, a new leader repairs the shard at once.
   */
  roundAtMs: z.number().optional(),
})

type Note = z.infer<typeof noteSchema>

/** An unreadable record may have listed any coordinator. */
const noteCodec = withFallback(jsonCodec(noteSchema), () => ({ running: [], ended: 1 }))

export class ExitedCoordinators {
  readonly #tree: ClusterTree
  readonly #path: string
  #note: Note = { running: [], ended: 0 }
  #written = ''
  /** On the clock of performance.now(). */
  #restUntilMs = 0

  constructor(tree: ClusterTree, shardId: string) {
    this.#tree = tree
    this.#path = treePaths.shardCoordinators(shardId)
  }

  /** Call this when this process begins to lead the shard. Throws TREE_AWAY and TREE_CLOSED. */
  async read(): Promise<void> {
    this.#note = (await readNode(this.#tree, this.#path, noteCodec)) ?? { running: [], ended: 0 }
    this.#written = JSON.stringify(this.#note)
  }

  /** Never rejects. */
  async follow({ daemons }: Pick<ClusterSnapshot, 'daemons'>): Promise<void> {
    const running = daemons.flatMap(({ kind, id }) => (kind === 'coordinator' ? [id] : [])).sort()
    const note = this.#note
    note.ended += note.running.filter((id) => !running.includes(id)).length
    note.running = running
    const text = JSON.stringify(note)
    if (text === this.#written) return
    try {
      await writeNode(this.#tree, this.#path, Buffer.from(text))
      this.#written = text
    } catch {
      // The next call writes it.
    }
  }

  /**
   * When the wait for the next regular round began, in ms since 1970. The end of the last repair cannot tell a new leader that. It may
   * have followed an exit, and frequent restarts would then postpone the round for ever. follow() saves it.
   */
  get roundAtMs(): number | undefined {
    return this.#note.roundAtMs
  }

  set roundAtMs(atMs: number) {
    this.#note.roundAtMs = atMs
  }

  isDue(): boolean {
    return this.#note.ended > 0 && performance.now() >= this.#restUntilMs
  }

  /** `repair` returns whether it was complete. It does not cover coordinators that exit meanwhile. */
  async settleBy(repair: () => Promise<boolean>): Promise<void> {
    const note = this.#note
    const { ended } = note
    const startedAtMs = performance.now()
    if (!(await repair())) return
    note.ended -= ended
    this.#restUntilMs = performance.now() + (performance.now() - startedAtMs) * restPerMs
  }
}

/**
 * For a server whose only coordinator has not opened yet. If the nodes are known to be equal, the last one has left no write incomplete,
 * and its exit needs no comparison. Otherwise one is due, even if that coordinator ran too briefly to be recorded. Throws the errors of the tree.
 */
export async function noteServerStart(
  tree: ClusterTree,
  shardId: string,
  { areEqual }: { areEqual: boolean },
): Promise<void> {
  const state = await readIfValid(tree, treePaths.repairState(shardId), repairStateCodec)
  const isSettled = areEqual && state?.last?.equal === true
  await changeNode(
    tree,
    treePaths.shardCoordinators(shardId),
    noteCodec,
    (note) => note && { ...note, running: [], ended: isSettled ? note.ended : 1 },
  )
}
