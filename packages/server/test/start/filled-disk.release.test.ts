// Servers on real file systems that another program has filled.
// @module-tag flock
// @module-tag linux
import { readRetention } from '@backpack/cluster-model'
import { startCommand } from '@backpack/test-cluster/run-command'
import { canMount, fillDisk, mountSmallDisk } from '@backpack/test-cluster/small-disk'
import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { existsSync, readdirSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import sharp from 'sharp'
import { describe, expect, onTestFinished, test } from 'vitest'
import { s3Client } from './s3-client.js'
import { startedCommand } from './started.js'
import { editModel } from '../takeover/servers.js'

type Client = ReturnType<typeof s3Client>

const patiently = { timeout: 60_000, interval: 200 }
const diskSize = '200m'
const ballastBytes = 1024 ** 2
/** Their tombstones fill several blocks. */
const keys = Array.from({ length: 60 }, (_, at) => `${String(at).padStart(2, '0')}-${'n'.repeat(200)}`)

async function upload({ status }: Client): Promise<void> {
  const picture = await sharp({ create: { width: 80, height: 60, channels: 3, background: 'red' } })
    .jpeg()
    .toBuffer()
  expect(await status('PUT', '/photos/picture.jpg', picture)).toBe(200)
  for (const key of keys) expect(await status('PUT', `/photos/${key}`, key)).toBe(200)
}

async function untilBallast(paths: readonly string[], sizeBytes = ballastBytes): Promise<void> {
  for (const path of paths)
    await expect.poll(() => statSync(path, { throwIfNoEntry: false })?.size, patiently).toBe(sizeBytes)
}

async function expectReads(client: Client, present: readonly string[]): Promise<void> {
  await expect.poll(() => client.status('GET', '/-/ready'), patiently).toBe(200)
  expect(await client.get(`/photos/${present[0]}`)).toBe(present[0])
  expect(await client.keys('photos')).toEqual([...present, 'picture.jpg'])
  const thumbnail = await client.request('GET', '/photos/picture.jpg?w=40')
  expect((await sharp(await thumbnail.arrayBuffer()).metadata()).width).toBe(40)
  expect([await client.status('GET', '/-/ui'), await client.status('GET', '/-/ui/session')]).toEqual([
    200, 200,
  ])
}

async function expectDeletes({ status }: Client, deleted: readonly string[]): Promise<void> {
  for (const key of deleted) expect(await status('DELETE', `/photos/${key}`)).toBe(204)
  expect(await status('GET', `/photos/${deleted.at(-1)}`)).toBe(404)
}

async function alarmsOf({ get }: Client): Promise<string[]> {
  const { alarms } = JSON.parse(String(await get('/-/cluster'))) as { alarms: Record<string, string>[] }
  return alarms.map(({ severity, code, message }) => `${severity} ${code} ${message}`)
}

async function expectRecovery(client: Client): Promise<void> {
  await expect.poll(() => client.status('PUT', '/photos/z', randomBytes(20_000_000)), patiently).toBe(200)
  await expect.poll(() => client.keys('photos'), patiently).toContain('z')
  await expect.poll(() => alarmsOf(client), patiently).toEqual([])
}

/** Takes whatever is freed within a few milliseconds. Returns a function that ends it. */
function keepFilling(path: string): () => Promise<void> {
  const script = `setInterval(() => { try { for (;;) fs.appendFileSync(process.argv[1], Buffer.alloc(4096)) } catch {} }, 5)
    process.stdin.on('end', () => process.exit()).resume()`
  const filler = spawn(process.execPath, ['-e', script, join(path, 'fill')], { timeout: 300_000 })
  const ended = new Promise((resolve) => filler.on('exit', resolve))
  const stop = async () => {
    filler.kill()
    await ended
  }
  onTestFinished(stop)
  return stop
}

describe.skipIf(!canMount())('on a disk that another program has filled', () => {
  test('a server reads, lists and deletes after a kill and after a stop, and recovers with the space', async () => {
    // On a busy machine, the other program takes several releases of the ballast. So this disk is large enough for a full ballast.
    const disk = mountSmallDisk('1600m')
    const fullBallastBytes = 8 * 1024 ** 2
    const directory = join(disk.path, 'data')
    const ballast = [join(directory, '.server-ballast'), join(directory, 'store-1', '.ballast')]
    const first = await startedCommand([directory])
    await upload(first.anonymous)
    await untilBallast(ballast, fullBallastBytes)
    const free = fillDisk(disk.path)
    const stopFilling = keepFilling(disk.path)
    for (const sizeBytes of [500_000, 20_000_000])
      expect(await first.anonymous.status('PUT', '/photos/z', randomBytes(sizeBytes))).toBe(507)
    await expectDeletes(first.anonymous, keys.slice(0, 20))
    first.command.kill('SIGKILL')
    await first.command.ended()

    const second = await startedCommand([directory])
    await expectReads(second.anonymous, keys.slice(20))
    await expectDeletes(second.anonymous, keys.slice(20, 40))
    expect(await second.anonymous.status('PUT', '/photos/z', 'small')).toBe(507)
    expect((await second.stop()).code).toBe(0)

    const { anonymous } = await startedCommand([directory])
    await expectDeletes(anonymous, keys.slice(40, 59))
    await expectReads(anonymous, keys.slice(59))
    await expect
      .poll(() => alarmsOf(anonymous), patiently)
      .toContainEqual(expect.stringMatching(/^critical DISK_FULL Disk \/\S+store-1 is full/))
    await stopFilling()
    free()
    await expectRecovery(anonymous)
    await untilBallast(ballast, fullBallastBytes)
  })

  test('without any ballast a server still reads and lists, and its name index returns to the store', async () => {
    const disk = mountSmallDisk(diskSize)
    const temporary = mountSmallDisk('50m').path
    const directory = join(disk.path, 'data')
    const ballast = [join(directory, '.server-ballast'), join(directory, 'store-1', '.ballast')]
    const first = await startedCommand([directory])
    await upload(first.anonymous)
    await untilBallast(ballast)
    await first.stop()
    for (const path of ballast) truncateSync(path)
    // The start would free the block of this file.
    truncateSync(join(directory, 'store-1', 'incoming', 'clean-stop.json'))
    const free = fillDisk(disk.path)

    const { anonymous, message } = await startedCommand([directory, '--keep-deleted', '30d'], {
      TMPDIR: temporary,
    })
    expect(message).toMatch(/kept for 30 days[^]*is not saved yet/)
    await expectReads(anonymous, keys)
    const indexes = () => readdirSync(temporary).filter((name) => name.startsWith('backpack-names-'))
    expect(indexes()).toHaveLength(1)
    const statuses = new Set<number>()
    for (const key of keys) statuses.add(await anonymous.status('DELETE', `/photos/${key}`))
    // The first tombstones may fit in the last block of the volume.
    expect([...statuses].filter((status) => status !== 204)).toEqual([507])
    free()
    await expectRecovery(anonymous)
    await expectDeletes(anonymous, keys)
    await expect.poll(indexes, patiently).toEqual([])
    await expect.poll(() => editModel(directory, readRetention), patiently).toMatchObject({ yields: false })
  })

  test('a server whose data directory, and then one of two disks, is full serves reads and deletes', async () => {
    const [home, one, two] = [mountSmallDisk(diskSize), mountSmallDisk(diskSize), mountSmallDisk(diskSize)]
    const args = [join(home.path, 'data'), '--disk', one.path, '--disk', two.path]
    const first = await startedCommand(args)
    await upload(first.anonymous)
    await untilBallast([join(home.path, 'data', '.server-ballast'), join(one.path, '.ballast')])
    await first.stop()
    const freeHome = fillDisk(home.path)

    const second = await startedCommand(args)
    await expectReads(second.anonymous, keys)
    await expectDeletes(second.anonymous, keys.slice(0, 20))
    expect(await second.anonymous.status('PUT', `/photos/${keys[20]}`, keys[20])).toBe(200)
    expect(await second.anonymous.status('PUT', '/photos/z', randomBytes(20_000_000))).toBe(507)
    await expect
      .poll(() => alarmsOf(second.anonymous), patiently)
      .toContainEqual(expect.stringMatching(/^critical DISK_FULL The disk of the data directory/))
    second.command.kill('SIGKILL')
    await second.command.ended()
    const freeOne = fillDisk(one.path)

    const { anonymous } = await startedCommand(args)
    await expectDeletes(anonymous, keys.slice(20, 40))
    await expectReads(anonymous, keys.slice(40))
    await expect.poll(() => anonymous.status('PUT', '/photos/z', 'small'), patiently).toBe(507)
    freeHome()
    freeOne()
    await expectRecovery(anonymous)
  })

  test('a lone store reads and deletes after a kill', async () => {
    const disk = mountSmallDisk(diskSize)
    const serve = async () => {
      const command = startCommand('backpack', ['serve', disk.path, '--port', '0', '--reserve-bytes', '0'])
      const [, url = ''] = await command.printed(/Serving \S+ at (\S+)\/ /)
      return { command, ...s3Client(url) }
    }
    const first = await serve()
    for (const key of keys) expect(await first.status('PUT', `/${key}`, key)).toBeLessThan(300)
    await untilBallast([join(disk.path, '.ballast')])
    fillDisk(disk.path)
    first.command.kill('SIGKILL')
    await first.command.ended()

    const { get, status } = await serve()
    expect(await get(`/${keys[0]}`)).toBe(keys[0])
    for (const key of keys) {
      expect(await status('DELETE', `/${key}`)).toBe(204)
      // It would fit in the ballast, but not in the few blocks that the name index frees when it opens.
      expect(await status('PUT', '/new', randomBytes(100_000))).toBe(507)
    }
  })

  test('a first start fails with the path and a remedy', async () => {
    const disk = mountSmallDisk('4m')
    const directory = join(disk.path, 'data')
    fillDisk(disk.path)
    const { code, stderr } = await startCommand('backpack', ['start', directory, '--port', '0']).ended()
    expect([code, existsSync(join(directory, 'cluster.json'))]).toEqual([1, false])
    expect(stderr).toContain(`The disk of ${directory} is full.\nFree some space`)
  })
})
