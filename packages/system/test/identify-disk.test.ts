import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import * as fc from 'fast-check'
import { mkdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { identityOfDevice } from '../src/disk-identity.js'
import { followDisk, identifyDisk, identifyMount } from '../src/identify-disk.js'

const seed = Number(process.env['BACKPACK_TEST_SEED'] ?? 1)

/** Writes /proc and /sys as Linux lays them out. */
function machine() {
  const root = temporaryDirectory()
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), `${text}\n`)
  }
  const link = (path: string, target: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    symlinkSync(join(root, target), join(root, path))
  }
  const paths = new Map<string, string>()
  const linkAll = (folder: string, names: readonly string[]) => {
    for (const name of names) link(`${folder}/${name}`, paths.get(name)!)
  }
  const add = (path: string, number: string, files: Record<string, string> = {}, slaves: string[] = []) => {
    const folder = `sys/devices/${path}`
    paths.set(basename(path), folder)
    for (const [name, text] of Object.entries({ dev: number, ...files })) write(`${folder}/${name}`, text)
    link(`sys/dev/block/${number}`, folder)
    linkAll(`${folder}/slaves`, slaves)
  }
  const identify = (line: string) => {
    write('proc/self/mountinfo', `70 1 8:0 / / rw - ext4 /dev/sda rw\n7 70 ${line}`)
    return identifyMount('7', root)
  }
  return { root, write, link, linkAll, add, identify }
}

function server() {
  const built = machine()
  const { add, linkAll, link, write } = built
  const partition = { partition: '1' }
  for (const [at, name] of ['sda', 'sdb', 'sdc'].entries()) {
    const path = `pci0000:00/ata${at}/host${at}/block/${name}`
    add(path, `8:${16 * at}`)
    for (const part of [1, 2]) add(`${path}/${name}${part}`, `8:${16 * at + part}`, partition)
  }
  add('pci0000:00/nvme/nvme0/nvme0n1', '259:0')
  add('pci0000:00/nvme/nvme0/nvme0n2', '259:1')
  add('virtual/nvme-subsystem/nvme-subsys1/nvme1n1', '259:2')
  add('platform/host9/session1/target9:0:0/block/sdd', '8:48')
  add('virtual/block/nbd0', '43:0')
  add('virtual/block/md0', '9:0', {}, ['sda1', 'sdb1'])
  add('virtual/block/md0/md0p1', '259:3', partition)
  add('virtual/block/dm-0', '253:0', { 'dm/name': 'vg-photos' }, ['sda2'])
  add('virtual/block/dm-1', '253:1', { 'dm/name': 'secret' }, ['md0p1', 'sda2'])
  add('virtual/block/dm-2', '253:2', { 'dm/name': 'mixed' }, ['sdb2', 'nbd0'])
  for (const [at, file] of ['/a.img', '/b.img', '/a.img'].entries())
    add(`virtual/block/loop${at}`, `7:${at}`, { 'loop/backing_file': file })
  write('sys/fs/btrfs/features/raid56', '0')
  linkAll('sys/fs/btrfs/one/devices', ['sdb2', 'sdc1'])
  linkAll('sys/fs/btrfs/two/devices', ['dm-0'])
  write('dev/sdc1', '')
  link('dev/disk/by-label/my photos', 'dev/sdc1')
  return built
}

test('a mount leads to its pool and its physical devices', async () => {
  const { identify } = server()
  const cases: [line: string, pool: string, devices?: string[]][] = [
    ['8:16 / /mnt rw - xfs /dev/sdb rw', '8:16', ['sdb']],
    ['8:1 /a\\040b /mnt/c\\040-\\040d rw shared:1 master:2 - ext4 /dev/root rw', '8:1', ['sda']],
    ['259:0 / /mnt rw - ext4 /dev/nvme0n1 rw', '259:0', ['nvme0']],
    ['259:1 / /mnt rw - ext4 /dev/nvme0n2 rw', '259:1', ['nvme0']],
    ['259:2 / /mnt rw - ext4 /dev/nvme1n1 rw', '259:2', ['nvme-subsys1']],
    ['9:0 / /mnt rw - ext4 /dev/md0 rw', '9:0', ['sda', 'sdb']],
    ['253:0 / /mnt rw - ext4 /dev/mapper/vg-photos rw', '253:0', ['sda']],
    ['253:1 / /mnt rw - ext4 /dev/mapper/secret rw', '253:1', ['sda', 'sdb']],
    ['0:40 /a /mnt rw - btrfs /dev/sdb2 rw,subvol=/a', '0:40', ['sdb', 'sdc']],
    ['0:40 / /mnt rw - btrfs /dev/disk/by-label/my\\040photos rw', '0:40', ['sdb', 'sdc']],
    ['0:41 / /mnt rw - btrfs /dev/mapper/vg-photos rw', '0:41', ['sda']],
    ['0:42 / /mnt rw - btrfs /dev/root rw', '0:42'],
    ['0:50 / /tank rw - zfs tank rw', 'zfs:tank'],
    ['0:51 / /mnt rw - zfs tank/photos/a rw', 'zfs:tank'],
    ['0:52 / /mnt rw - zfs my\\040pool/a rw', 'zfs:my pool'],
    ['253:2 / /mnt rw - ext4 /dev/mapper/mixed rw', '253:2'],
    ['8:48 / /mnt rw - ext4 /dev/sdd rw', '8:48'],
    ['8:1 / /mnt rw - bcachefs /dev/sda1:/dev/sdb1 rw', '8:1'],
    ['0:60 / /mnt rw - fuse.mergerfs a:b rw', '0:60'],
    ['0:61 / /mnt rw - overlay overlay rw', '0:61'],
  ]
  for (const [line, pool, devices] of cases) expect(await identify(line), line).toEqual({ pool, devices })
  expect(await identify('8:1 / /mnt rw')).toBeUndefined()
})

