// `backpack migrate --advertise`: turns a server into the first member of a cluster.
import {
  backupRecordsCodec,
  changeNode,
  type ClusterTree,
  copyAuditLog,
  ignoreUnreadable,
  machineRecordCodec,
  readCluster,
  readCopyRecord,
  saveModel,
  startOptionsPathOf,
  treePaths,
  writeMemberFile,
  writeNode,
} from '@backpack/cluster-model'
import { printJson, printLine, printNote, readRedisAccess } from '@backpack/command-line'
import { countOf } from '@backpack/system'
import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { dataFiles, readDirectorySecret, readMember } from '../directory/data-directory.js'
import { refuse } from '../takeover/operator-messages.js'
import { memberCommands, placeOnMember } from './plan-migration.js'
import { readIdentity } from '../takeover/server-identity.js'
import { keepMemberRedis } from '../directory/member-redis.js'
import { checkAdvertised, checkNames } from '../member/check-addresses.js'
import { fingerprintsOfMachine } from '../member/check-member.js'
import { defaultFirstPort } from '../member/member-options.js'
import { parseStartOptions, readStartOptions, startCommandOf } from '../options/start-options.js'
import { type MigrateOptions, redisOptionsOf } from './migrate-options.js'
import { type Move, moveServer, retireModelCopies, type Source } from './move-server.js'

/** The cluster keeps the id of the server, so the targets of its backups stay in use. */
export async function becomeMember(
  source: Source,
  options: MigrateOptions & { readonly advertise: string },
  { closers, signal }: Pick<Move, 'closers' | 'signal'>,
): Promise<void> {
  const { directory, zookeeper, root, redis, dryRun } = options
  const secret = await readDirectorySecret(directory)
  const cluster = (await readIdentity(source.tree))?.history[0]
  if (existsSync(join(directory, dataFiles.migrated)))
    refuse('This server has moved already, to separate daemons', 'Change the cluster with backpack-cluster.')
  if (secret === undefined || cluster === undefined)
    refuse(`${directory} has no cluster secret yet`, 'Run `backpack start` on it once, and stop it.')
  const machine = {
    id: randomUUID(),
    host: options.advertise,
    firstPort: options.storePort || defaultFirstPort,
  }
  const snapshot = await readCluster(source.tree)
  const stores = placeOnMember(snapshot, directory, { cluster, machine })
  // A member cannot start with an unreadable record.
  await readCopyRecord(source.tree)
  await checkNames(options)
  await checkAdvertised(machine)
  const startOptions = await readStartOptions(source.tree)
  const warnings: string[] = []
  const commit = async (target: ClusterTree) => {
    const record = {
      format: 1,
      secrets: fingerprintsOfMachine(secret),
      options: {},
    } as const
    await writeNode(target, `${treePaths.machines}/${machine.id}`, machineRecordCodec.encode(record))
    if (startOptions !== undefined)
      await writeNode(target, startOptionsPathOf({ machine }), Buffer.from(startOptions))
    await changeNode(target, treePaths.backups, backupRecordsCodec, (backups) =>
      backups?.map((backup) => ({ ...backup, machine: { id: machine.id, host: machine.host } })),
    ).catch(ignoreUnreadable)
    await copyAuditLog(source.tree, target)
    warnings.push(...(await retireModelCopies(source.tree, directory)))
    await saveModel(source.tree, join(directory, dataFiles.formerModel))
    const access = await keepMemberRedis(directory, await readRedisAccess(options))
    await writeMemberFile(join(directory, dataFiles.model), {
      cluster,
      machine,
      zookeeper,
      root,
      redis: access,
    })
  }
  const { total: tasks, parked } = await source.queue.figures()
  warnings.push(...(await moveServer(source, options, { stores, commit, closers, signal })))
  const last = parseStartOptions(startOptions)
  const without = (names: RegExp) =>
    startCommandOf(
      directory,
      last && { ...last, options: last.options.filter(({ name }) => !names.test(name)) },
    )
  const [start, otherStart] = [
    without(/^store-port$/),
    without(/^(?:store-port|backup-|s3-endpoint|s3-region)/),
  ]
  const commands = memberCommands(snapshot, {
    start,
    otherStart,
    machine,
    zookeeper,
    root,
    redis,
    redisOptions: redisOptionsOf(options),
  })
  if (options.json) return printJson({ zookeeper, root, tasks, parked, commands, warnings, isDryRun: dryRun })
  for (const warning of warnings) printNote(`Warning: ${warning}.`)
  printLine(
    `${dryRun ? 'Would move' : 'Moved'} the cluster configuration to ${zookeeper}${root}, and ${countOf(tasks + parked, 'task')} to Redis.`,
  )
  printLine(`${dryRun ? 'Afterwards,' : 'Now'} start this machine, without --replica:\n  ${commands[0]}`)
  if (commands.length > 1)
    printLine('Then stop `backpack serve` on each other machine, and start it with the same key:')
  for (const command of commands.slice(1)) printLine(`  ${command}`)
}

/** A command that is repeated after it has succeeded. */
export function reportMember({ directory, zookeeper, root, advertise, dryRun, json }: MigrateOptions): void {
  const member = readMember(directory)
  if (member?.zookeeper !== zookeeper || member.root !== root || member.machine.host !== advertise)
    refuse(
      `${directory} already belongs to the cluster at ${member?.zookeeper}${member?.root}`,
      'Start it with `backpack start`.',
    )
  if (json) printJson({ zookeeper, root, commands: [], warnings: [], isDryRun: dryRun })
  else printLine(`${directory} has moved already. Start it with --advertise, --zookeeper and --redis.`)
}
