import { addressListSchema, setQueue } from '@backpack/cluster-model'
import { parseArguments } from '@backpack/command-line'
import * as z from 'zod'
import { editShape, runEdits } from '../run-edit.js'

const setSchema = z.object({
  key: z.string().min(1, 'must not be empty'),
  servers: addressListSchema,
  ...editShape,
})

export function runQueueSet(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { key, servers, ...args } = parseArguments(setSchema, given)
  return runEdits(args, signal, [(tree, options) => setQueue(tree, { key, servers }, options)])
}
