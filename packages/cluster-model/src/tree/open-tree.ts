import { readSecret, within } from '@backpack/system'
import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { detectOlderTree, readCheckpoint } from './checkpoints.js'
import type { ClusterTree } from './cluster-tree.js'
import { FileTree } from './file/file-tree.js'
import { ZooKeeperTree, type ZooKeeperTreeOptions } from './zookeeper/zookeeper-tree.js'
import { type Member, readMemberFile } from './member-file.js'

/** A data directory that hangs must not keep a member from ZooKeeper. */
const checkpointMsMax = 1_000

/** Where a cluster's model is: below `root` on the ZooKeeper servers `host:port,host:port`, or in a file. */
export type TreeAddress = { readonly zookeeper: string; readonly root: string } | { readonly file: string }

export type OpenTreeOptions = Omit<ZooKeeperTreeOptions, 'servers' | 'root'>

/**
 * Resolves when the tree is connected. The file of a member leads to ZooKeeper. Throws as ZooKeeperTree.open() and FileTree.open().
 * `options` are for ZooKeeper only.
 */
export async function openTree(address: TreeAddress, options: OpenTreeOptions = {}): Promise<ClusterTree> {
  if (!('file' in address))
    return ZooKeeperTree.open({ ...options, servers: address.zookeeper, root: address.root })
  const member = readMemberFile(address.file)
  if (member === undefined) return FileTree.open({ path: address.file })
  return openMemberTree(member, dirname(address.file), options)
}

/**
 * Creates no root, unless `options` say so. The tree does not reconnect to a ZooKeeper that was restored to an older state, so no request is
 * served with a revoked key. It calls `onOlder` with the result of detectOlderTree() instead. The caller checks the first connection.
 * It also logs in with the cluster secret in the directory, which is that of the last start.
 */
export async function openMemberTree(
  { zookeeper, root, machine }: Pick<Member, 'zookeeper' | 'root' | 'machine'>,
  directory: string,
  { onOlder, ...options }: OpenTreeOptions & { readonly onOlder?: (olderThan: string) => void } = {},
): Promise<ClusterTree> {
  const member = { machine, directory: resolve(directory) }
  const admits: OpenTreeOptions['admits'] = async (nodes) => {
    const last = await within(checkpointMsMax, readCheckpoint(directory, machine))
    const olderThan = await detectOlderTree(nodes, machine, last)
    if (olderThan !== undefined) onOlder?.(olderThan)
    return olderThan === undefined
  }
  const file = join(directory, 'cluster-secret')
  const formerSecret = await readSecret({
    file: existsSync(file) ? file : undefined,
    environment: undefined,
    noun: 'cluster secret',
  })
  const secrets = { formerSecret, clusterSecret: options.clusterSecret ?? formerSecret?.revealAll() }
  return ZooKeeperTree.open({
    createsRoot: false,
    ...options,
    ...secrets,
    servers: zookeeper,
    root,
    member,
    admits,
  })
}
