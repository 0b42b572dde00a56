// How a single server takes part in a double fault.
import type { DoubleFault, Setting } from './double-faults.js'
import { commandsIn } from './follow-remedies.js'
import type { Site } from './site.js'
import { Violation } from './violation.js'

/** Undefined if the server lacks the disks for this fault. After a restore or a takeover, a disk shares the fate of the data directory. */
export function settingOf(site: Site, { accident, areOthersLost }: DoubleFault): Setting | undefined {
  const isInside = ({ place }: { place: string }) => `${place}/`.startsWith(`${site.directory}/`)
  // The first disk is the one to leave, because advice that does not look at the disks would name it.
  const all = site.disks.toSorted((one, other) => Number(isInside(one)) - Number(isInside(other)))
  const struck = all.filter((disk) => disk === all.findLast(({ shard }) => shard === disk.shard))
  const others = all.filter((disk) => !struck.includes(disk))
  const movesDisks = ['copied', 'rolledBack', 'exchanged', 'directoryLost'].includes(accident)
  if ((movesDisks ? all : others).some(isInside)) return undefined
  if (accident === 'exchanged' && new Set(others.map(({ shard }) => shard)).size < struck.length)
    return undefined
  const start = async (disks: string[]) => {
    const { promotions } = site
    if (!(await site.start({ disks })))
      throw new Violation(`Remedies: the server does not start: ${site.refusal}`)
    if (disks.length > 0) await site.readDisks()
    return site.promotions > promotions
  }
  return {
    server: site,
    disks: struck.map(({ place }) => place),
    otherDisks: others.map(({ place }) => place),
    note: (line) => site.note(line),
    stop: () => site.stop(),
    start,
    async removeOthers() {
      for (const disk of others) await (areOthersLost ? site.lose(disk) : site.unmount(disk))
    },
    async returnOthers() {
      await site.mountAll()
      await start([])
      return site.missing.map(({ place }) => place)
    },
    async exchange() {
      await site.mountAll()
      for (const disk of struck) await site.unmount(disk)
    },
    loseDirectory: () => loseDirectory(site),
  }
}

async function loseDirectory(site: Site): Promise<void> {
  await site.mountAll()
  site.directory = site.newDirectory('data')
  await site.start({ disks: site.disks.map(({ place }) => place) })
  const words = commandsIn(site.refusal ?? '')
    .at(-1)
    ?.split(' ')
  if (words === undefined)
    throw new Violation('Remedies: a start without the data directory advises no command')
  const { stdout, stderr } = await site.run(...words)
  const directory = /^ +backpack start (\S+)/m.exec(stdout + stderr)?.[1]
  if (directory === undefined)
    throw new Violation(`Remedies: the advised command leads to no start: ${stderr}`)
  site.directory = directory
  await site.readDisks()
}
