// Reads the intents of conditional writes from the tree. write-intents.ts records and removes them.
import { type ClusterTree, treePaths } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { within } from '@backpack/system'
import { hash } from 'node:crypto'

export interface WriteIntent {
  /** The path of its znode. It is never used twice. */
  readonly path: string
  readonly version: string
  /** The version that its condition was checked against. */
  readonly expected: string
  readonly shardId: string
}

const namePattern = /^[0-9a-f]{32}\.([0-9a-f]{16})\.([0-9a-f]{16})\.(.+)$/
/** How long an unconditional write waits for the tree. */
const readMsMax = 500

interface Round {
  readonly folders: Set<string>
  readonly intents: Promise<WriteIntent[] | undefined>
}

/**
 * Reads intents for unconditional writes, which go on without the tree if it is unreachable or slow.
 *
 * Concurrent calls share their requests in rounds, of which one runs at a time. A call joins the next round, never the running one:
 * that may already have listed the folder, and would miss an intent that was recorded just before the call.
 */
export class IntentReader {
  readonly #tree: ClusterTree
  /** The round that has not begun yet. */
  #next: Round | undefined
  #latest: Promise<unknown> = Promise.resolve()
  /** Nobody waits for a round while an earlier one is overdue. */
  #isLate = false

  constructor(tree: ClusterTree) {
    this.#tree = tree
  }

  /** The intents of a stored name that were recorded before the call, oldest first. Undefined if the tree is unreachable or slow. */
  async read(name: string): Promise<WriteIntent[] | undefined> {
    if (this.#tree.state !== 'connected') return undefined
    const { folder, prefix } = placeOf(name)
    this.#next ??= this.#schedule()
    const { folders, intents } = this.#next
    folders.add(folder)
    if (this.#isLate) return undefined
    const found = await within(readMsMax, intents)
    this.#isLate = found === undefined
    return found?.filter(({ path }) => path.startsWith(prefix))
  }

  #schedule(): Round {
    const folders = new Set<string>()
    const intents = this.#latest.then(() => this.#query(folders)).catch(() => undefined)
    this.#latest = intents
    return { folders, intents }
  }

  async #query(folders: ReadonlySet<string>): Promise<WriteIntent[]> {
    this.#next = undefined
    // A ZooKeeper server can respond to reads from an old state. A write passes through the ZooKeeper leader, even one that fails, so
    // the reads that follow it are up to date. This znode never exists.
    await this.#tree.remove(`${treePaths.writeIntents}/none`).catch(ignoreMissing)
    const intents = await Promise.all([...folders].map((folder) => intentsIn(this.#tree, folder)))
    this.#isLate = false
    return intents.flat()
  }
}

/** Takes the stored name. */
export function placeOf(name: string): { folder: string; prefix: string } {
  const digest = hash('sha256', name).slice(0, 32)
  const folder = `${treePaths.writeIntents}/${digest[0]}`
  return { folder, prefix: `${folder}/${digest}.` }
}

/** Oldest first. */
export async function intentsIn(tree: ClusterTree, folder: string): Promise<WriteIntent[]> {
  const intents = ((await tree.children(folder)) ?? []).flatMap((name) => {
    const [, version, expected = '', shardId] = namePattern.exec(name) ?? []
    return version === undefined || shardId === undefined
      ? []
      : { path: `${folder}/${name}`, version, expected, shardId }
  })
  return intents.sort((one, other) => (one.version < other.version ? -1 : 1))
}

export function ignoreMissing(error: unknown): void {
  if (codeOf(error) !== 'NODE_MISSING') throw error
}
