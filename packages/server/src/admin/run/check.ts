import { readCluster } from '@backpack/cluster-model'
import {
  CliError,
  exitCodes,
  parseArguments,
  printJson,
  printLine,
  printNote,
  showName,
} from '@backpack/command-line'
import * as z from 'zod'
import { checkBuckets, damageAdvice, isSound, renderCheck } from '../repair/check-buckets.js'
import { type Server, withServer } from '../with-server.js'
import { coreShape } from '../cluster-options.js'

const schema = z.object({
  bucket: z.string('is given without a value').min(1, 'needs a value').optional(),
  json: z.boolean(),
  ...coreShape,
})

export function runCheck(given: unknown, signal: AbortSignal): Promise<number> {
  const args = parseArguments(schema, given)
  const { bucket, json } = args
  const check = async (server: Server) => {
    const core = await server.core()
    const { buckets } = await readCluster(core.tree)
    if (bucket !== undefined && !buckets.has(bucket))
      throw new CliError(`There is no bucket ${showName(bucket)}.`)
    if (buckets.size === 0) printNote('The cluster has no buckets.')
    let areSound = true
    let damaged = 0
    for await (const result of checkBuckets(core, bucket === undefined ? [...buckets.keys()] : [bucket], {
      signal,
      json,
    })) {
      if (json) printJson(result)
      else for (const line of renderCheck(result)) printLine(line)
      areSound &&= isSound(result)
      damaged += result.damaged
    }
    if (damaged > 0) printNote(damageAdvice)
    return areSound ? exitCodes.done : exitCodes.failed
  }
  return withServer(args, check, { signal })
}
