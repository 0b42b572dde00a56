// Numbered pieces of text that only grow, for the audit log. A cluster keeps them in znodes. A FileTree has files of their own for
// them (file/segment-files.ts), because it rewrites its whole file for every lock.
import { codeOf } from '@backpack/protocol'
import type { ClusterTree, LogSegments } from './cluster-tree.js'
import { makeFolder } from './write-node.js'

/** An attempt fails only when another process appends at the same moment. */
const triesMax = 20

export function segmentName(number: number): string {
  return String(number).padStart(6, '0')
}

/** The children of the znode `folder`. The operations throw what those of the tree throw. */
export function segmentZnodes(tree: ClusterTree, folder: string): LogSegments {
  // Each append reads and writes a whole znode.
  const segmentBytes = 64 * 1024
  const pathOf = (number: number) => `${folder}/${segmentName(number)}`
  return {
    segmentBytes,
    async list() {
      const names = (await tree.children(folder)) ?? []
      return names
        .filter((name) => /^\d+$/.test(name))
        .map(Number)
        .sort((one, other) => one - other)
    },
    read: async (number) => (await tree.get(pathOf(number)))?.data.toString() ?? '',
    async append(number, bytes) {
      for (let tries = 1; ; tries++) {
        const node = await tree.get(pathOf(number))
        if (node !== undefined && node.data.length >= segmentBytes) return false
        try {
          if (node === undefined) {
            await makeFolder(tree, folder)
            await tree.create(pathOf(number), bytes)
          } else await tree.set(pathOf(number), Buffer.concat([node.data, bytes]), node.version)
          return true
        } catch (error) {
          const code = codeOf(error)
          if (tries === triesMax || (code !== 'VERSION_MISMATCH' && code !== 'NODE_EXISTS')) throw error
        }
      }
    },
    remove: (number) =>
      tree.remove(pathOf(number)).catch((error: unknown) => {
        if (codeOf(error) !== 'NODE_MISSING') throw error
      }),
  }
}
