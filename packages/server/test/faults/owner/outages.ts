// Faults that make requests or background work fail until the owner steps in. They befall a server or a machine of a cluster, and use
// a bucket and a backup target of their own.
import type { CommandResult } from '@backpack/test-cluster/run-command'
import { canMount, mountFreezableDisk } from '@backpack/test-cluster/small-disk'
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { EventReceiver } from '../../admin/event-receiver.js'
import { flipBitOf, holdsText } from './disk-contents.js'
import { eventually, type FindFault, Violation } from './violation.js'

export type FreezableDisk = ReturnType<typeof mountFreezableDisk>

export interface Server {
  readonly directory: string
  /** The file system of the data directory, if it can be frozen. */
  readonly dataDisk: FreezableDisk | undefined
  /** Runs a command for this server. */
  admin(...words: string[]): Promise<CommandResult>
  /** The status is 0 if there is no complete response. */
  request(method: string, path: string, body?: string): Promise<{ status: number; text: string }>
  newDirectory(kind: string): string
  /** The options of `backpack start` last until the next start. */
  restart(...options: string[]): Promise<unknown>
  /** Kills the server, and starts it again as systemd would. */
  crash(): Promise<unknown>
}

export interface Outage {
  /** Tries the requests or the work, or looks whether the work has been done. It never asks the server how it is doing. */
  readonly attempt: FindFault
  readonly end: () => unknown
  /** Also called if a rule is broken, because a process that waits for a frozen disk cannot be killed. */
  readonly thaw?: () => Promise<void>
}

/** An earlier accident can prevent the preparation of an outage. */
export class NotPrepared extends Error {}

const bucket = 'outage'
/** With the shortened limits, it needs the spool. */
const largeBody = 'x'.repeat(100_000)
const text = '<photo of the outage>'
const crashEveryMs = 30_000

