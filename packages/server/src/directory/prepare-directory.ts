// Keeps a start from treating the files of another server, store or backup as its own.
import { readModelCopy } from '@backpack/store-client'
import { manualPage } from '@backpack/system'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import {
  dataFiles,
  makeDataDirectory,
  readMember,
  refuseBackupOrMigrated,
  refuseStart,
} from './data-directory.js'
import { surveyDisks } from './survey-disks.js'

export const keepFilesAdvice =
  'Keep its files, because it may have photos that no other disk has. For a new disk, give another directory.'

/** Creates the directory if it is missing. Throws START_REFUSED if it is something else than a server's. */
export async function prepareDirectory(directory: string): Promise<void> {
  await refuseBackupOrMigrated(directory)
  refuseMember(directory)
  await refuseSingleStore(directory)
  await makeDataDirectory(directory)
}

function refuseMember(directory: string): void {
  const member = readMember(directory)
  if (member === undefined) return
  refuseStart(
    `${directory} belongs to a cluster, and alone it would split that cluster`,
    `Start it with --zookeeper ${member.zookeeper} --advertise ${member.machine.host} and --redis.`,
  )
}

async function refuseSingleStore(directory: string): Promise<void> {
  const has = (file: string) => existsSync(join(directory, file))
  if (!has(dataFiles.model) && has(dataFiles.store)) {
    if (has(dataFiles.modelCopy)) await refuseForeignCopy(directory)
    refuseStart(
      `${directory} is a single store, and as a server it would look empty`,
      [
        `Serve it as it is:   backpack serve ${directory}`,
        `or make it the first store of a server:   mv ${directory} ${directory}-old && mkdir ${directory} && mv ${directory}-old ${join(directory, 'store-1')}`,
      ].join('\n'),
    )
  }
}

/** With a new model, its private photos would be in an open bucket. `others` may be further disks of its server. */
export async function refuseForeignCopy(path: string, others: readonly string[] = []): Promise<never> {
  const copy = await readModelCopy(path).catch(() => undefined)
  if (typeof copy === 'object' && copy.nodes === null)
    refuseStart(
      `${path} belongs to a cluster in ZooKeeper, and is not one of this machine's disks`,
      `${keepFilesAdvice}\nUnless the disk was removed from that cluster, start with the cluster's --zookeeper and --root.`,
    )
  const { successor, takeoverCommand } = await surveyDisks([path, ...others])
  const advice =
    successor === undefined
      ? `If that server's data directory is not mounted, mount it. If it is lost: ${takeoverCommand}`
      : `${successor} has taken over, and is now the data directory. To reuse the other disks, see ${manualPage('server/recovery.md')}.`
  refuseStart(describeForeignCopy(path), `${keepFilesAdvice}\n${advice}`)
}

export function describeForeignCopy(path: string): string {
  return `${path} has a copy of another server's photos, buckets and keys`
}
