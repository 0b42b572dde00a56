import type { ClusterTree } from './tree/cluster-tree.js'
import { createNode, retryOnConflict } from './tree/write-node.js'
import type { ZnodeCodec } from './znode-codec.js'

/**
 * Changes a znode without losing the write of another process. `change` gets undefined if the znode is missing, and returns undefined
 * to write nothing. It is called again if somebody else writes first. Returns the value afterwards.
 *
 * An unreadable znode stays as it is, and the call throws MODEL_INVALID. Also throws the errors of `change` and of the tree.
 */
export function changeNode<Value>(
  tree: ClusterTree,
  path: string,
  codec: ZnodeCodec<Value>,
  change: (present: Value | undefined) => NoInfer<Value> | undefined | Promise<NoInfer<Value> | undefined>,
): Promise<Value | undefined> {
  return retryOnConflict(async () => {
    const node = await tree.get(path)
    const present = node && codec.decode(path, node.data)
    const changed = await change(present)
    if (changed === undefined) return present
    const data = codec.encode(changed)
    if (node === undefined) await createNode(tree, path, data)
    else if (!node.data.equals(data)) await tree.set(path, data, node.version)
    return changed
  })
}
