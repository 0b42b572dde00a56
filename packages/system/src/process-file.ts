// A file `<prefix>-<pid>-<random>` that shows whether the process that made it is alive: also to other containers, in a copy of the
// directory, and after a power cut. All writes use the thread pool, because daemons also make such files while they serve, and the disk can
// begin to hang at any moment.
import { isShortage } from '@backpack/protocol'
import { spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { hostname } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { isDiskFull } from './disk-space.js'
import { privateFileMode } from './private-files.js'
import { Sequence } from './sequence.js'
import fs from 'node:fs'

const heartbeatMs = 5_000
/** If nothing else tells whether an owner is alive, it counts as dead when it did not touch its file for this long. */
const staleMs = 30_000
const commandMsMax = 5_000
/** What startTicks() returns for a living process on a system without /proc. */
const unknownStart = 'exists'

/**
 * Flags of open(2) that Node has no names for. `hold` locks a file until it is closed. With `probe`, opening a locked file fails with
 * `heldCode`. On Windows every open handle counts as a lock.
 */
const lockingOpens: Partial<Record<NodeJS.Platform, { hold: number; probe: number; heldCode: string }>> = {
  // O_EXLOCK, and O_SHLOCK.
  darwin: { hold: 0x20 | fs.constants.O_NONBLOCK, probe: 0x10 | fs.constants.O_NONBLOCK, heldCode: 'EAGAIN' },
  // UV_FS_O_EXLOCK, which shares the file with nobody.
  win32: { hold: 0, probe: 0x1000_0000, heldCode: 'EBUSY' },
}

interface Owner {
  readonly pid: number
  /** The host, boot and pid namespace for which the pid is valid. */
  readonly place: string
  /** When the process started, in clock ticks since boot. It distinguishes the owner from a later process with the same pid. */
  readonly startTicks: string
  /** The inode of the file. In a copy of the directory it does not match. */
  readonly file?: string
  /** Whether the owner holds a lock on the file. Then every process of this machine can see whether it is alive, also in a container. */
  readonly flocked?: boolean
}

interface LockedFile {
  readonly fd: number
  readonly flocked: boolean
}

export interface ProcessFilePlace {
  readonly directory: string
  /** The prefix of the file names, without the dash. */
  readonly prefix: string
}

/** The ids of this process's files that it released while their disk was gone. When the disk returns, they have no owner. */
const leftBehind = new Set<string>()
/** The attempts of this process to lock each directory. They take turns, so that one of them succeeds. */
const attempts = new Map<string, Sequence>()

export interface ProcessLockOptions extends ProcessFilePlace {
  /** Called with the pid of a living owner. Returns the error to throw. */
  readonly lockedError: (pid: number) => Error
}

export class ProcessFile {
  /** `<pid>-<random>`, as in the name of the file. */
  readonly id: string
  readonly path: string
  readonly #fd: number
  readonly #isLocked: boolean
  readonly #writes = new Sequence()
  #heartbeat: NodeJS.Timeout | undefined
  /** The content of the file, as long as the disk has no room for it. */
  #unwritten: string | undefined
  #releasing: Promise<void> | undefined
  #isTouching = false
  #onLost: (() => void) | undefined

  private constructor({ id, path }: FoundProcessFile, { fd, flocked }: LockedFile) {
    this.id = id
    this.path = path
    this.#fd = fd
    this.#isLocked = flocked
  }

  /** The file is complete when it appears, and survives a power cut as a whole or not at all. On a full disk it is empty. */
  static async create({ directory, prefix }: ProcessFilePlace): Promise<ProcessFile> {
    const id = `${process.pid}-${randomBytes(4).toString('hex')}`
    const path = join(directory, `${prefix}-${id}`)
    // If a killed process or a power cut left half of it, nobody could tell whether the owner is alive.
    const draft = `${path}.tmp`
    const file = new ProcessFile({ id, path }, await createLocked(draft))
    try {
      file.#unwritten = JSON.stringify({
        ...describe(process.pid),
        file: inodeOf(draft),
        flocked: file.#isLocked,
      })
      await file.#write()
      await fs.promises.rename(draft, path)
    } catch (error) {
      await promisify(fs.close)(file.#fd)
      await fs.promises.rm(draft, { force: true })
      throw error
    }
    file.#heartbeat = setInterval(() => void file.#touch(), heartbeatMs).unref()
    return file
  }

  /** Sets the function that is called if another process considered this one dead and removed its file. */
  onLost(listener: () => void): void {
    this.#onLost = listener
  }

  /** Idempotent, and never rejects. */
  release(): Promise<void> {
    clearInterval(this.#heartbeat)
    // A write that is in flight still needs the descriptor.
    this.#releasing ??= this.#writes.run(async () => {
      await fs.promises.unlink(this.path).catch(() => leftBehind.add(this.id))
      await promisify(fs.close)(this.#fd).catch(() => undefined)
    })
    return this.#releasing
  }

  async #write(): Promise<void> {
    const text = this.#unwritten
    if (text === undefined) return
    try {
      const writtenBytes = await new Promise<number>((done, fail) => {
        fs.write(this.#fd, text, 0, (error, bytes) => (error ? fail(error) : done(bytes)))
      })
      await promisify(fs.fsync)(this.#fd)
      if (writtenBytes === Buffer.byteLength(text)) this.#unwritten = undefined
    } catch (error) {
      // Only a lock of the system shows that an empty file has an owner.
      if (!isDiskFull(error) || !this.#isLocked) throw error
    } finally {
      if (this.#unwritten !== undefined) await promisify(fs.ftruncate)(this.#fd, 0)
    }
  }

  async #touch(): Promise<void> {
    // On a disk that hangs, each heartbeat would take another thread of the pool.
    if (this.#isTouching) return
    this.#isTouching = true
    const now = new Date()
    const isLost = await promisify(fs.utimes)(this.path, now, now).then(
      () => false,
      (error: NodeJS.ErrnoException) => error.code === 'ENOENT',
    )
    if (this.#releasing !== undefined) return
    if (isLost) this.#onLost?.()
    // After a failure, the next heartbeat tries again.
    else await this.#writes.run(() => this.#write()).catch(() => undefined)
    this.#isTouching = false
  }
}

export interface FoundProcessFile {
  readonly path: string
  /** `<pid>-<random>`. */
  readonly id: string
}

/** Lists the complete process files among the `names` of the directory. */
export function findProcessFiles(
  { directory, prefix }: ProcessFilePlace,
  names: readonly string[] = fs.readdirSync(directory),
): FoundProcessFile[] {
  return names.flatMap((name) => {
    const id = name.slice(prefix.length + 1)
    return name.startsWith(`${prefix}-`) && /^\d+-[0-9a-f]+$/.test(id)
      ? { path: join(directory, name), id }
      : []
  })
}

/** The paths of the temporary files of processes that died while creating their process file. */
export function findLeftDrafts(place: ProcessFilePlace, names: readonly string[]): string[] {
  const drafted = names.flatMap((name) => /^(.*)\.tmp$/.exec(name)?.[1] ?? [])
  return findProcessFiles(place, drafted)
    .map(({ path }) => `${path}.tmp`)
    .filter((path) => !isFresh(path))
}

/** The pid of the process that made the file, if it is alive. Frequent callers can pass an `isHeld` that caches its results. */
export function livingOwnerOf({ path, id }: FoundProcessFile, isHeld = isFlocked): number | undefined {
  const owner = leftBehind.has(id) ? undefined : readOwner(path, id)
  if (owner !== 'empty') return owner !== undefined && isAlive(owner, path, isHeld) ? owner.pid : undefined
  const pid = Number.parseInt(id, 10)
  return (isHeld(path) ?? (isFresh(path) && startTicks(pid) !== '')) ? pid : undefined
}

/** Returns undefined if the file is gone. It is empty on a full disk, and after a power cut. Of a damaged one only the pid is known. */
function readOwner(path: string, id: string): Owner | 'empty' | undefined {
  try {
    const text = fs.readFileSync(path, 'utf8').replaceAll('\0', '')
    return text === '' ? 'empty' : (JSON.parse(text) as Owner)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    if (isShortage(error)) throw error
    return { pid: Number.parseInt(id, 10), place: '', startTicks: '' }
  }
}

function isAlive(owner: Owner, path: string, isHeld: typeof isFlocked): boolean {
  const here = describe(owner.pid)
  const samePlace = owner.place === here.place
  if (samePlace && (here.startTicks === '' || here.startTicks !== owner.startTicks)) return false
  const sameMachine = samePlace || (bootOf(owner) !== '' && bootOf(owner) === bootOf(here))
  const isCopy = sameMachine && owner.file !== undefined && owner.file !== inodeOf(path)
  if (samePlace && here.startTicks !== unknownStart) return !isCopy
  // The pid proves nothing here: it is from another namespace, or may have been reused. The lock comes before the heartbeat, which
  // also stops in a debugger and while a laptop sleeps.
  const mayBeHere = sameMachine || bootOf(here) === ''
  const held = mayBeHere && owner.flocked === true ? isHeld(path) : undefined
  // A Mac changes its host name with the network. So a lock counts under any name, but its absence does not.
  if (held === true || (held === false && sameMachine)) return held
  return !isCopy && isFresh(path)
}

function isFresh(path: string): boolean {
  const stat = fs.statSync(path, { throwIfNoEntry: false })
  return stat !== undefined && Date.now() - stat.mtimeMs < staleMs
}

/** Not the device: its number can differ between two mounts of one file system, and then a living owner would count as dead. */
function inodeOf(path: string): string | undefined {
  return fs.statSync(path, { throwIfNoEntry: false, bigint: true })?.ino.toString()
}

/** Whether a process holds a lock on the file. Undefined if this cannot be found out. On Linux it runs a command. */
export function isFlocked(path: string): boolean | undefined {
  const locking = lockingOpens[process.platform]
  let fd: number
  try {
    fd = fs.openSync(path, locking?.probe ?? 'r')
  } catch (error) {
    return locking !== undefined && (error as NodeJS.ErrnoException).code === locking.heldCode
      ? true
      : undefined
  }
  try {
    if (locking !== undefined) return false
    // Several processes may check at once, so none may block the others.
    const result = flock(fd, '-s')
    return result === 'unknown' ? undefined : result === 'held'
  } finally {
    fs.closeSync(fd)
  }
}

/** Creates a file, and locks it if the file system can. */
async function createLocked(path: string): Promise<LockedFile> {
  const { O_WRONLY, O_CREAT, O_EXCL } = fs.constants
  const locking = lockingOpens[process.platform]
  let fd: number
  try {
    fd = await promisify(fs.open)(path, O_WRONLY | O_CREAT | O_EXCL | (locking?.hold ?? 0), privateFileMode)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOTSUP') throw error
    return { fd: await promisify(fs.open)(path, 'w', privateFileMode), flocked: false }
  }
  // Others rely on the lock only if the owner has seen that it works.
  return { fd, flocked: locking === undefined ? flock(fd, '-x') === 'taken' : isFlocked(path) === true }
}

/**
 * The command flock(1) inherits the open file and takes the lock for it. The lock stays after the command has ended, until this
 * process closes the file or dies. 'unknown': there is no such command, or the file system has no locks.
 */
function flock(fd: number, kind: '-x' | '-s'): 'taken' | 'held' | 'unknown' {
  const { status } = spawnSync('flock', [kind, '-n', '3'], {
    stdio: ['ignore', 'ignore', 'ignore', fd],
    timeout: commandMsMax,
  })
  return status === 0 ? 'taken' : status === 1 ? 'held' : 'unknown'
}

function describe(pid: number): Owner {
  return { pid, place: `${hostname()} ${bootId()} ${pidNamespace()}`, startTicks: startTicks(pid) }
}

function bootOf({ place }: Owner): string {
  return place.split(' ').at(-2) ?? ''
}

export function bootId(): string {
  try {
    return fs.readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
  } catch (error) {
    if (isShortage(error)) throw error
    return ''
  }
}

export function pidNamespace(): string {
  try {
    return fs.readlinkSync('/proc/self/ns/pid')
  } catch {
    return ''
  }
}

/** Returns field 22 of proc(5) stat. Without /proc it returns 'exists'. If the process does not exist, it returns ''. */
export function startTicks(pid: number): string {
  try {
    const stat = fs.readFileSync(`/proc/${pid}/stat`, 'latin1')
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    // A zombie has ended. It only waits for its parent.
    return fields[0] === 'Z' || fields[0] === 'X' ? '' : (fields[19] ?? '')
  } catch (readError) {
    // A lack of descriptors says nothing about the process, and a living owner must not lose its lock.
    if (isShortage(readError)) throw readError
    if (fs.existsSync('/proc/self/stat')) return ''
    try {
      process.kill(pid, 0)
      return unknownStart
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === 'EPERM' ? unknownStart : ''
    }
  }
}

/**
 * Lets one process at a time write to a directory. Node has no flock(2), so every process first makes its own file, and only then checks
 * whether the owner of another one is alive. So if two start at once, at most one proceeds. The files of dead owners are removed, so that
 * a killed process can be replaced at once.
 */
export class ProcessLock {
  readonly #file: ProcessFile

  private constructor(file: ProcessFile) {
    this.#file = file
  }

  /** Throws what `lockedError` returns. */
  static async take(options: ProcessLockOptions): Promise<ProcessLock> {
    const directory = resolve(options.directory)
    const sequence = attempts.get(directory) ?? new Sequence()
    attempts.set(directory, sequence)
    const attempt = sequence.run(() => ProcessLock.#take(options))
    const { idle } = sequence
    await idle
    if (sequence.idle === idle) attempts.delete(directory)
    return attempt
  }

  static async #take(options: ProcessLockOptions): Promise<ProcessLock> {
    const lock = new ProcessLock(await ProcessFile.create(options))
    try {
      await lock.#refuseOthers(options)
      return lock
    } catch (error) {
      await lock.release()
      throw error
    }
  }

  /** Returns the pid of the process that writes to the directory, if there is one. Changes nothing. */
  static ownerOf(place: ProcessFilePlace): number | undefined {
    for (const found of findProcessFiles(place)) {
      const pid = livingOwnerOf(found)
      if (pid !== undefined) return pid
    }
    return undefined
  }

  /** `<pid>-<random>`, as in the name of the file. */
  get id(): string {
    return this.#file.id
  }

  /**
   * Sets the function that is called if another process considered this one dead and removed its file. This process must then stop
   * writing.
   */
  onLost(listener: () => void): void {
    this.#file.onLost(listener)
  }

  /** Idempotent, and never rejects. */
  release(): Promise<void> {
    return this.#file.release()
  }

  async #refuseOthers({ lockedError, ...place }: ProcessLockOptions): Promise<void> {
    const names = fs.readdirSync(place.directory)
    for (const path of findLeftDrafts(place, names)) await fs.promises.rm(path, { force: true })
    for (const found of findProcessFiles(place, names)) {
      if (found.id === this.id) continue
      const pid = livingOwnerOf(found)
      if (pid !== undefined) throw lockedError(pid)
      await fs.promises.rm(found.path, { force: true })
    }
  }
}
