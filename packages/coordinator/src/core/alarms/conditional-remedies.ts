// The entries of the table in remedies.ts that depend on more than the setup, such as on the copies that remain. Pure.
import {
  awaitedSiblingsOf,
  copyEntryOf,
  emptiedStoreOf,
  hasMissedWrites,
  hasBeenFilled,
  isMachineRunning,
  machinesOf,
  nameOfStore,
  type ServerNode,
  programFor,
  type Setup,
  shardCopiesOf,
  shortfallOf,
  unverifiedProblem,
} from '@backpack/cluster-model'
import { recommendedGarbagePercent } from '@backpack/protocol'
import { formatBytes, formatLocalTime, shellWord } from '@backpack/system'
import type { NodeFigures } from '../nodes/measurements.js'
import { hasGarbage, hasTrash } from './disk-alarms.js'
import { type Remedy, type Situation, textOf } from './situation.js'

export function unlessOfRecord(remedy: Remedy): Remedy {
  return (situation) => {
    const { alarm, command } = situation
    if (alarm.node !== undefined) return 'Restart all daemons with the same --cluster-secret-file.'
    if (alarm.bucket !== undefined)
      return `Close it with ${command(`key create NAME --bucket ${alarm.bucket}`)}. If it must stay open, run ${command(`bucket allow ${alarm.bucket} '*' --write`)}.`
    return alarm.target === undefined
      ? textOf(remedy, situation)
      : `If a later version has written the record, upgrade. Otherwise check that yourself, and discard the record with ${command(`alarm dismiss ${alarm.target}`)}.`
  }
}

export function unlessOfQuota(remedy: Remedy): Remedy {
  return (situation) => {
    const { alarm, command } = situation
    if (alarm.bucket === undefined) return textOf(remedy, situation)
    return `Raise the quota with ${command(`bucket quota ${alarm.bucket} SIZE`)}. Or delete photos, and run ${command(`trash empty ${alarm.bucket}`)} if the disks are nearly full. If the size is unknown, check that the stores of the bucket run.`
  }
}

/** For an alarm that a server also has merely because it is not running. */
export function unlessStopped(remedy: Remedy): Remedy {
  return (situation) =>
    situation.facts.isStopped === true
      ? 'Run `backpack start` with the data directory.'
      : textOf(remedy, situation)
}

export function unlessAtCapacity(remedy: Remedy): Remedy {
  return (situation) =>
    [...situation.facts.model.shards.values()].some(({ readOnly }) => !readOnly)
      ? `Delete photos, add a shard, or increase the capacity of one with ${situation.command('shard resize SHARD SIZE')}.`
      : textOf(remedy, situation)
}

export function byCopies({ one, several }: Record<'one' | 'several', Remedy>): Remedy {
  return (situation) => textOf(situation.shard?.nodes.length === 1 ? one : several, situation)
}

/** Names the machine on which to follow the remedy, if the node belongs to a member. */
export function onItsMachine(remedy: Remedy): Remedy {
  return (situation) => {
    const { node } = situation
    const text = textOf(remedy, situation)
    if (node?.machine === undefined) return text
    // A machine that has just died is still registered.
    return isMachineSilent(situation)
      ? `Check that the machine ${node.host} is running. If it is: ${text}`
      : `On ${node.host}: ${text}`
  }
}

function isMachineSilent({ node, facts }: Situation): boolean {
  const machine = machinesOf(facts.model).find(({ id }) => id === node?.machine?.id)
  return machine?.nodes.every(({ id }) => !facts.node(id).isUp) === true
}

export function bringBackMachine(situation: Situation): string {
  const { node, facts, command } = situation
  if (
    node?.machine !== undefined &&
    isMachineSilent(situation) &&
    !isMachineRunning(facts.model, node.machine.id)
  )
    return `Check the machine ${node.host}, its \`backpack start\` and the network. If it is lost, run ${command(`machine remove ${shellWord(node.host)}`)} on another machine.`
  return textOf(onItsMachine(bringBackDisk), situation)
}

