// Refuses a second process on the directory of a local queue. Version 1.0.0 looks only for a file `lock-<pid>-<random>` that
// describes its process in one line. So there is one beside the file of the lock.
import fs from 'node:fs/promises'
import { join } from 'node:path'
import { ClusterError } from '@backpack/protocol'
import { isDiskFull, privateFileMode, ProcessLock, bootId, pidNamespace, startTicks } from '@backpack/system'

const formerFile = /^lock-(\d+)-[0-9a-f]+$/

export class DirectoryLock {
  readonly #lock: ProcessLock
  readonly #formerPath: string

  private constructor(lock: ProcessLock, formerPath: string) {
    this.#lock = lock
    this.#formerPath = formerPath
  }

  /** Throws QUEUE_LOCKED with the owner's pid. */
  static async take(directory: string): Promise<DirectoryLock> {
    const formerPath = (id: string) => join(directory, `lock-${id}`)
    const lockedError = (pid: number) =>
      new ClusterError('QUEUE_LOCKED', `The queue in ${directory} is in use by process ${pid}`, {
        pid,
        directory,
      })
    const own = await ProcessLock.take({
      directory,
      prefix: 'writer',
      lockedError: lockedError,
      onDead: (id) => fs.rm(formerPath(id), { force: true }),
    })
    const lock = new DirectoryLock(own, formerPath(own.id))
    try {
      await lock.#writeFormer()
      const pid = await formerOwner(directory, lock.#formerPath)
      if (pid !== undefined) throw lockedError(pid)
      return lock
    } catch (error) {
      await lock.release()
      throw error
    }
  }

  async release(): Promise<void> {
    await fs.rm(this.#formerPath, { force: true })
    await this.#lock.release()
  }

  /** The file must be complete when it appears. A half-written one would look like the lock of a dead process. */
  async #writeFormer(): Promise<void> {
    const draft = `${this.#formerPath}.new`
    try {
      await fs.writeFile(draft, describeFormerly(process.pid) ?? '', { flag: 'wx', mode: privateFileMode })
      await fs.rename(draft, this.#formerPath)
    } catch (error) {
      await fs.rm(draft, { force: true })
      // Starting on a full disk matters more than keeping out version 1.0.0.
      if (!isDiskFull(error)) throw error
    }
  }
}

/** The pid of a live 1.0.0 process. Removes the files of dead ones. */
async function formerOwner(directory: string, own: string): Promise<number | undefined> {
  for (const name of await fs.readdir(directory)) {
    const pid = Number(formerFile.exec(name)?.[1])
    const path = join(directory, name)
    if (Number.isNaN(pid) || path === own) continue
    if (await isHeld(path, pid)) return pid
    await fs.rm(path, { force: true })
  }
  return undefined
}

async function isHeld(path: string, pid: number): Promise<boolean> {
  try {
    return (await fs.readFile(path, 'utf8')) === describeFormerly(pid)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false
    throw error
  }
}

/** Undefined when there is no such process. */
function describeFormerly(pid: number): string | undefined {
  const start = startTicks(pid)
  if (start === '') return undefined
  return start === 'exists' ? start : `${bootId()} ${pidNamespace()} ${start}`
}
