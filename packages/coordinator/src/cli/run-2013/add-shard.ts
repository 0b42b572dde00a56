import { addShard } from '@backpack/cluster-model'
import { capacityArgument, parseArguments, printLine } from '@backpack/command-line'
import * as z from 'zod'
import { printWarnings, withCluster } from '../run-2013.js'

const schema = z.object({ size: capacityArgument })

export async function runAddShard(args: readonly string[], signal: AbortSignal): Promise<void> {
  const [, , id = '', nodes = '', size = ''] = args
  const { size: capacityBytes } = parseArguments(schema, { size })
  const request = {
    id,
    nodes: nodes.split(',').map((node) => node.trim()),
    capacityBytes,
    ifExists: 'update',
  } as const
  const report = await withCluster(args, (tree) => addShard(tree, request, { signal }))
  printWarnings(report)
  printLine(`Made shard ${id} of size ${size} that consist of nodes ${nodes}`)
}
