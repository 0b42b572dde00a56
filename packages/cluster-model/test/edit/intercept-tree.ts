// A real tree with a hook that runs before each read or write.
import type { ClusterTree } from '../../src/tree/cluster-tree.js'
import { segmentZnodes } from '../../src/tree/log-segments.js'
import { treePaths } from '../../src/znode-paths.js'

export function interceptTree(
  tree: ClusterTree,
  {
    beforeRead = () => Promise.resolve(),
    beforeWrite = () => Promise.resolve(),
    beforeRemove = () => Promise.resolve(),
  }: Partial<Record<'beforeRead' | 'beforeWrite' | 'beforeRemove', (path: string) => Promise<void>>>,
): ClusterTree {
  return {
    get state() {
      return tree.state
    },
    auditSegments: tree.auditSegments ?? segmentZnodes(tree, treePaths.auditLog),
    get: async (path) => {
      await beforeRead(path)
      return tree.get(path)
    },
    set: async (path, data, version) => {
      await beforeWrite(path)
      return tree.set(path, data, version)
    },
    create: async (path, data, options) => {
      await beforeWrite(path)
      return tree.create(path, data, options)
    },
    remove: async (path, version) => {
      await beforeRemove(path)
      return tree.remove(path, version)
    },
    children: (path) => tree.children(path),
    watchNode: (path, changed) => tree.watchNode(path, changed),
    watchChildren: (path, changed) => tree.watchChildren(path, changed),
    onState: (changed) => tree.onState(changed),
    close: () => tree.close(),
    [Symbol.asyncDispose]: () => tree.close(),
  }
}