/** Each begins an outage. `disks` are the directories of the server's stores. */
export const outages = {
  /** Clients ask for a photo that has not been moved yet. */
  async originUnmounted(server) {
    const end = await unmountOrigin(server)
    return { attempt: () => tryRequest(server, 'GET', `/${bucket}/last`), end }
  },

  /** No client notices it. */
  async moveStopped(server, disks) {
    const end = await unmountOrigin(server)
    return { attempt: () => (holdsText(disks, text) ? undefined : 'the move does not finish'), end }
  },

  /** Only an earlier generation has the damaged photos, so no run can repair them. */
  async backupDamaged(server) {
    const target = server.newDirectory('target')
    const paths = Array.from({ length: 20 }, (_, at) => `/${bucket}/${at}`)
    await addBucket(server)
    for (const path of paths) await prepareBy(server, 'PUT', path, text)
    await prepare(server, ...backupWords(server, target))
    for (const path of paths) await prepareBy(server, 'DELETE', path)
    await prepare(server, 'trash', 'empty', bucket, '--yes')
    await prepare(server, 'compact', '--min-garbage', '0')
    flipBitOf(target, text)
    return backUpUntil(server, [...backupWords(server, target), '--verify-budget', '1gb'], () =>
      server.admin(...backupWords(server, target), '--keep', '1'),
    )
  },

  async targetUnwritable(server) {
    const target = server.newDirectory('target')
    await prepare(server, ...backupWords(server, target))
    return backUpUntil(server, backupWords(server, target), block(target))
  },

  async receiverRefuses(server) {
    const receiver = await EventReceiver.start()
    await addBucket(server)
    const { stdout } = await prepare(server, 'bucket', 'notify', bucket, receiver.url)
    receiver.secret = /whsec_\S+/.exec(stdout)![0]
    receiver.statusOf = () => 500
    await prepareBy(server, 'PUT', `/${bucket}/photo`, text)
    return {
      attempt: () => (receiver.changes.length > 0 ? undefined : 'an event is not delivered'),
      end: () => (receiver.statusOf = () => 204),
    }
  },

  spoolFull: (server) => ({ attempt: () => tryRequests(server), end: fillSpool(server) }),

  spoolUnwritable: (server) => ({
    attempt: () => tryRequests(server),
    end: block(join(server.directory, 'spool')),
  }),

  async disksUnreadable(server, disks) {
    await addBucket(server)
    await prepareBy(server, 'PUT', `/${bucket}/photo`, largeBody)
    const end = breakDisks(server, disks, 'unreadable')
    return { attempt: () => tryRequest(server, 'GET', `/${bucket}/photo`), end }
  },

  /** With a second copy, uploads succeed, and their repair fails. */
  async diskUnwritable(server, disks) {
    const broken = disks.slice(0, 1)
    await addBucket(server)
    const end = breakDisks(server, broken, 'unwritable')
    let uploads = 0
    const attempt = async () =>
      (await tryRequest(server, 'PUT', `/${bucket}/${++uploads}`, text)) ??
      (holdsText(broken, text) ? undefined : 'a disk gets no copy of new photos')
    return { attempt, end }
  },

  /** The trash is still listed, by scans. */
  async changeIndexUnwritable(server, disks) {
    const folder = join(disks[0]!, 'changes')
    const hasIndex = () => existsSync(join(folder, 'index.json'))
    await addBucket(server)
    await prepare(server, 'trash', 'list', bucket)
    await eventually(() => (hasIndex() ? undefined : 'Test: a request for the trash builds no change index'))
    const end = block(folder)
    await server.restart()
    await prepare(server, 'trash', 'list', bucket)
    return { attempt: () => (hasIndex() ? undefined : 'a disk has no change index'), end }
  },

  /** The job that creates the ballast file neither ends nor gets an error. */
  async jobHangs(server) {
    const ballast = join(server.directory, '.server-ballast')
    writeFileSync(`${ballast}.hangs`, '')
    rmSync(ballast, { force: true })
    await server.restart()
    return {
      attempt: () => (existsSync(ballast) ? undefined : 'the ballast file is not created'),
      end: () => rmSync(`${ballast}.hangs`),
    }
  },

  /** It empties the trash of all buckets. */
  async erasureFails(server, disks) {
    await addBucket(server)
    await prepareBy(server, 'PUT', `/${bucket}/photo`, text)
    await prepareBy(server, 'DELETE', `/${bucket}/photo`)
    const repairDisks = breakDisks(server, disks, 'unwritable')
    await prepare(server, 'retention', '--keep-deleted', '0', '--erase-after', '2s', '--yes')
    const attempt = () => (holdsText(disks, text) ? 'a deleted photo is not erased' : undefined)
    const end = async () => {
      await repairDisks()
      await eventually(() => attempt() && 'Erasure: it does not continue on a disk that works again')
      await prepare(server, 'retention', '--keep-deleted', '7d', '--erase-after', '0')
    }
    return { attempt, end }
  },

  /** Every write to its file system blocks. Reads must continue. */
  async dataDirectoryHangs(server) {
    const { freeze, thaw } = server.dataDisk!
    await addBucket(server)
    await prepareBy(server, 'PUT', `/${bucket}/photo`, text)
    await freeze()
    // These need the spool, the size of the shard, and the configuration.
    const writes = Promise.all([
      tryRequest(server, 'PUT', `/${bucket}/large`, largeBody),
      tryRequest(server, 'PUT', `/${bucket}/small`, text),
      tryRequest(server, 'PUT', `/${bucket}-2`),
    ])
    let isFrozen = true
    return {
      async attempt() {
        const failure = await tryRequest(server, 'GET', `/${bucket}/photo`)
        if (failure !== undefined) throw new Violation(`Hang: ${failure} because of the data directory`)
        return isFrozen ? 'nothing can be written to the data directory' : tryRequests(server)
      },
      async end() {
        await thaw()
        isFrozen = false
        return writes
      },
      thaw,
    }
  },

  /** The nightly backup neither ends nor gets an error, as on a lost NFS mount. */
  async targetHangs(server) {
    const { path, freeze, thaw } = mountFreezableDisk()
    const target = join(path, 'target')
    mkdirSync(target)
    await addBucket(server)
    await prepareBy(server, 'PUT', `/${bucket}/photo`, text)
    await freeze()
    await server.restart('--backup-to', target)
    const attempt = () => (holdsText([target], text) ? undefined : 'the nightly backup is not made')
    return { attempt, end: thaw, thaw }
  },

  /** Between the kills, the server works, as when it runs out of memory. */
  async crashLoop(server) {
    let dueAtMs: number | undefined
    const crash = async () => {
      await server.crash()
      await eventually(() => tryRequests(server))
      dueAtMs = performance.now() + crashEveryMs
    }
    for (let crashes = 0; crashes < 3; crashes++) await crash()
    return {
      async attempt() {
        if (dueAtMs === undefined) return tryRequests(server)
        if (performance.now() > dueAtMs) await crash()
        return 'the server keeps crashing'
      },
      end() {
        dueAtMs = undefined
        return server.restart()
      },
    }
  },
} satisfies Record<string, (server: Server, disks: readonly string[]) => Promise<Outage> | Outage>

