import { addressListSchema } from '@backpack/cluster-model'
import {
  exitCodeOf,
  type Finding,
  hasFailed,
  parseArguments,
  printFindings,
  printJson,
  readRedisAccess,
  redisAccessArguments,
  sizeArgument,
} from '@backpack/command-line'
import { examineSecret } from '@backpack/coordinator/internal'
import { dirname } from 'node:path'
import * as z from 'zod'
import { clusterSecretOf, clusterShape, describeAddress, storeNamer, withWatch } from '../cluster-options.js'
import { examineAccess } from '../doctor/examine-access.js'
import { examineBackups } from '../doctor/examine-backups.js'
import { examineDisks } from '../doctor/examine-disks.js'
import { examineLayout } from '../doctor/examine-layout.js'
import { examinePublic } from '../doctor/examine-public.js'
import { examineRetention } from '../doctor/examine-retention.js'
import { examineLoad } from '../doctor/examine-load.js'
import { examineVariants } from '../doctor/examine-variants.js'
import { judgeCondition, judgeStopped } from '../doctor/judge-condition.js'
import { LazyQueue } from '../queue-access.js'
import { collectStatus } from '../status/collect-status.js'
import { stoppedDirectoryOf } from '../stopped-server.js'
import { examineQueue, examineZooKeeper } from '../doctor/examine-services.js'

const schema = z.object({
  json: z.boolean(),
  /** Only `backpack doctor` has these two. Its JSON repeats the directory. */
  directory: z.string().optional(),
  reserveBytes: sizeArgument.optional(),
  clusterSecretFile: z.string().optional(),
  ...clusterShape,
  ...redisAccessArguments,
})

export async function runDoctor(given: unknown, signal: AbortSignal): Promise<number> {
  const { json, directory, reserveBytes, ...args } = parseArguments(schema, given)
  const secret = await clusterSecretOf(args)
  const access = await readRedisAccess(args)
  return withWatch(args, async (watch, tree, address) => {
    const cluster = describeAddress(address)
    const lazyQueue = new LazyQueue(watch, args)
    try {
      const { servers, queue } = watch.snapshot
      const program = args.program ?? 'backpack-cluster'
      // For `backpack-cluster`, which monitoring scripts call, a stopped server is a failure.
      const stopped = program === 'backpack' ? stoppedDirectoryOf(address, watch.snapshot) : undefined
      const openQueue = () => lazyQueue.open()
      const findings: Finding[] = (
        await Promise.all([
          collectStatus({ cluster, tree, watch, openQueue, signal }).then((status) => [
            ...(stopped === undefined ? judgeCondition(status) : judgeStopped(stopped, status)),
            ...(status.retention ? examineRetention(status.retention, program) : []),
            ...examineBackups(status),
            ...('file' in address ? examineLayout(watch.snapshot, dirname(address.file)) : []),
          ]),
          program === 'backpack' && 'file' in address
            ? examineDisks(dirname(address.file), watch.snapshot, reserveBytes)
            : [],
          examineAccess(watch.snapshot, signal),
          examinePublic(watch.snapshot, tree),
          Promise.all([examineVariants(watch.snapshot, signal), examineLoad(watch.snapshot, signal)]).then(
            (found) => found.flat(),
          ),
          stopped === undefined ? examineSecret([...servers.values()], secret) : [],
          'zookeeper' in address ? examineZooKeeper(addressListSchema.parse(address.zookeeper)) : [],
          queue === undefined ? [] : examineQueue(queue, access),
        ])
      ).flat()
      const named = storeNamer(args, watch.snapshot)
      if (json) printJson({ cluster, directory, ok: !hasFailed(findings), findings })
      else printFindings(findings.map((finding) => ({ ...finding, says: named(finding.says) })))
      return exitCodeOf(findings)
    } finally {
      await lazyQueue.close()
    }
  })
}
