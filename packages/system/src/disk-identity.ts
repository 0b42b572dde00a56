// Says whether directories share their free space, and whether one failure can destroy them all. These are two questions: partitions
// and logical volumes of one device fail together, but each has its own space. Subvolumes and datasets share both. Pure.
import * as z from 'zod'

/** Its names are only for comparison, and may change when the machine restarts. */
export interface DiskIdentity {
  /** The same for everything that runs on one kernel, also in containers. Undefined except on Linux. */
  readonly machine?: string | undefined
  /** Directories of one machine with the same pool share their free space. */
  readonly pool: string
  /** All physical devices beneath the pool. Undefined if any is unknown. */
  readonly devices?: readonly string[] | undefined
}

const name = z.string().min(1).max(300)

export const diskIdentitySchema: z.ZodType<DiskIdentity> = z.object({
  machine: name.optional(),
  pool: name,
  devices: z.array(name).min(1).max(1024).optional(),
})

/** A pool without one of these prefixes is a file system, named by its device number. */
export const poolPrefixes = { zfs: 'zfs:', fileServer: 'server:' } as const

/** For a directory of which only `st_dev` is known. The number is split as glibc does, so that it equals that in the mount table. */
export function identityOfDevice(device: number): DiskIdentity {
  const bits = BigInt(device)
  const major = ((bits >> 8n) & 0xfffn) | ((bits >> 32n) & ~0xfffn)
  const minor = (bits & 0xffn) | ((bits >> 12n) & 0xffffff00n)
  return { pool: `${major}:${minor}` }
}

export interface HostedDisk {
  /** Where its store is reached. Undefined for a local directory. */
  readonly host?: string | undefined
  readonly disk?: DiskIdentity | undefined
}

export interface DiskLocation {
  /** `this machine`, or a host name. */
  readonly machine: string
  /** Can be compared between machines. Undefined if the disk is unknown. */
  readonly pool: string | undefined
  readonly devices: readonly string[] | undefined
}

/** Makes the disks of several hosts comparable. Hosts that run on one kernel count as one machine. */
export function locateDisks<Item extends HostedDisk>(items: readonly Item[]): (Item & DiskLocation)[] {
  const hosts = new Map<string | undefined, string>()
  for (const { host, disk } of items)
    if (disk?.machine !== undefined && (host === undefined || !hosts.has(disk.machine)))
      hosts.set(disk.machine, host ?? 'localhost')
  return items.map((item) => {
    const { disk } = item
    const host = hosts.get(disk?.machine) ?? item.host ?? 'localhost'
    const machine = /^(?:localhost|127\.[\d.]+|\[?::1\]?)$/i.test(host) ? 'this machine' : host.toLowerCase()
    const isRemote = disk?.pool.startsWith(poolPrefixes.fileServer) === true
    const pool = disk && (isRemote ? disk.pool : `${machine} ${disk.pool}`)
    return { ...item, machine, pool, devices: disk?.devices }
  })
}

/** `noun` names what holds them all. It is `disk` only if that is known to be a single device. */
export type Sharing =
  { readonly kind: 'pool' | 'device'; readonly noun: string } | { readonly kind: 'nothing' | 'unknown' }

/** What all of these disks have in common. With `nothing`, at least one of them survives the failure of any one device. */
export function sharingOf(disks: readonly DiskLocation[]): Sharing {
  const [first] = disks
  if (first?.pool !== undefined && disks.every(({ pool }) => pool === first.pool))
    return { kind: 'pool', noun: nounOf(first.pool) }
  if (disks.some(({ machine }) => machine !== first?.machine)) return { kind: 'nothing' }
  const known = disks.flatMap(({ devices }) => (devices === undefined ? [] : [devices]))
  const common = known[0]?.filter((device) => known.every((devices) => devices.includes(device)))
  if (common?.length === 0) return { kind: 'nothing' }
  if (common === undefined || known.length < disks.length) return { kind: 'unknown' }
  return { kind: 'device', noun: known.every(({ length }) => length === 1) ? 'disk' : 'disk or array' }
}

function nounOf(pool: string): string {
  if (pool.startsWith(poolPrefixes.fileServer)) return 'file server'
  return pool.includes(` ${poolPrefixes.zfs}`) ? 'ZFS pool' : 'file system'
}