export type OutageName = keyof typeof outages

/** Only root can freeze a file system. */
export function canPlay(name: string): boolean {
  return (name !== 'dataDirectoryHangs' && name !== 'targetHangs') || canMount()
}

/** Mounts a file system for the data directory, if this outage needs one. */
export function dataDiskFor(name: string | undefined): FreezableDisk | undefined {
  return name === 'dataDirectoryHangs' ? mountFreezableDisk() : undefined
}

/** Sends a large upload, a read and a listing, and describes the first that fails. */
export async function tryRequests(server: Server): Promise<string | undefined> {
  const failures = await Promise.all([
    tryRequest(server, 'PUT', '/photos/large', largeBody),
    tryRequest(server, 'GET', '/photos/large'),
    tryRequest(server, 'GET', '/photos'),
  ])
  return failures.find(Boolean)
}

/** Other rules judge whether a 404 is right. */
export async function tryRequest(
  server: Server,
  method: string,
  path: string,
  body?: string,
): Promise<string | undefined> {
  const { status } = await server.request(method, path, body)
  const isAnswered = status === 200 || status === 204 || (status === 404 && method === 'GET')
  return isAnswered ? undefined : `${method} ${path} gets the status ${status}`
}

/** Returns a function that frees the space again. */
export function fillSpool({ directory }: Server): () => void {
  const marker = join(directory, 'spool.full')
  writeFileSync(marker, '')
  return () => rmSync(marker, { force: true })
}

/** Puts a file in the place of a directory, because permissions would not stop root. Returns a function that undoes it. */
export function block(directory: string): () => void {
  renameSync(directory, `${directory}.aside`)
  writeFileSync(directory, '')
  return () => {
    rmSync(directory)
    renameSync(`${directory}.aside`, directory)
  }
}

export async function prepare(server: Server, ...words: string[]): Promise<CommandResult> {
  const result = await server.admin(...words)
  if (result.code !== 0) throw new NotPrepared(`backpack ${words.join(' ')}: ${result.stderr}`)
  return result
}

export async function prepareBy(...request: Parameters<typeof tryRequest>): Promise<void> {
  const failure = await tryRequest(...request)
  if (failure !== undefined) throw new NotPrepared(failure)
}

async function addBucket(server: Server): Promise<void> {
  await prepareBy(server, 'PUT', `/${bucket}`)
}

function breakDisks(server: Server, disks: readonly string[], fault: 'unreadable' | 'unwritable') {
  for (const disk of disks) writeFileSync(`${disk}.${fault}`, '')
  return () => {
    for (const disk of disks) rmSync(`${disk}.${fault}`)
    return server.restart()
  }
}

/** At this rate, the copy needs a second for each file. Returns a function that mounts the origin again, and lifts the limit. */
async function unmountOrigin(server: Server) {
  const origin = server.newDirectory('origin')
  for (let at = 0; at < 20; at++) writeFileSync(join(origin, `${at}`), 'x'.repeat(1_000))
  writeFileSync(join(origin, 'last'), text.padEnd(1_000))
  await addBucket(server)
  await prepare(server, 'bucket', 'origin', bucket, origin, '--rate', '1kb')
  renameSync(origin, `${origin}.aside`)
  mkdirSync(origin)
  return () => {
    renameSync(`${origin}.aside`, origin)
    return server.admin('bucket', 'origin', bucket, origin, '--rate', '20mb')
  }
}

export function backupWords({ directory }: Server, target: string): string[] {
  return ['backup', directory, target, '--wait', '30s', '--late-after', '0']
}

/** As with cron, the result of the last run counts until the next one: two runs during the outage, and one after its end. */
async function backUpUntil(server: Server, words: string[], repair: () => unknown): Promise<Outage> {
  await server.admin(...words)
  let last = await server.admin(...words)
  return {
    attempt: () => (last.code === 0 ? undefined : `the backup exits with ${last.code}`),
    async end() {
      await repair()
      last = await server.admin(...words)
    },
  }
}