test('loop devices are one disk if they have one file', async () => {
  const { identify } = server()
  const found = []
  for (const at of [0, 1, 2])
    found.push((await identify(`7:${at} / /mnt rw - ext4 /dev/loop${at} rw`))?.devices)
  expect(found[0]).toEqual(found[2])
  expect(found[0]).not.toEqual(found[1])
})

test('the exports of a file server are one pool, with unknown devices', async () => {
  const { identify } = server()
  const nas = await identify('0:70 / /mnt rw - nfs4 nas:/a rw')
  expect([nas?.pool.split(':')[0], nas?.devices]).toEqual(['server', undefined])
  expect(await identify('0:71 / /mnt rw - cifs //NAS/b rw')).toEqual(nas)
  expect(await identify('0:72 / /mnt rw - nfs4 other:/a rw')).not.toEqual(nas)
})

test('without /sys only the pool is known, and without /proc nothing', async () => {
  const { root, identify } = server()
  rmSync(join(root, 'sys'), { recursive: true })
  expect(await identify('8:1 / /mnt rw - ext4 /dev/sda1 rw')).toEqual({ pool: '8:1' })
  expect(await identify('0:40 / /mnt rw - btrfs /dev/sdb2 rw')).toEqual({ pool: '0:40' })
  rmSync(join(root, 'proc'), { recursive: true })
  expect(await identifyMount('7', root)).toBeUndefined()
})

test(`any stack of devices leads to exactly the disks beneath it (seed ${seed})`, async () => {
  const layers = fc.array(
    fc.record({ isPartition: fc.boolean(), picks: fc.array(fc.nat(), { minLength: 1, maxLength: 3 }) }),
    { maxLength: 6 },
  )
  const property = fc.property(layers, async (stack) => {
    const { add, identify } = machine()
    const all = ['sda', 'sdb', 'sdc', 'nbd0'].map((name) => ({
      path: `${name === 'nbd0' ? 'virtual' : 'pci0'}/block/${name}`,
      disks: [name],
    }))
    for (const [at, { path }] of all.entries()) add(path, `8:${at}`)
    for (const { isPartition, picks } of stack) {
      const lower = [...new Set(picks.map((pick) => all[pick % all.length]!))]
      const [first] = lower as [(typeof all)[number]]
      const at = all.length
      if (isPartition && !first.path.includes('/part')) {
        all.push({ path: `${first.path}/part${at}`, disks: first.disks })
        add(all[at]!.path, `8:${at}`, { partition: '1' })
      } else {
        all.push({ path: `virtual/block/dm-${at}`, disks: lower.flatMap(({ disks }) => disks) })
        add(
          all[at]!.path,
          `8:${at}`,
          {},
          lower.map(({ path }) => basename(path)),
        )
      }
    }
    const { disks } = all.at(-1)!
    const found = await identify(`8:${all.length - 1} / /mnt rw - ext4 /dev/any rw`)
    expect(found?.devices).toEqual(disks.includes('nbd0') ? undefined : [...new Set(disks)].sort())
  })
  await fc.assert(property, { seed, numRuns: 40 })
})

test('real directories of one file system have one identity, and a missing one has none until it exists', async () => {
  const root = temporaryDirectory()
  const path = join(root, 'a b')
  const follow = followDisk(path)
  expect([await identifyDisk(path), await follow()]).toEqual([undefined, undefined])
  mkdirSync(path)
  expect(await follow()).toEqual({ device: statSync(path).dev, disk: await identifyDisk(root) })
})

test('a device number is split as in the mount table', () => {
  expect([2049, 0x10_30_3, 0x10_00_2c].map((device) => identityOfDevice(device).pool)).toEqual([
    '8:1',
    '259:3',
    '0:300',
  ])
})
