// The outages that only a cluster can have, and the rule for the readiness of its machines.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { MemberProcess } from './member-process.js'
import { block, fillSpool, type Outage, outages, prepare, tryRequest, tryRequests } from './outages.js'

export interface Scene {
  /** The machine that is elected to send the alerts. */
  readonly sender: MemberProcess
  /** Either of the two may be the sender. */
  readonly victim: MemberProcess
  readonly other: MemberProcess
  readonly disksOfVictim: readonly string[]
}

export interface ClusterOutage extends Outage {
  /** The machine that the fault does not touch. Undefined if they share the fault. */
  readonly faultless?: MemberProcess
}

type Begin = (scene: Scene) => Promise<ClusterOutage> | ClusterOutage

const onVictim =
  (name: keyof typeof outages): Begin =>
  async ({ victim, other, disksOfVictim }) => ({
    ...(await outages[name](victim, disksOfVictim)),
    faultless: other,
  })

export const clusterOutages: Record<string, Begin> = {
  /** ZooKeeper loses its majority with the machine that sends the alerts. */
  async senderAndZooKeeperDead({ sender, victim, other }) {
    const survivor = sender === victim ? other : victim
    survivor.setLink('ZooKeeper', 'refused')
    await Promise.all([sender.stop('SIGKILL'), sender.place.redis.kill()])
    const end = () => {
      survivor.setLink('ZooKeeper', 'none')
      return sender.start()
    }
    return { attempt: () => tryRequests(survivor), end }
  },

  spoolFull: onVictim('spoolFull'),

  clockWrong({ victim, other }) {
    victim.setClock(20 * 60_000)
    return { attempt: () => tryRequests(victim), end: () => victim.setClock(0), faultless: other }
  },

  /** The machine hears from the stores that the keys have changed, but cannot read them. */
  async configurationOutdated({ victim, other }) {
    await prepare(other, 'key', 'create', 'leaked', '--bucket', 'photos')
    victim.setLink('ZooKeeper', 'refused')
    await other.admin('key', 'revoke', 'leaked')
    return {
      attempt: () => tryRequests(victim),
      end: () => victim.setLink('ZooKeeper', 'none'),
      faultless: other,
    }
  },

  allSpoolsFull({ victim, other }) {
    const ends = [victim, other].map(fillSpool)
    return { attempt: () => tryRequests(victim), end: () => ends.map((end) => end()) }
  },

  allSpoolsUnwritable({ victim, other }) {
    const ends = [victim, other].map(({ directory }) => block(join(directory, 'spool')))
    const attempt = async () => (await Promise.all([victim, other].map(tryRequests))).find(Boolean)
    return { attempt, end: () => ends.map((end) => end()) }
  },

  async nightlyBackupFails({ victim, other }) {
    const target = victim.newDirectory('target')
    const unblock = block(target)
    await victim.restart('--backup-to', target)
    return {
      attempt: () => (existsSync(join(target, 'backup.json')) ? undefined : 'the nightly backup is not made'),
      end() {
        unblock()
        return victim.admin('backup', victim.directory, target)
      },
      faultless: other,
    }
  },

  spoolUnwritable: onVictim('spoolUnwritable'),
  originUnmounted: onVictim('originUnmounted'),
  backupDamaged: onVictim('backupDamaged'),
  receiverRefuses: onVictim('receiverRefuses'),
  diskUnwritable: onVictim('diskUnwritable'),
  erasureFails: onVictim('erasureFails'),
  dataDirectoryHangs: onVictim('dataDirectoryHangs'),
  targetHangs: onVictim('targetHangs'),
  crashLoop: onVictim('crashLoop'),
}

/** A proxy must avoid a machine whose clients fail if a faultless one can serve them, and must always find the reads that still work. */
export async function findWrongReadiness(
  running: readonly MemberProcess[],
  faultless: readonly MemberProcess[],
): Promise<string | undefined> {
  const observe = async (machine: MemberProcess) => {
    const [failure, readFailure, listFailure] = await Promise.all([
      tryRequests(machine),
      tryRequest(machine, 'GET', '/photos/large'),
      tryRequest(machine, 'GET', '/photos'),
    ])
    return {
      machine,
      failure,
      reads: (readFailure ?? listFailure) === undefined,
      isReady: await machine.isReady(),
    }
  }
  const all = await Promise.all(running.map(observe))
  const working = all.filter(({ machine, failure }) => faultless.includes(machine) && failure === undefined)
  const unused = working.find(({ isReady }) => !isReady)
  if (unused)
    return `Readiness: ${unused.machine.name} has no fault and serves every request, but is not ready`
  const failing = all.find(({ failure, isReady }) => isReady && failure !== undefined)
  if (failing && working.length > 0)
    return `Readiness: ${failing.machine.name} is ready beside a faultless machine, although ${failing.failure}`
  const reading = all.find(({ reads }) => reads)
  return reading && !all.some(({ isReady }) => isReady)
    ? `Readiness: no machine is ready, although ${reading.machine.name} serves reads`
    : undefined
}
