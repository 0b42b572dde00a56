import {
  exitCodeOf,
  type Finding,
  hasFailed,
  parseArguments,
  printFindings,
  printJson,
  redisAccessArguments,
  sizeArgument,
} from '@backpack/command-line'
import { examineSecret } from '@backpack/coordinator/internal'
import { dirname } from 'node:path'
import * as z from 'zod'
import { clusterSecretOf, clusterShape, describeAddress, redisAccessOf } from '../cluster-options.js'
import { examineAccess } from '../doctor/examine-access.js'
import { examineBackupPlaces, examineBackups } from '../doctor/examine-backups.js'
import { examineDisks } from '../doctor/examine-disks.js'
import { examineGrowth } from '../doctor/examine-growth.js'
import { examineLayout } from '../doctor/examine-layout.js'
import { examinePublic } from '../doctor/examine-public.js'
import { examineRetention } from '../doctor/examine-retention.js'
import { examineLoad } from '../doctor/examine-load.js'
import { examineVariants, judgeImages } from '../doctor/examine-variants.js'
import { judgeCondition, judgeStopped } from '../doctor/judge-condition.js'
import { collectStatus } from '../status/collect-status.js'
import { examineQueue, examineZooKeeper } from '../doctor/examine-services.js'
import { withServer } from '../with-server.js'
import { examineOrigins } from '../doctor/examine-origins.js'

const schema = z.object({
  json: z.boolean(),
  /** Only `backpack doctor` has these two. Its JSON repeats the directory. */
  directory: z.string().optional(),
  reserveBytes: sizeArgument.optional(),
  ...clusterShape,
  ...redisAccessArguments,
})

export async function runDoctor(given: unknown, signal: AbortSignal): Promise<number> {
  const { json, directory, reserveBytes, ...args } = parseArguments(schema, given)
  const secret = await clusterSecretOf(args)
  const access = await redisAccessOf(args)
  const program = args.program ?? 'backpack-cluster'
  return withServer(args, async (server) => {
    const { tree, address } = server
    const { snapshot } = await server.watch()
    await server.refuseOtherProtocol()
    const { queue } = snapshot
    const dataDirectory = 'file' in address ? dirname(address.file) : undefined
    // For `backpack-cluster`, which monitoring scripts call, a stopped server is a failure.
    const stopped = program === 'backpack' ? await server.stoppedDirectory() : undefined
    const groups = await Promise.all([
      collectStatus(server, signal).then((status) => [
        ...(stopped === undefined ? judgeCondition(status) : judgeStopped(stopped, status)),
        ...(status.retention ? examineRetention(status.retention, snapshot, program) : []),
        ...examineBackups(status),
        ...examineOrigins(status),
        ...judgeImages(status),
      ]),
      dataDirectory === undefined ? [] : examineBackupPlaces(tree, snapshot, dataDirectory),
      dataDirectory === undefined ? [] : examineLayout(snapshot, dataDirectory),
      program === 'backpack' && dataDirectory !== undefined
        ? examineDisks(
            dataDirectory,
            { tree, snapshot },
            { reserveBytes, isStopped: stopped !== undefined },
            signal,
          )
        : [],
      stopped === undefined ? [] : examineGrowth(tree, snapshot),
      examineAccess(snapshot, signal),
      examinePublic(snapshot, tree),
      examineVariants(snapshot, signal),
      examineLoad(snapshot, signal),
      stopped === undefined ? examineSecret(snapshot, secret) : [],
      tree.servers === undefined
        ? []
        : examineZooKeeper(tree.servers, {
            hasSecret: secret !== undefined,
            isMember: tree.machine !== undefined,
          }),
      queue === undefined ? [] : examineQueue(queue, access),
    ])
    const findings: Finding[] = groups.flat()
    if (json) printJson({ cluster: describeAddress(address), directory, ok: !hasFailed(findings), findings })
    else printFindings(findings)
    return exitCodeOf(findings)
  })
}
