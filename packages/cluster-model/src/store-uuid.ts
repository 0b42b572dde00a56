// Records in the model which store responds at a server's address.
import { changeNode } from './change-node.js'
import { isRunByStart } from './schema/znode-schemas.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { serversMapCodec } from './znode-codec.js'
import { treePaths } from './znode-paths.js'

/**
 * Does nothing if the server was removed, or is a local store: the process that runs it records its UUID, and after `server replace` the
 * old store still responds for a moment. Throws like changeNode().
 */
export async function setStoreUuid(tree: ClusterTree, serverId: string, storeUuid: string): Promise<void> {
  await changeNode(tree, treePaths.serversMap, serversMapCodec, (servers) => {
    const server = servers?.get(serverId)
    if (server === undefined || server.store_uuid === storeUuid || isRunByStart(server)) return undefined
    return new Map(servers).set(serverId, { ...server, store_uuid: storeUuid })
  })
}
