import { addressListSchema, initCluster } from '@backpack/cluster-model'
import { parseArguments, printLine } from '@backpack/command-line'
import * as z from 'zod'
import { printWarnings, withCluster } from '../run-2013.js'

const schema = z.object({ queueKey: z.string().min(1, 'must not be empty'), redisServers: addressListSchema })

export async function runInit(args: readonly string[], signal: AbortSignal): Promise<void> {
  const { queueKey, redisServers } = parseArguments(schema, { queueKey: args[2], redisServers: args[3] })
  const report = await withCluster(args, (tree) =>
    initCluster(tree, { queueKey, queueServers: redisServers }, { signal }),
  )
  printWarnings(report)
  for (const line of report.done) printLine(line)
}
