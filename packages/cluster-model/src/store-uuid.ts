// Records in the model which store responds at a server's address.
import { isRunByStart } from './schema/znode-schemas.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { serversMapCodec } from './znode-codec.js'
import { treePaths } from './znode-paths.js'

/**
 * Does nothing if the server was removed, or is a local store: the process that runs it records its UUID, and after `server replace` the
 * old store still responds for a moment. Throws VERSION_MISMATCH if the model is edited at this moment, and the tree's errors.
 */
export async function setStoreUuid(tree: ClusterTree, serverId: string, storeUuid: string): Promise<void> {
  const path = treePaths.serversMap
  const node = await tree.get(path)
  const servers = node === undefined ? undefined : serversMapCodec.decode(path, node.data)
  const server = servers?.get(serverId)
  if (node === undefined || servers === undefined || server === undefined) return
  if (server.store_uuid === storeUuid || isRunByStart(server)) return
  const changed = new Map([...servers, [serverId, { ...server, store_uuid: storeUuid }] as const])
  await tree.set(path, serversMapCodec.encode(changed), node.version)
}