export function bringBackStore(situation: Situation): string {
  return situation.storeCommand === 'backpack serve'
    ? `Start its \`backpack serve\`, and check its version and the network: the log of the server has the cause. If it is lost, run ${situation.replaceDisk('--force')}.`
    : textOf(unlessStopped(bringBackDisk), situation)
}

/** Whether requests fail until another copy returns, or the owner promotes one. */
function lacksCurrentCopy({ shard, facts }: Situation): boolean {
  if (shard === undefined || facts.copyRecord === undefined) return false
  const isUp = ({ id }: ServerNode) => facts.node(id).isUp
  const copies = shardCopiesOf(facts.copyRecord, shard)
  if (copies !== undefined) return !copies.current.some(isUp)
  if (awaitedSiblingsOf(facts.copyRecord, shard, shard.nodes.filter(isUp)).length > 0) return true
  const problems = shard.nodes.filter(isUp).map(({ id }) => facts.epochs?.get(id)?.problem)
  return !shard.nodes.every(isUp) && problems.includes(unverifiedProblem) && !problems.includes(undefined)
}

/** For a remedy that relies on a current copy. */
export function whileCurrent(remedy: Remedy): Remedy {
  return (situation) => textOf(lacksCurrentCopy(situation) ? catchUp : remedy, situation)
}

function bringBackDisk(situation: Situation): string {
  const { node, shard, facts, replaceDisk, rewindFromBackup } = situation
  const check = 'Check that the disk is mounted: the log of the server has the cause.'
  if (node === undefined || shard === undefined) return `${check} If the disk is lost, run ${replaceDisk()}.`
  const isCurrent = ({ id }: ServerNode) => facts.copyRecord?.stores[id]?.state === 'current'
  const up = shard.nodes.filter(({ id }) => facts.node(id).isUp)
  if (up.length > 0 && isCurrent(node) && !up.some(isCurrent))
    return `${check} It has writes that the reachable copies lack. If the disk is lost, run ${replaceDisk('--force')}.`
  if (up.length > 0 && facts.isTreeUnreachable === true) return check
  if (up.some(isCurrent) && facts.copyRecord?.stores[node.id]?.isUnmerged)
    return `${check} It may have writes that the reachable copies lack. If the disk is lost, run ${replaceDisk('--force')}.`
  if (up.length > 0 && lacksCurrentCopy(situation))
    return `${check} No reachable copy is current, so keep its files. If the disk is lost, run ${replaceDisk('--force')}.`
  if (up.length > 0)
    return `${check} The other copies serve its photos. If the disk is lost, run ${replaceDisk()}.`
  if (shard.nodes.length > 1)
    return `${check} No other copy of its photos is reachable, so bring one back before you replace this disk.`
  return facts.model.shards.size === 1
    ? `${check} It has the only copy. If the disk is lost, run \`backpack restore\` with your backup.`
    : `${check} It has the only copy of its shard. If the disk is lost, run ${replaceDisk('--force')}, and then ${rewindFromBackup}.`
}

export function resolveLosses({ setup, shard, facts, command, rewindFromBackup }: Situation): string {
  const fromOrigins = [...(facts.model.buckets?.values() ?? [])]
    .filter(({ origin, shards }) => origin !== undefined && shards.some(({ id }) => id === shard?.id))
    .map(
      ({ name }) =>
        `First copy those from the origin of ${name} again with ${command(`bucket origin ${name} --replace-conflicts`)}, which shows no plan and replaces all its conflicts. `,
    )
  // A restore or takeover drops the record of the backups, although one of them may have the photos.
  const fromBackup = hasNoBackup(facts)
    ? `If you have a backup, restore them with ${rewindFromBackup}. You can also upload them again.`
    : `Restore them with ${rewindFromBackup}, or upload them again.`
  const restore = setup === 'daemons' ? 'Upload them again.' : fromBackup
  return `${command('lost')} lists them all. ${fromOrigins.join('')}${restore} Otherwise choose their earlier versions with ${command('lost --earlier')}, or give them up with ${command('lost --delete')}. The commands first show their plans.`
}

