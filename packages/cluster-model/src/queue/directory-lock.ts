// Refuses a second process on the directory of a local queue. Earlier releases look only for a file `lock-<pid>-<random>` that
// describes its process in one line. So there is one beside the file of the lock.
import fs from 'node:fs'
import { join } from 'node:path'
import { ClusterError } from '@backpack/protocol'
import { privateFileMode, ProcessLock } from '@backpack/system'

const formerFile = /^lock-(\d+)-[0-9a-f]+$/

export class DirectoryLock {
  readonly #lock: ProcessLock
  readonly #formerPath: string

  private constructor(lock: ProcessLock, formerPath: string) {
    this.#lock = lock
    this.#formerPath = formerPath
  }

  /** Throws QUEUE_LOCKED with the owner's pid. */
  static take(directory: string): DirectoryLock {
    const formerPath = (id: string) => join(directory, `lock-${id}`)
    const lockedError = (pid: number) =>
      new ClusterError('QUEUE_LOCKED', `The queue in ${directory} is in use by process ${pid}`, {
        pid,
        directory,
      })
    const own = ProcessLock.take({
      directory,
      prefix: 'writer',
      refusal: lockedError,
      onDead: (id) => fs.rmSync(formerPath(id), { force: true }),
    })
    const lock = new DirectoryLock(own, formerPath(own.id))
    try {
      lock.#writeFormer()
      const pid = formerOwner(directory, lock.#formerPath)
      if (pid !== undefined) throw lockedError(pid)
      return lock
    } catch (error) {
      lock.release()
      throw error
    }
  }

  release(): void {
    fs.rmSync(this.#formerPath, { force: true })
    this.#lock.release()
  }

  /** The file must be complete when it appears. A half-written one would look like the lock of a dead process. */
  #writeFormer(): void {
    const draft = `${this.#formerPath}.new`
    fs.writeFileSync(draft, describeFormerly(process.pid) ?? '', { flag: 'wx', mode: privateFileMode })
    fs.renameSync(draft, this.#formerPath)
  }
}

/** The pid of a live process of an earlier release. Removes the files of dead ones. */
function formerOwner(directory: string, own: string): number | undefined {
  for (const name of fs.readdirSync(directory)) {
    const pid = Number(formerFile.exec(name)?.[1])
    const path = join(directory, name)
    if (Number.isNaN(pid) || path === own) continue
    if (isHeld(path, pid)) return pid
    fs.rmSync(path, { force: true })
  }
  return undefined
}

function isHeld(path: string, pid: number): boolean {
  try {
    return fs.readFileSync(path, 'utf8') === describeFormerly(pid)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false
    throw error
  }
}

/** Undefined when there is no such process. */
function describeFormerly(pid: number): string | undefined {
  try {
    const stat = fs.readFileSync(`/proc/${pid}/stat`, 'latin1')
    // Field 22 of proc(5) stat is the start time. It shows whether a pid was reused.
    const startTicks = stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19]
    const boot = fs.readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').trim()
    return `${boot} ${fs.readlinkSync('/proc/self/ns/pid')} ${startTicks}`
  } catch {
    return existsWithoutProc(pid) ? 'exists' : undefined
  }
}

function existsWithoutProc(pid: number): boolean {
  if (fs.existsSync('/proc/self/stat')) return false
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}
