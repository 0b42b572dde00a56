// What the admin commands of 2013 share: opening the tree that their first two arguments name, and printing warnings.
import { type ClusterTree, type EditReport, openTree } from '@backpack/cluster-model'
import { printNote } from '@backpack/command-line'

/** Calls `work` with the tree, and afterwards always closes the tree and its session. */
export async function withCluster<Result>(
  [zookeeper = '', root = '']: readonly string[],
  work: (tree: ClusterTree) => Promise<Result>,
): Promise<Result> {
  const tree = await openTree({ zookeeper, root })
  try {
    return await work(tree)
  } finally {
    await tree.close()
  }
}

/** Warnings go to standard error. Standard output has only what the contract of 2013 says. */
export function printWarnings({ warnings }: Pick<EditReport, 'warnings'>): void {
  for (const warning of warnings) printNote(`Warning: ${warning}.`)
}
