// A cluster in a file, with the servers of Backrunner's manual and its bucket file, as valid JSON.
import { type CommandResult } from '@backpack/test-cluster/run-command'
import { addServer, type ClusterTree, initCluster, openTree } from '@backpack/cluster-model'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { backpackCluster, type RunOptions } from './backpack-cluster.js'

export const readerToken = 'secure unused wildcard token'
export const writerToken = 'secure token'
export const adminToken = 'secure admin token'

/** `admin` is our addition; the rest is from the manual. */
export const bucketFile = {
  generic: {
    acl: [
      { user: '*', token: readerToken, flags: 1 },
      { user: 'writer', token: writerToken, flags: 2 },
    ],
    flags: 0,
    'max-size': 0,
    'max-key-num': 0,
  },
  buckets: {
    b1: { groups: [1, 2] },
    b2: { groups: [3, 4] },
    b3: { groups: [5, 6] },
    b4: { groups: [7, 8, 9] },
    b5: { groups: [10, 11, 12] },
  },
  admin: { acl: [{ user: 'root', token: adminToken, flags: 4 }] },
}

export class BucketCluster {
  readonly file: string
  /** The bucket file. */
  readonly buckets: string
  readonly #directory: string

  constructor(directory: string) {
    this.#directory = directory
    this.file = join(directory, 'cluster.json')
    this.buckets = this.write('buckets.json', JSON.stringify(bucketFile))
  }

  async initialise(): Promise<void> {
    await this.edit(async (tree) => {
      await initCluster(tree, { queueKey: 'q', queueServers: [] })
      for (let id = 1; id <= 12; id++) {
        await addServer(tree, { id: String(id), url: `http://host-${id}:1`, ifExists: 'refuse' })
      }
    })
  }

  async edit<Result>(work: (tree: ClusterTree) => Promise<Result>): Promise<Result> {
    const tree = await openTree({ file: this.file })
    try {
      return await work(tree)
    } finally {
      await tree.close()
    }
  }

  /** Returns the path of a file with this text. */
  write(name: string, text: string): string {
    const path = join(this.#directory, name)
    writeFileSync(path, text)
    return path
  }

  run(args: readonly string[], options: RunOptions = {}): Promise<CommandResult> {
    return backpackCluster([...args, '--file', this.file], options)
  }
}
