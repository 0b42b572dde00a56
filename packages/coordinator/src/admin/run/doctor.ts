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
} from '@backpack/command-line'
import * as z from 'zod'
import { clusterSecretOf, clusterShape, describeAddress, withWatch } from '../cluster-options.js'
import { examineAccess } from '../doctor/examine-access.js'
import { examinePublic } from '../doctor/examine-public.js'
import { examineRetention } from '../doctor/examine-retention.js'
import { examineVariants } from '../doctor/examine-variants.js'
import { judgeCondition } from '../doctor/judge-condition.js'
import { LazyQueue } from '../queue-access.js'
import { collectStatus } from '../status/collect-status.js'

const schema = z.object({
  json: z.boolean(),
  clusterSecretFile: z.string().optional(),
  ...clusterShape,
  ...redisAccessArguments,
})

export async function runDoctor(given: unknown, signal: AbortSignal): Promise<number> {
  const { json, ...args } = parseArguments(schema, given)
  const secret = await clusterSecretOf(args)
  const access = await readRedisAccess(args)
  return withWatch(args, async (watch, tree, address) => {
    const cluster = describeAddress(address)
    const lazyQueue = new LazyQueue(watch, args)
    try {
      const { servers, queue } = watch.snapshot
      // Loaded only here, because the clients take a while to load.
      const [{ examineSecret }, { examineQueue, examineZooKeeper }] = await Promise.all([
        import('../../settings/examine-secret.js'),
        import('../doctor/examine-services.js'),
      ])
      const openQueue = () => lazyQueue.open()
      const findings: Finding[] = (
        await Promise.all([
          collectStatus({ cluster, tree, watch, openQueue, signal }).then((status) => [
            ...judgeCondition(status),
            ...(status.retention
              ? examineRetention(status.retention, args.program ?? 'backpack-cluster')
              : []),
          ]),
          examineAccess(watch.snapshot, signal),
          examinePublic(watch.snapshot, tree),
          examineVariants(watch.snapshot, signal),
          examineSecret([...servers.values()], secret),
          'zookeeper' in address ? examineZooKeeper(addressListSchema.parse(address.zookeeper)) : [],
          queue === undefined ? [] : examineQueue(queue, access),
        ])
      ).flat()
      if (json) printJson({ cluster, ok: !hasFailed(findings), findings })
      else printFindings(findings)
      return exitCodeOf(findings)
    } finally {
      await lazyQueue.close()
    }
  })
}
