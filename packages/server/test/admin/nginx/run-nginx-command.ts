// Runs `backpack-cluster nginx` in this process, on a model in a file.
import { addServer, addShard, FileTree, initCluster } from '@backpack/cluster-model'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { onTestFinished, vi } from 'vitest'
import { runBackpackCluster } from '../../../src/cli/run-admin.js'
import type { Address } from '../../../src/admin/nginx/nginx-options.js'

export interface Run {
  readonly exitCode: unknown
  readonly stdout: string
  readonly stderr: string
}

/** Runs the command to completion in this process. */
export async function run(...args: string[]): Promise<Run> {
  const printed = { stdout: '', stderr: '' }
  const spies = (['stdout', 'stderr'] as const).map((stream) =>
    vi.spyOn(process[stream], 'write').mockImplementation((text) => {
      printed[stream] += String(text)
      return true
    }),
  )
  // The command leaves its listener in place, because it expects its process to end.
  const listenersBefore = process.stdout.listeners('error')
  try {
    await runBackpackCluster(['node', 'backpack-cluster', 'nginx', ...args], '0.0.0')
    return { exitCode: process.exitCode, ...printed }
  } finally {
    process.exitCode = undefined
    for (const listener of process.stdout.listeners('error'))
      if (!listenersBefore.includes(listener)) process.stdout.off('error', listener as () => void)
    for (const spy of spies) spy.mockRestore()
  }
}

/** A cluster in a file, with one shard on each of the nodes. */
export async function describeCluster(nodes: readonly Address[]): Promise<{ file: string; tree: FileTree }> {
  const file = join(temporaryDirectory(), 'cluster.json')
  const tree = await FileTree.open({ path: file })
  onTestFinished(() => tree.close())
  await initCluster(tree, { queueKey: 'queue', queueServers: [{ host: '127.0.0.1', port: 6379 }] })
  for (const [index, node] of nodes.entries()) await addShardOn(tree, String(index + 1), node)
  return { file, tree }
}

export async function addShardOn(tree: FileTree, id: string, node: Address): Promise<void> {
  await addServer(tree, { id, url: `http://${node.host}:${node.port}`, ifExists: 'refuse' })
  await addShard(tree, { id, nodes: [id], capacityBytes: 2 ** 30, ifExists: 'refuse' })
}
