import { addressListSchema, initCluster } from '@backpack/cluster-model'
import { parseArguments } from '@backpack/command-line'
import * as z from 'zod'
import { editShape, runEdits } from '../run-edit.js'

const schema = z.object({
  key: z.string().min(1, 'must not be empty'),
  servers: addressListSchema,
  ...editShape,
})

export function runInit(given: unknown, signal: AbortSignal): Promise<number | void> {
  const args = parseArguments(schema, given)
  const request = { queueKey: args.key, queueServers: args.servers }
  return runEdits(args, signal, [(tree, options) => initCluster(tree, request, options)])
}
