// The names by which all releases know the processes that write to a tree's file: `<pid>-<start>-<place>-<random>`. The start time
// shows whether the pid was reused. The place identifies the host, boot and namespace in which the pid is valid.
import { createHash, randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { hostname } from 'node:os'
import { basename, dirname } from 'node:path'

/** Matches such a name. It has no anchors. */
export const identityPattern = /(\d{1,10})-(\w+)-([0-9a-f]{12})-([0-9a-f]{12})/

/** A new name at each call. `ending` has up to 12 hexadecimal digits. The random part ends with them. */
export function newIdentity(ending = ''): string {
  const random = randomBytes(6).toString('hex').slice(ending.length)
  return `${process.pid}-${ownStart()}-${ownPlace}-${random}${ending}`
}

/** The identities in the file names `<path>.<kind>-<identity>`. */
export function identitiesBeside(path: string, kind: 'lock' | 'tmp' | 'owner'): string[] {
  const prefix = `${basename(path)}.${kind}-`
  return fs
    .readdirSync(dirname(path))
    .filter((name) => name.startsWith(prefix))
    .map((name) => name.slice(prefix.length))
    .filter((identity) => identityPattern.exec(identity)?.[0] === identity)
}

export function pidOf(identity: string): number {
  return Number.parseInt(identity, 10)
}

/** 'foreign': the process is of another host, boot or container, so nothing is known about it. */
export function lifeOf(identity: string): 'alive' | 'dead' | 'foreign' {
  const [, pid, start, place] = identityPattern.exec(identity) ?? []
  if (place !== ownPlace) return 'foreign'
  const present = Number(pid) === process.pid ? ownStart() : startOf(Number(pid))
  return present === start ? 'alive' : 'dead'
}

const ownPlace = describePlace()
let knownOwnStart: string | undefined

/** Read only once, because it does not change and every edit needs it. */
function ownStart(): string {
  knownOwnStart ??= startOf(process.pid)
  return knownOwnStart
}

function describePlace(): string {
  const components = [
    hostname(),
    readOr('', () => fs.readFileSync('/proc/sys/kernel/random/boot_id', 'utf8')),
    readOr('', () => fs.readlinkSync('/proc/self/ns/pid')),
  ]
  return createHash('sha256').update(components.join('\n')).digest('hex').slice(0, 12)
}

/**
 * The start time in ticks since the boot, from proc(5) stat. 'none': there is no such process. Without /proc, 'exists': there is
 * one.
 */
function startOf(pid: number): string {
  try {
    const stat = fs.readFileSync(`/proc/${pid}/stat`, 'latin1')
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    // A zombie has ended. It only waits for its parent.
    return fields[0] === 'Z' || fields[0] === 'X' ? 'none' : (fields[19] ?? 'none')
  } catch {
    return fs.existsSync('/proc/self/stat') || !exists(pid) ? 'none' : 'exists'
  }
}

function exists(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}

function readOr(otherwise: string, read: () => string): string {
  try {
    return read()
  } catch {
    return otherwise
  }
}
