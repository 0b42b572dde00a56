// Whether a store may open all its volumes and serve all its connections at the same time.
import { formatCount } from '@backpack/command-line'
import { spaceOf } from '@backpack/system'
import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { promisify } from 'node:util'
import { httpLimits } from '../../http/http-limits.js'
import type { Finding } from './finding.js'
import type { Place } from './survey-directory.js'

/** The volume and its index log are always open. */
const filesPerVolume = 2
/** Node's own, the log, the lock and Redis. */
const otherFiles = 100
const connections = Math.ceil(httpLimits.connectionsMax * (1 + httpLimits.spareRatio))
const commandMsMax = 5_000

export async function checkOpenFiles(place: Place, volumeBytesMax: number): Promise<Finding> {
  const { ownerPid, volumes, nearest } = place
  const { freeBytes } = await spaceOf(nearest)
  return judgeOpenFiles({
    limit: (ownerPid === undefined ? undefined : await limitOf(ownerPid)) ?? (await limitHere()),
    volumes: volumes.length,
    volumesOfFullDisk: volumes.length + Math.ceil(freeBytes / volumeBytesMax),
  })
}

/** Pure. */
export function judgeOpenFiles(store: {
  limit: number
  volumes: number
  volumesOfFullDisk: number
}): Finding {
  const { limit, volumes, volumesOfFullDisk } = store
  const check = 'open files'
  const limited =
    limit === Number.POSITIVE_INFINITY ? 'There is no limit' : `The limit is ${formatCount(limit)}`
  const needed = otherFiles + filesPerVolume * volumesOfFullDisk + connections
  const remedy = `Set LimitNOFILE=${2 ** Math.ceil(Math.log2(needed))} in the unit of systemd, or the same with ulimit -n`
  if (limit < otherFiles + filesPerVolume * volumes) {
    return { check, state: 'fail', says: `${limited}: too few for ${formatCount(volumes)} volumes`, remedy }
  }
  const says = `${limited}; a full disk and all connections need ${formatCount(needed)}`
  return limit < needed ? { check, state: 'warn', says, remedy } : { check, state: 'ok', says }
}

/** The limit of a running store. Undefined where there is no /proc, or if the process belongs to somebody else. */
async function limitOf(pid: number): Promise<number | undefined> {
  const text = await readFile(`/proc/${pid}/limits`, 'latin1').catch(() => '')
  const [, soft] = /^Max open files\s+(\S+)/m.exec(text) ?? []
  return soft === undefined ? undefined : toLimit(soft)
}

/** The limit that a store started from here would get. Node raises its limit as far as it may, and its children inherit it. */
async function limitHere(): Promise<number> {
  const { stdout } = await promisify(execFile)('sh', ['-c', 'ulimit -n'], { timeout: commandMsMax })
  return toLimit(stdout.trim())
}

function toLimit(text: string): number {
  return text === 'unlimited' ? Number.POSITIVE_INFINITY : Number(text)
}
