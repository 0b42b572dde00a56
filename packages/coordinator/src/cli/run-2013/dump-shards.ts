import { type ClusterSnapshot, readCluster } from '@backpack/cluster-model'
import { printLine } from '@backpack/command-line'
import { printWarnings, withCluster } from '../run-2013.js'

const indent = 4

export async function runDumpShards(args: readonly string[]): Promise<void> {
  const snapshot = await withCluster(args, readCluster)
  printWarnings({ warnings: snapshot.problems })
  printLine(JSON.stringify(describeShards(snapshot), undefined, indent))
}

/** Ports are strings, as in the tree. */
function describeShards({ shards }: ClusterSnapshot): object {
  return Object.fromEntries(
    [...shards.values()].map(({ id, readOnly, nodes }) => {
      const byId = nodes.map((node) => [node.id, { host: node.host, port: String(node.port) }])
      return [id, { enabled: !readOnly, nodes: Object.fromEntries(byId) as object }]
    }),
  )
}
