// The smallest copy of a shard determines its capacity, so a new copy that fills up would stop the uploads of all others.
import type { Shard } from '@backpack/cluster-model'
import type { Place } from '@backpack/coordinator/internal'
import { formatBytes } from '@backpack/system'
import { existsSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { refuseStart } from '../directory/data-directory.js'
import { roomOf } from './add-places.js'
import { hasVolumes } from './check-places.js'
import { queryStats } from './query-stats.js'

const statsMsMax = 3_000

export interface NewCopy extends Place {
  readonly shard: Shard
}

/** Copies on one file system share its room. Changes nothing. Throws START_REFUSED. */
export async function checkRoom(copies: readonly NewCopy[]): Promise<void> {
  const takenBytes = new Map<string, number>()
  for (const { shard, ...copy } of copies) {
    const disk = await measure(copy)
    if (disk === undefined) continue
    const neededBytes = await bytesToCopy(shard)
    const before = takenBytes.get(disk.id) ?? 0
    if (before + neededBytes > disk.roomBytes)
      refuseStart(
        `${copy.place} has no room for the photos of shard ${shard.id}: they need ${formatBytes(neededBytes)}, and it can take ${formatBytes(disk.roomBytes - before)}`,
        'Check that its disk is mounted, or give a larger one. `backpack disk list` shows what each disk holds.',
      )
    takenBytes.set(disk.id, before + neededBytes)
  }
}

/** A store with photos is being merged, and may have most of the shard already. For a local one, the room is therefore unknown. */
async function measure({ place, isLocal }: Place): Promise<{ id: string; roomBytes: number } | undefined> {
  if (!isLocal) {
    const [report] = await reportsOf([{ id: place, url: place }])
    const { availableBytes, usedBytes = 0 } = report?.figures ?? {}
    return availableBytes === undefined ? undefined : { id: place, roomBytes: availableBytes + usedBytes }
  }
  if (hasVolumes(place)) return undefined
  // A store in the data directory is created only after the checks.
  let path = place
  while (!existsSync(path)) path = dirname(path)
  return { id: String(statSync(path).dev), roomBytes: await roomOf(path) }
}

/** The recorded size lags, and includes trash and garbage, which are not copied. It counts only while a store does not respond. */
async function bytesToCopy({ nodes, currentBytes }: Shard): Promise<number> {
  const figures = (await reportsOf(nodes)).map((report) => report.figures)
  const isSilent = figures.length < nodes.length
  const sizes = figures.map(({ usedBytes, deletedSpace }) => {
    const deletedBytes = deletedSpace.retainedBytes + deletedSpace.garbageBytes
    return Math.max(usedBytes, isSilent ? currentBytes : 0) - deletedBytes
  })
  return sizes.length === 0 ? currentBytes : Math.max(...sizes)
}

async function reportsOf(nodes: Parameters<typeof queryStats>[0]) {
  return [...(await queryStats(nodes, AbortSignal.timeout(statsMsMax), statsMsMax)).values()]
}
