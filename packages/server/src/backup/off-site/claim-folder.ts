// Keeps two backups from writing to one S3 folder. Not every service has conditional writes, so each run first creates an object of its
// own, and then gives up if it lists that of another living run. Of two simultaneous runs, at least one sees the other.
import { CliError } from '@backpack/command-line'
import { detailOf, messageOf } from '@backpack/protocol'
import { anySignal, bootId, pidNamespace, startTicks } from '@backpack/system'
import { hash, randomBytes } from 'node:crypto'
import { hostname } from 'node:os'
import { refuse, TargetInUse } from '../problems.js'
import type { OffSitePlace } from './bucket-files.js'
import { watchStores } from './watch-stores.js'
import type { Claim } from '../claim-directory.js'

export const lockFolder = 'locks/'
const renewEveryMs = 60_000
/** A run on another machine counts as dead when its lock is this old. The holder stops after half of that. */
const staleMs = 600_000
const releaseMsMax = 5_000

/** Refuses a folder that the server keeps in `stores` itself. */
export async function claimFolder(
  { objects, folder, name, signal }: OffSitePlace,
  stores: readonly string[],
): Promise<Claim> {
  const machine = hash('sha256', [hostname(), bootId(), pidNamespace()].join('\n')).slice(0, 16)
  const prefix = folder + lockFolder
  const own = `${prefix}${machine}-${process.pid}-${startTicks(process.pid)}-${randomBytes(4).toString('hex')}`
  const lost = new AbortController()
  const both = anySignal([signal, lost.signal])
  const hasReceived = await watchStores(stores)
  let renewedAtMs = Date.now()
  /** Set while the bucket refuses even the empty lock. */
  let full: CliError | undefined
  const confirm = () => {
    const advice =
      'The service was unreachable, or this process was paused. Run the command again: it resumes.'
    if (Date.now() - renewedAtMs > staleMs / 2)
      lost.abort(full ?? new CliError(`The lock of ${name} has expired`, { advice }))
    both.throwIfAborted()
  }
  const renew = async () => {
    confirm()
    const startedAtMs = Date.now()
    const body = { sizeBytes: 0, open: () => Buffer.alloc(0) }
    await objects.put(own, { body, md5: hash('md5', ''), signal: both }).catch((cause: unknown) => {
      if (detailOf(cause, 'isFull') !== true) throw cause
      const advice =
        'It still has its last complete backup, if it had one. Raise its quota, or free some space.'
      full = new CliError(`The bucket of ${name} is full: ${messageOf(cause)}`, { advice, cause })
      throw full
    })
    full = undefined
    confirm()
    renewedAtMs = startedAtMs
  }
  await renew()
  // A renewal that keeps failing ends in confirm().
  const timer = setInterval(() => void renew().catch(() => undefined), renewEveryMs).unref()
  const release = async () => {
    clearInterval(timer)
    lost.abort()
    await objects.delete(own, AbortSignal.timeout(releaseMsMax)).catch(() => undefined)
  }
  try {
    if (await hasReceived(own.slice(prefix.length)))
      refuse(
        `${name} is on the server that is being backed up`,
        'Each run would copy the previous ones, and all would be lost with the photos. Give the address of another service with --s3-endpoint.',
      )
    const times = new Map<string, number>()
    for await (const entry of objects.list(prefix, signal))
      if ('sizeBytes' in entry) times.set(entry.name, entry.modifiedAtMs ?? Date.now())
    // Both times come from the clock of the service.
    const nowMs = times.get(own) ?? Date.now()
    for (const [lock, atMs] of times) {
      if (lock === own) continue
      const [place, pid, start] = lock.slice(prefix.length).split('-')
      const isAlive = nowMs - atMs < staleMs && (place !== machine || startTicks(Number(pid)) === start)
      if (isAlive)
        throw new TargetInUse(
          `Process ${pid}${place === machine ? '' : ' of another machine'} is writing to ${name}`,
          { advice: 'Wait until it has finished. The lock of a run that has died expires after 10 minutes.' },
        )
      await objects.delete(lock)
    }
  } catch (error) {
    await release()
    throw error
  }
  return { signal: both, confirm, release }
}
