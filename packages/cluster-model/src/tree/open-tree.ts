import { dirname, resolve } from 'node:path'
import type { ClusterTree } from './cluster-tree.js'
import { FileTree } from './file/file-tree.js'
import { ZooKeeperTree, type ZooKeeperTreeOptions } from './zookeeper/zookeeper-tree.js'
import { type Member, readMemberFile } from './member-file.js'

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

/** Creates no root, unless `options` say so. */
export function openMemberTree(
  { zookeeper, root, machine }: Pick<Member, 'zookeeper' | 'root' | 'machine'>,
  directory: string,
  options: OpenTreeOptions = {},
): Promise<ClusterTree> {
  const member = { machine, directory: resolve(directory) }
  return ZooKeeperTree.open({ createsRoot: false, ...options, servers: zookeeper, root, member })
}