function hasNoBackup({ backups }: Situation['facts']): boolean {
  return backups?.every(({ succeededAtMs }) => succeededAtMs === undefined) === true
}

export function restoreDamaged({
  shard,
  facts,
  command,
  storeDirectory,
  rewindFromBackup,
}: Situation): string {
  const check = 'Check the disk with `dmesg` and `smartctl`.'
  const restore = hasNoBackup(facts)
    ? `upload the photos again, because no backup is recorded. \`backpack volumes ${storeDirectory}\` lists them.`
    : `restore the photos of each bucket with ${rewindFromBackup}, which first shows its plan.`
  return shard?.nodes.length === 1
    ? `${check} There is no other copy, so ${restore}`
    : `${check} ${command('repair')} restores the photos from another copy. If no copy is intact, ${restore}`
}

export function catchUp(situation: Situation): string {
  const { setup, node, shard, facts, command } = situation
  const { copyRecord } = facts
  const program = programFor({ setup })
  const running = setup === 'daemons' ? 'the current copy and a replicator with repairs' : 'the current copy'
  const usual = `Keep ${running} running until \`${program} repair --watch\` has ended. If it is unreachable, \`${program} status\` shows the choices.`
  if (node === undefined || shard === undefined || copyRecord === undefined) return usual
  if (emptiedStoreOf(copyRecord, shard) !== undefined)
    return 'If a disk is not mounted, mount it and restart its store: nothing is lost then. Otherwise restore a store from a backup. To serve only the photos that the stores have now, run `backpack-cluster server promote`.'
  const copies = shardCopiesOf(copyRecord, shard)
  const { current = [] } = copies ?? {}
  const isUp = ({ id }: ServerNode) => facts.node(id).isUp
  if (!isUp(node) || current.some(isUp))
    return copyEntryOf(copyRecord, shard, node)?.isUnmerged ? merge(situation, node) : usual

  const up = shard.nodes.filter(isUp)
  const hasRestored = up.some((each) => hasBeenFilled(facts.epochs?.get(each.id)))
  const canPromote =
    up.some((each) => hasMissedWrites(copyRecord, shard, each)) && (copies !== undefined || hasRestored)
  const promote = setup === 'daemons' ? '`backpack-cluster server promote`' : command('machine promote')
  if (!canPromote && hasRestored) {
    const names = current.map(({ id }) => nameOfStore(facts.model, 'store', id)).join(' or ')
    return `Requests fail until you decide. Bring back ${names || 'the original disk or another copy'} if you can. To serve from the restored disk, which may lack recent writes, run ${promote}.`
  }
  if (!canPromote)
    return `Bring back another copy of the shard. If all are lost, give them up with \`${giveUpCommands[setup]}\`.`
  const choice = `To serve without the missed writes, run ${promote}.`
  if (copies?.current.length === 0)
    return `Requests fail until you decide. What a restored disk still has is merged into the other copies. ${choice}`
  return `${waysBack[setup]}: nothing is lost then. ${choice}`
}

const giveUpCommands: Readonly<Record<Setup, string>> = {
  server: 'backpack disk remove',
  member: 'backpack machine remove',
  daemons: 'backpack-cluster server replace',
}

const waysBack: Readonly<Record<Setup, string>> = {
  server: 'Mount that disk, or start that replica',
  member: 'Start that machine, and check its disks and the network',
  daemons: 'Start that store, and check its disk and the network',
}

function merge({ setup, facts }: Situation, { id, machine, host }: ServerNode): string {
  const remove =
    machine === undefined
      ? giveUpCommands[setup === 'daemons' ? setup : 'server']
      : `${giveUpCommands.member} ${shellWord(host)}`
  const action = facts.node(id).isUp
    ? `Wait for \`${programFor({ setup })} repair --watch\``
    : `Bring it back, or give up its writes with \`${remove}\``
  return `${action}. Until then, rewinds and lifecycle deletions are refused, and backups are uncertain.`
}

export function compareMachines({ facts }: Situation): string {
  return [...facts.model.servers.keys()].every((id) => facts.node(id).isUp)
    ? 'No action is needed: the copies are compared automatically.'
    : 'Start the other machines, so that the copies can be compared. If one is lost, run `backpack machine remove` for it.'
}

