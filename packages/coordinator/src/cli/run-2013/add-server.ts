import { addServer } from '@backpack/cluster-model'
import { printLine } from '@backpack/command-line'
import { printWarnings, withCluster } from '../run-2013.js'

export async function runAddServer(args: readonly string[], signal: AbortSignal): Promise<void> {
  const [, , id = '', url = ''] = args
  const report = await withCluster(args, (tree) =>
    addServer(tree, { id, url, ifExists: 'update' }, { signal }),
  )
  printWarnings(report)
  printLine(`Added ${url} as ${id}`)
}
