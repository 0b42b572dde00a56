// Finds the pool and the physical devices beneath a directory, from /proc and /sys. It needs no device files, which a container or
// systemd's PrivateDevices hides. The mount table is described in proc_pid_mountinfo(5).
import { createHash } from 'node:crypto'
import { open, readdir, readFile, realpath, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { type DiskIdentity, identityOfDevice, poolPrefixes } from './disk-identity.js'
import { ifMissing } from './read-regular-file.js'

/** The maximum number of devices that are stacked on each other. */
const depthMax = 16
/** Devices can be added to a file system that is mounted. */
const refreshMs = 60_000
const fileServerTypes = new Set(['nfs', 'nfs4', 'cifs', 'smb3'])

interface Mount {
  /** `major:minor` of the whole file system. `st_dev` differs from it on Btrfs, where each subvolume has a number of its own. */
  readonly number: string
  readonly type: string
  readonly source: string
}

export interface IdentifiedDisk {
  /** `st_dev` of the directory. */
  readonly device: number
  readonly disk: DiskIdentity
}

/** Undefined if the directory cannot be reached. It never rejects, but waits for as long as the disk hangs. */
export async function identifyDisk(path: string): Promise<DiskIdentity | undefined> {
  return (await inspect(path))?.disk
}

/** For repeated calls of identifyDisk(). Once there is a result, the function returns the last one at once, and renews it in the background. */
export function followDisk(path: string): () => Promise<IdentifiedDisk | undefined> {
  let last: IdentifiedDisk | undefined
  let renewing: Promise<void> | undefined
  let dueAtMs = 0
  const renew = async () => {
    last = await inspect(path)
    dueAtMs = last === undefined ? 0 : performance.now() + refreshMs
    renewing = undefined
  }
  return async () => {
    if (performance.now() >= dueAtMs) renewing ??= renew()
    if (last === undefined) await renewing
    return last
  }
}

async function inspect(path: string): Promise<IdentifiedDisk | undefined> {
  const device = (await stat(path).catch(() => undefined))?.dev
  if (device === undefined) return undefined
  const found = await mountIdOf(path)
    .then((mountId) => (mountId === undefined ? undefined : identifyMount(mountId)))
    .catch(() => undefined)
  const boot = await readText('/proc/sys/kernel/random/boot_id').catch(() => undefined)
  return {
    device,
    disk: { ...(found ?? identityOfDevice(device)), machine: boot ? digestOf(boot) : undefined },
  }
}

/** The kernel knows which mount a path leads to, through links, bind mounts and mounts that hide others. */
async function mountIdOf(path: string): Promise<string | undefined> {
  const handle = await open(path)
  try {
    return /^mnt_id:\s*(\d+)$/m.exec(await readFile(`/proc/self/fdinfo/${handle.fd}`, 'utf8'))?.[1]
  } finally {
    await handle.close()
  }
}

/** `root` has `proc` and `sys`. Undefined if the mount table lacks the mount. Throws if that cannot be read. */
export async function identifyMount(mountId: string, root: string = '/'): Promise<DiskIdentity | undefined> {
  const mount = findMount((await readText(join(root, 'proc/self/mountinfo'))) ?? '', mountId)
  if (mount === undefined) return undefined
  const { number, type, source } = mount
  // Neither /proc nor /sys lists the devices of a ZFS pool.
  if (type === 'zfs') return { pool: poolPrefixes.zfs + source.replace(/[/@].*/s, '') }
  // Two exports of a server may be one file system there, so their space is counted once.
  if (fileServerTypes.has(type)) {
    const server = source.replace(/^\/\/([^/]*).*|:\/.*/s, '$1').toLowerCase()
    return { pool: poolPrefixes.fileServer + digestOf(server) }
  }
  const devices = await membersOf(mount, root)
    .then((members) => devicesBeneath(members, 0))
    .catch(() => undefined)
  return { pool: number, devices: devices && [...new Set(devices)].sort() }
}

function findMount(table: string, mountId: string): Mount | undefined {
  const line = table.split('\n').find((each) => each.startsWith(`${mountId} `))
  const fields = line?.split(' ') ?? []
  // A varying number of optional fields precedes the separator.
  const separator = fields.indexOf('-', 6)
  const [number, type, source] = [fields[2], fields[separator + 1], fields[separator + 2]]
  if (separator < 0 || number === undefined || type === undefined || source === undefined) return undefined
  const unescape = (_escape: string, octal: string) => String.fromCharCode(Number.parseInt(octal, 8))
  return { number, type, source: source.replace(/\\([0-7]{3})/g, unescape) }
}

/** The entries in /sys of the block devices that the file system is made of. */
async function membersOf({ number, type, source }: Mount, root: string): Promise<string[]> {
  // It has the number of only one of its devices.
  if (type === 'bcachefs') return []
  if (type !== 'btrfs') return [join(root, 'sys/dev/block', number)]
  const path = await realpath(join(root, source)).catch(() => source)
  const folder = join(root, 'sys/fs/btrfs')
  for (const uuid of await readdir(folder)) {
    const members = await entriesOf(join(folder, uuid, 'devices'))
    for (const member of members) {
      const mapped = await readText(join(member, 'dm/name'))
      if (basename(member) === basename(path) || (mapped && source === `/dev/mapper/${mapped}`))
        return members
    }
  }
  return []
}

/** Undefined if there is no entry, or if any of them leads to something else than a physical device. Rejects if an entry is missing. */
async function devicesBeneath(entries: readonly string[], depth: number): Promise<string[] | undefined> {
  if (entries.length === 0 || depth > depthMax) return undefined
  const devices: string[] = []
  for (const entry of entries) {
    const path = await realpath(entry)
    const whole = (await readText(join(path, 'partition'))) === undefined ? path : dirname(path)
    const lower = await entriesOf(join(whole, 'slaves'))
    const found = lower.length > 0 ? await devicesBeneath(lower, depth + 1) : await nameOfDevice(whole)
    if (found === undefined) return undefined
    devices.push(...[found].flat())
  }
  return devices
}

async function nameOfDevice(path: string): Promise<string | undefined> {
  const file = await readText(join(path, 'loop/backing_file'))
  if (file !== undefined) return `file:${digestOf(file)}`
  // Memory, ZFS volumes and network devices such as NBD, RBD, iSCSI, Fibre Channel and NVMe over fabrics.
  if (/\/devices\/(?:virtual\/(?:block|nvme-fabrics)|rbd)\/|\/(?:session\d+|rport-[^/]+)\//.test(path))
    return undefined
  // The namespaces of an NVMe drive are listed below its controller or subsystem.
  return basename(/\/nvme\d+n\d+$/.test(path) ? dirname(path) : path)
}

/** Empty if there is no such folder. */
async function entriesOf(folder: string): Promise<string[]> {
  const names = await readdir(folder).catch((error: unknown) => ifMissing(error) ?? [])
  return names.map((name) => join(folder, name))
}

async function readText(file: string): Promise<string | undefined> {
  return (await readFile(file, 'utf8').catch(ifMissing))?.trim()
}

/** Stores report their disks to anybody, so paths and host names are not passed on. */
function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 16)
}
