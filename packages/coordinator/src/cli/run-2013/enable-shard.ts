// Runs enable-shard and disable-shard, which make the same edit.
import { setShardWritable } from '@backpack/cluster-model'
import { printLine } from '@backpack/command-line'
import { printWarnings, withCluster } from '../run-2013.js'

export async function runEnableShard(args: readonly string[], signal: AbortSignal): Promise<void> {
  printLine(`Enabled shard ${await edit(args, true, signal)} for writing`)
}

export async function runDisableShard(args: readonly string[], signal: AbortSignal): Promise<void> {
  printLine(`Shard ${await edit(args, false, signal)} is read-only now`)
}

/** Returns the id of the shard. */
async function edit(args: readonly string[], writable: boolean, signal: AbortSignal): Promise<string> {
  const [, , id = ''] = args
  const report = await withCluster(args, (tree) => setShardWritable(tree, { id, writable }, { signal }))
  printWarnings(report)
  return id
}
