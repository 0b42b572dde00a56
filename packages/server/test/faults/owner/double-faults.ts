// An accident befalls one copy of each shard while the other copies may be away. The owner then has only the printed remedies. They must
// end with a site that serves every photo that a reachable disk has, and no earlier version may take a photo's place unannounced.
import type { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { cpSync, renameSync, rmSync } from 'node:fs'
import { cutVolumesAt, flipBitOf, holdsText, zeroHeaderOf } from './disk-contents.js'
import { followRemedies, readAlarms } from './follow-remedies.js'
import { backupWords, prepare, prepareBy, type Server, tryRequests } from './outages.js'
import { eventually, Violation } from './violation.js'

const damages = { truncated: cutVolumesAt, headerZeroed: zeroHeaderOf, dataDamaged: flipBitOf }
export const diskAccidents = ['copied', 'rolledBack', 'truncated', 'headerZeroed', 'dataDamaged'] as const
export const serverAccidents = [...diskAccidents, 'exchanged', 'directoryLost'] as const

export interface DoubleFault {
  readonly accident: (typeof serverAccidents)[number]
  /** When the other copies go away: before or after the last changes, or never. */
  readonly othersLeave: 'before' | 'after' | 'never'
  /** Whether they stay away for good. Only a single server plays this. */
  readonly areOthersLost: boolean
  /** Whether a backup has the changes that a damage destroys. */
  readonly hasBackup: boolean
}

/** A healthy server, or a machine of a healthy cluster. */
export interface Setting {
  readonly server: Server
  /** One disk of each shard. */
  readonly disks: readonly string[]
  readonly otherDisks: readonly string[]
  note(line: string): void
  stop(): Promise<unknown>
  /** Resolves to true if the start has needed a promotion. */
  start(newPaths: string[]): Promise<unknown>
  removeOthers(): Promise<unknown>
  /** Returns the disks that are lost instead. */
  returnOthers(): Promise<readonly string[]>
  /** Unmounts `disks`, and mounts the others. */
  exchange?(): Promise<unknown>
  /** Mounts all disks, and follows the refusal of a start without the data directory. */
  loseDirectory?(): Promise<unknown>
}

/** What each name has. Undefined stands for no object. */
type Photos = Readonly<Record<string, string | undefined>>

const earlier = {
  kept: '<kept photo>',
  edited: '<earlier photo>',
  deleted: '<deleted photo>',
  added: undefined,
}
const newest = {
  ...earlier,
  edited: '<newest photo, edited>',
  deleted: undefined,
  added: '<newest photo, added>',
}
const newestText = '<newest photo'
const laterText = '<later photo>'

export function drawDoubleFault(random: SeededRandom, accident: DoubleFault['accident']): DoubleFault {
  const othersLeave = random.pick(['before', 'before', 'before', 'after', 'never'] as const)
  const areOthersLost = othersLeave === 'before' && accident !== 'exchanged' && random.chance(0.25)
  return { accident, othersLeave, areOthersLost, hasBackup: random.chance(0.4) }
}

export async function playDoubleFault(setting: Setting, fault: DoubleFault): Promise<void> {
  const { server } = setting
  const { accident } = fault
  const isDamage = accident in damages
  const isBackedUp = isDamage && fault.hasBackup
  const target = server.newDirectory('target')
  setting.note(`# A double fault begins: ${JSON.stringify(fault)}`)
  await changePhotos(setting, fault)
  if (isBackedUp || accident === 'exchanged') await prepare(server, ...backupWords(server, target))
  await setting.stop()
  const newPaths = await causeAccident(setting, accident)
  const survives =
    isBackedUp || holdsText([...setting.disks, ...setting.otherDisks, ...newPaths], newest.edited)
  const wasRefused = (await setting.start(newPaths)) === true
  if (wasRefused && accident !== 'rolledBack')
    throw new Violation(`Refusal: the start refuses disks that were only ${accident}`)

  // A disk that is outdated or was rolled back may serve once it is promoted.
  let allowed: Photos[] = wasRefused ? [newest, earlier] : [newest]
  let isPromoted = false
  const onDone = (command: string) => {
    isPromoted ||= command.startsWith('machine promote')
    if (isPromoted && (accident === 'exchanged' || accident === 'rolledBack')) allowed = [newest, earlier]
  }
  const findFault = async (mayFail: readonly string[] = []) => {
    const failed = (await findUnanswered(server, allowed)).filter((name) => !mayFail.includes(name))
    return failed.length > 0 ? `reads of ${failed.join()} fail` : tryRequests(server)
  }
  const damaged = isDamage ? ['edited', 'added'] : []
  await followRemedies(server, () => findFault(damaged), { onDone })
  // The unreachable copies may have the photos, so this must change nothing.
  if (isDamage && fault.othersLeave === 'after' && setting.otherDisks.length > 0)
    await server.admin('lost', '--delete', '--yes')
  await prepareBy(server, 'PUT', '/photos/later', laterText)
  if (isPromoted && !isBackedUp && !isDamage) await checkUncertainBackup(server, target)

  const lostDisks = await setting.returnOthers()
  const findUnmerged = async () =>
    (await findFault(damaged)) ??
    (await readAlarms(server)).find(({ code }) =>
      /^(COPY_OUTDATED|NODE_DOWN|NODE_INCOMPLETE|NODE_PUT_BACK)/.test(code),
    )?.message
  await followRemedies(server, findUnmerged, { lostDisks })
  await server.admin('repair', '--watch')
  if (survives) allowed = [newest]
  else if (isDamage) {
    await findFault()
    await requireNamed(server, damaged)
    allowed = [{ ...newest, edited: earlier.edited, added: undefined }]
  }
  allowed = allowed.map((photos) => ({ ...photos, later: laterText }))
  // The owner is also ready to give up a photo that a disk still has, so Backpack must not offer that.
  await followRemedies(server, findFault, isBackedUp ? { target } : { givesUp: true })
}

async function changePhotos(setting: Setting, { accident, othersLeave }: DoubleFault): Promise<void> {
  const { server, disks } = setting
  const untilServing = async () => {
    await setting.start([])
    await eventually(() => tryRequests(server))
  }
  for (const [name, body] of Object.entries(earlier))
    if (body) await prepareBy(server, 'PUT', `/photos/${name}`, body)
  await prepare(server, 'repair', '--watch')
  if (accident === 'rolledBack') {
    await setting.stop()
    for (const disk of disks) copyDisk(disk, `${disk}.earlier`)
    await untilServing()
    await prepare(server, 'repair', '--watch')
  }
  if (othersLeave === 'before') await setting.removeOthers()
  await untilServing()
  await prepareBy(server, 'PUT', '/photos/edited', newest.edited)
  await prepareBy(server, 'PUT', '/photos/added', newest.added)
  await prepareBy(server, 'DELETE', '/photos/deleted')
  if (othersLeave !== 'before') await prepare(server, 'repair', '--watch')
  if (othersLeave === 'after') await setting.removeOthers()
}

/** Returns the new paths of the disks, if they have changed. */
async function causeAccident(setting: Setting, accident: DoubleFault['accident']): Promise<string[]> {
  const { server, disks } = setting
  setting.note(`# The accident: ${accident} (${disks.join(', ')})`)
  switch (accident) {
    case 'copied':
      return disks.map((disk) => {
        const path = server.newDirectory('disk')
        copyDisk(disk, path)
        rmSync(disk, { recursive: true })
        return path
      })
    case 'rolledBack':
      for (const disk of disks) {
        rmSync(disk, { recursive: true })
        renameSync(`${disk}.earlier`, disk)
      }
      break
    case 'exchanged':
      await setting.exchange?.()
      break
    case 'directoryLost':
      await setting.loseDirectory?.()
      break
    default:
      for (const disk of disks) damages[accident](disk, newestText)
  }
  return []
}

function copyDisk(from: string, to: string): void {
  cpSync(from, to, { recursive: true, preserveTimestamps: true })
}

/** Returns the names whose reads fail. Throws a Violation for a wrong answer. */
async function findUnanswered(server: Server, allowed: readonly Photos[]): Promise<string[]> {
  const failed: string[] = []
  for (const name of Object.keys(allowed[0]!)) {
    const { status, text } = await server.request('GET', `/photos/${name}`)
    const body = status === 404 ? undefined : text
    if (status !== 200 && status !== 404) failed.push(name)
    else if (!allowed.some((photos) => photos[name] === body))
      throw new Violation(`Earlier version: a read of ${name} gets ${body ?? 'no object'}`)
  }
  return failed
}

function requireNamed(server: Server, names: readonly string[]): Promise<void> {
  return eventually(async () => {
    const text = (await readAlarms(server)).map(({ message }) => message).join('\n')
    const unnamed = names.find((name) => !text.includes(name))
    return unnamed && `Silence: ${unnamed} is lost, but no alarm names it:\n${text}`
  })
}

/** The backup of a promoted disk must save the new uploads, and keep the generation with the changes that the disk has missed. */
async function checkUncertainBackup(server: Server, target: string): Promise<void> {
  const hadChanges = holdsText([target], newestText)
  const { code, stderr } = await server.admin(...backupWords(server, target), '--keep', '1')
  if (!holdsText([target], laterText)) throw new Violation(`Backup: a promoted disk is not saved: ${stderr}`)
  if (hadChanges && code !== 3) throw new Violation(`Backup: that of an outdated disk exits with ${code}`)
  if (hadChanges && !holdsText([target], newestText))
    throw new Violation('Backup: an uncertain generation has displaced the last certain one')
}
