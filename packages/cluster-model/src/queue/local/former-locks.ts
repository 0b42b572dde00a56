// Every release from 1.0.0 to 1.7.0 marks the local queue that it uses with a file `lock-<pid>-<random>`. From 1.1.0 on, the process
// also has today's lock, with the same id.
import {
  bootId,
  findProcessFiles,
  ifMissing,
  livingOwnerOf,
  pidNamespace,
  startTicks,
} from '@backpack/system'
import { readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'

/** The pid of such a process that is alive. Removes the files of dead ones. The directory may be missing. */
export async function formerQueueOwner(directory: string): Promise<number | undefined> {
  const names = (await readdir(directory).catch(ifMissing)) ?? []
  for (const { id, path } of findProcessFiles({ directory, prefix: 'lock' }, names)) {
    const pid = Number.parseInt(id, 10)
    const isAlive = names.includes(`writer-${id}`)
      ? livingOwnerOf({ id, path: join(directory, `writer-${id}`) }) !== undefined
      : (await readFile(path, 'utf8').catch(ifMissing)) === `${bootId()} ${pidNamespace()} ${startTicks(pid)}`
    if (isAlive) return pid
    await rm(path, { force: true })
  }
  return undefined
}
