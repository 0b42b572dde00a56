// Finds the unreadable records that no repeated work can replace. They stay as they are until the owner has been told.
import { codeOf } from '@backpack/protocol'
import { Sequence } from '@backpack/system'
import { backupRecordsCodec } from './backup-records.js'
import { diskRecordsCodec } from './copies/disk-records.js'
import { privateUploadsCodec } from './ignored-acls.js'
import { removedBucketsCodec } from './removed-buckets.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { ignoreUnreadable, massDeletionCodec, readNode, type ZnodeCodec } from './znode-codec.js'
import { treePaths } from './znode-paths.js'
import type { ZnodeName, znodeTable } from './znode-table.js'

export interface UnreadableRecord {
  readonly path: string
  /** Continues "it is unknown". */
  readonly question: string
}

/** The rows of the table with `ifUnreadable: 'alarm'`. */
type Alarming = {
  [Name in ZnodeName]: (typeof znodeTable)[Name]['ifUnreadable'] extends 'alarm' ? Name : never
}[ZnodeName]

const checks: Record<Alarming, { codec: ZnodeCodec<unknown>; question: string; isFolder?: true }> = {
  backups: { codec: backupRecordsCodec, question: 'whether the backups are recent and intact' },
  diskRecords: { codec: diskRecordsCodec, question: 'whether a disk is an older copy' },
  massDeletions: {
    codec: massDeletionCodec,
    question: 'whether that bucket has had a mass deletion',
    isFolder: true,
  },
  privateUploads: { codec: privateUploadsCodec, question: 'whether private uploads have become public' },
  removedBuckets: { codec: removedBucketsCodec, question: 'which removed buckets can be recovered' },
}

/** `beforeRead` gets each path. Throws the errors of the tree. */
export async function findUnreadableRecords(
  tree: ClusterTree,
  beforeRead?: (path: string, isFolder: boolean) => void,
): Promise<UnreadableRecord[]> {
  const found: UnreadableRecord[] = []
  for (const [name, { codec, question, isFolder }] of Object.entries(checks)) {
    const top = treePaths[name as Alarming]
    if (isFolder) beforeRead?.(top, true)
    const paths = isFolder ? ((await tree.children(top)) ?? []).map((child) => `${top}/${child}`) : [top]
    for (const path of paths) {
      beforeRead?.(path, false)
      await readNode(tree, path, codec).catch((error: unknown) => {
        ignoreUnreadable(error)
        found.push({ path, question })
      })
    }
  }
  return found
}

/** For a daemon. It reads the records again only after one has changed. */
export class UnreadableRecords {
  readonly #tree: ClusterTree
  readonly #reads = new Sequence()
  readonly #watches: (() => void)[] = []
  #found: readonly UnreadableRecord[] = []
  #isStale = true

  constructor(tree: ClusterTree) {
    this.#tree = tree
  }

  /** While the tree is unreachable, the result is the last known one. */
  read(): Promise<readonly UnreadableRecord[]> {
    return this.#reads.run(async () => {
      if (this.#isStale && this.#tree.state === 'connected') await this.#refresh()
      return this.#found
    })
  }

  close(): void {
    this.#isStale = false
    for (const stop of this.#watches.splice(0)) stop()
  }

  async #refresh(): Promise<void> {
    const tree = this.#tree
    const changed = () => {
      this.#isStale = true
    }
    const earlier = this.#watches.splice(0)
    this.#isStale = false
    try {
      this.#found = await findUnreadableRecords(tree, (path, isFolder) => {
        this.#watches.push(isFolder ? tree.watchChildren(path, changed) : tree.watchNode(path, changed))
      })
    } catch (error) {
      changed()
      if (codeOf(error) === undefined) throw error
    } finally {
      for (const stop of earlier) stop()
    }
  }
}
