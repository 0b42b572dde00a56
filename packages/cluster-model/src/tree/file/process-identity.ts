// The names by which all releases know the processes that write to a tree's file: `<pid>-<start>-<place>-<random>`. The start time
// shows whether the pid was reused. The place identifies the host, boot and namespace in which the pid is valid.
import { createHash, randomBytes } from 'node:crypto'
import { hostname } from 'node:os'
import { bootId, pidNamespace, startTicks } from '@backpack/system'

/** Matches such a name. It has no anchors. */
export const identityPattern = /(\d{1,10})-(\w+)-([0-9a-f]{12})-([0-9a-f]{12})/

/** A new name at each call. `ending` has up to 12 hexadecimal digits. The random part ends with them. */
export function newIdentity(ending = ''): string {
  const random = randomBytes(6).toString('hex').slice(ending.length)
  return `${process.pid}-${ownStart()}-${ownPlace}-${random}${ending}`
}

export function pidOf(identity: string): number {
  return Number.parseInt(identity, 10)
}

/** 'foreign': the process is of another host, boot or container, so nothing is known about it. */
export function livenessOf(identity: string): 'alive' | 'dead' | 'foreign' {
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

/** All releases hash the boot id with its line feed. */
function describePlace(): string {
  const boot = bootId()
  const components = [hostname(), boot === '' ? '' : `${boot}\n`, pidNamespace()]
  return createHash('sha256').update(components.join('\n')).digest('hex').slice(0, 12)
}

/** 'none': there is no such process. */
function startOf(pid: number): string {
  return startTicks(pid) || 'none'
}