export function completeShard({ shard, facts }: Situation): string {
  if (shard?.leaving?.some(({ machine }) => machine !== undefined))
    return 'If `backpack machine remove` was interrupted, run it again.'
  return shard === undefined || shortfallOf(facts.model, shard).machines.length > 0
    ? 'Run `backpack grow` with an empty directory on each machine that has no copy of it.'
    : `Run \`backpack disk add DIRECTORY --shard ${shard.id}\`, or \`backpack shard enable ${shard.id}\`.`
}

/** `usual` applies unless deleted photos occupy the space. */
export function freeSpace(usual: string): Remedy {
  return (situation) => {
    const { setup, alarm, node, facts, command } = situation
    // Without a node, the alarm is about the spool.
    if (node === undefined)
      return alarm.code === undefined ? usual : 'Free some space on that disk, or enlarge it.'
    const { figures } = facts.node(node.id)
    if (figures === undefined) return usual
    const steps: string[] = []
    if (hasTrash(figures))
      steps.push(
        `To discard them permanently, run ${command('trash empty BUCKET --yes')}, or shorten the retention with ${command('retention')}.`,
      )
    if (hasTrash(figures) && isTrashSparse(figures))
      steps.push(
        `Emptying this trash can rewrite most of the disk. To avoid that, run ${command(`trash empty BUCKET --yes --min-garbage ${recommendedGarbagePercent}`)}.`,
      )
    if (hasGarbage(figures)) steps.push(allowCompaction(figures, situation))
    const otherwise = setup === 'daemons' ? 'Or enlarge the disk.' : 'Or add disks with `backpack grow`.'
    return steps.length === 0 ? usual : [...steps, otherwise].join(' ')
  }
}

/** Whether the average volume would be below the recommended threshold. */
function isTrashSparse({ deletedSpace, usedBytes }: NodeFigures): boolean {
  const deletedBytes = deletedSpace.retainedBytes + deletedSpace.garbageBytes
  return 100 * deletedBytes < recommendedGarbagePercent * usedBytes
}

function allowCompaction({ deletedSpace }: NodeFigures, { storeCommand, storeDirectory }: Situation): string {
  switch (deletedSpace.obstacle) {
    case 'disabled':
      return `Restart \`${storeCommand}\` without \`--compact-garbage 0\`.`
    case 'held':
      return `Wait for the backup. If none is running, run \`backpack hold --release ${storeDirectory}\`.`
    case 'rewind':
      return 'Wait for the rewind, or interrupt it.'
    case 'no-room':
      return `Free ${formatBytes(deletedSpace.lackingBytes ?? 0)} on the disk, or delete more photos that were uploaded at about the same time.`
    default:
      return 'Wait for the compaction. If the alarm stays, delete more photos.'
  }
}

export function undoDeletion({
  alarm: { bucket = 'BUCKET', rewindToMs },
  facts,
  command,
}: Situation): string {
  const time = rewindToMs === undefined ? 'TIME' : formatLocalTime(rewindToMs)
  const ofErased =
    facts.model.retention?.erasureMs === undefined
      ? ''
      : ` It leaves erased objects out. ${command('audit')} names their folders, and ${command(`rewind ${bucket}/FOLDER/ --to ${time} --include-erased`)} brings one back.`
  return `To undo it, run ${command(`rewind ${bucket} --to ${time} --restore-newer`)}, which first shows its plan.${ofErased} If it was intended, run ${command(`alarm dismiss ${bucket}`)}.`
}

/** `ofQueue` applies if the queue of events does not respond. */
export function deliverEvents(ofQueue: string): Remedy {
  return ({ alarm: { bucket = 'BUCKET' }, facts, command }) =>
    facts.events?.some((backlog) => backlog.bucket === bucket && backlog.waiting === null)
      ? ofQueue
      : `Start or repair the receiver. ${command(`bucket notify ${bucket} --failed`)} shows which events fail, and why.`
}
