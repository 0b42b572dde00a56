import { addressListSchema, setQueue } from '@backpack/cluster-model'
import { parseArguments, printLine } from '@backpack/command-line'
import * as z from 'zod'
import { printWarnings, withCluster } from '../run-2013.js'

const schema = z.object({ key: z.string().min(1, 'must not be empty'), redisServers: addressListSchema })

export async function runSetQueue(args: readonly string[], signal: AbortSignal): Promise<void> {
  const { key, redisServers } = parseArguments(schema, { key: args[2], redisServers: args[3] })
  const report = await withCluster(args, (tree) => setQueue(tree, { key, servers: redisServers }, { signal }))
  printWarnings(report)
  printLine('Queue info updated!')
}
