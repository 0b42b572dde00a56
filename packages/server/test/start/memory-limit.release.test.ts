// Image requests and scans under a memory limit that the kernel enforces. It needs the right to create a cgroup.
// @module-tag linux
// @module-tag redis
// @module-tag zookeeper
import { startCommand } from '@backpack/test-cluster/run-command'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { TestServer } from '@backpack/test-cluster/test-server'
import { randomBytes, randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, type TestContext, vi } from 'vitest'
import { scanBucket } from '../../../coordinator/src/client.js'
import { jpegOf, noisyJpegOf } from '../../../coordinator/test/api/images/small-images.js'

const servers = sharedServers({ redis: 1 })
const limitBytes = 512 * 1024 ** 2
/** The workflows prepare their container for these tests, so a skip fails them. */
const options = { tags: process.env['GITHUB_ACTIONS'] === 'true' ? [] : ['may-skip'], timeout: 600_000 }
const cgroups = existsSync('/sys/fs/cgroup/memory/memory.stat')
  ? {
      root: '/sys/fs/cgroup/memory',
      limit: 'memory.limit_in_bytes',
      swap: 'memory.swappiness',
      events: 'memory.oom_control',
    }
  : { root: '/sys/fs/cgroup', limit: 'memory.max', swap: 'memory.swap.max', events: 'memory.events' }

/** A program that loads `preload` joins the group, and sees 16 cores, like a container on a large host. */
function limitedGroup(skip: TestContext['skip']) {
  const group = join(cgroups.root, `backpack-test-${randomUUID()}`)
  try {
    mkdirSync(group)
    onTestFinished(() => vi.waitFor(() => rmdirSync(group), { timeout: 60_000 }))
    writeFileSync(join(group, cgroups.limit), String(limitBytes), { flag: 'r+' })
  } catch {
    skip('no cgroup with a memory limit can be created')
  }
  if (existsSync(join(group, cgroups.swap))) writeFileSync(join(group, cgroups.swap), '0')
  const preload = join(temporaryDirectory(), 'join-group.cjs')
  writeFileSync(
    preload,
    `if (process.ppid === ${process.pid}) require('node:fs').writeFileSync('${group}/cgroup.procs', String(process.pid))
    require('node:os').availableParallelism = () => 16`,
  )
  const figure = (file: string, line: RegExp) =>
    Number(line.exec(readFileSync(join(group, file), 'latin1'))?.[1])
  let peakBytes = 0
  const timer = setInterval(
    () => (peakBytes = Math.max(peakBytes, figure('memory.stat', /^(?:anon|rss) (\d+)/m))),
    20,
  )
  onTestFinished(() => {
    clearInterval(timer)
    console.log(`At most ${Math.round(peakBytes / 1024 ** 2)} MiB of anonymous memory`)
  })
  return {
    env: { NODE_OPTIONS: `--require ${preload}` },
    kills: () => figure(cgroups.events, /^oom_kill (\d+)/m),
  }
}

/** The photos are stored without the limit, because a temporary directory may be in memory. No request times out on a slow machine. */
async function prepare(photos: readonly Buffer[], limits: object = {}) {
  const unlimited = await new TestServer().start()
  for (const [at, photo] of photos.entries()) await unlimited.write(`${at}.jpg`, photo)
  const config = join(temporaryDirectory(), 'images.json')
  writeFileSync(
    config,
    JSON.stringify({ limits: { waitMs: '10m', shortWaitMs: '10m', workMs: '10m', ...limits } }),
  )
  return { unlimited, directory: unlimited.directory, config, args: ['--images-config', config] }
}

function burst(url: string, count: number, query: string): Promise<string[]> {
  const get = async (at: number) => {
    const response = await fetch(`${url}/photos/${at}.jpg?${query}`)
    const text = await response.text()
    return response.ok ? 'ok' : `${response.status} ${text}`
  }
  return Promise.all(Array.from({ length: count }, (_, at) => get(at).catch(String)))
}

const photosOf = async (count: number) => Array<Buffer>(count).fill(await noisyJpegOf(4000, 3000))

test.for(['1', '2'])(
  '100 thumbnails of 12 megapixels kill no process, with --workers %s',
  options,
  async (workers, { skip }) => {
    const { env, kills } = limitedGroup(skip)
    const { unlimited, ...site } = await prepare(await photosOf(100))
    await unlimited.stop()
    const server = await new TestServer({ ...site, env }).start('--workers', workers)
    await server.untilReady()
    const outcomes = new Set(await burst(server.url, 100, 'w=400'))
    expect([kills(), ...outcomes]).toEqual([0, 'ok'])
  },
)

test(
  '100 thumbnails kill no process of the image daemon, even if it has too many',
  options,
  async ({ skip }) => {
    const { env, kills } = limitedGroup(skip)
    const { unlimited, directory, config } = await prepare(await photosOf(100), { workers: 16 })
    await (await unlimited.migrate(servers)).start()
    await unlimited.untilReady()
    const root = /--root=(\S+)/.exec(unlimited.transcript.join(' '))![1]!
    const files = ['--config', config, '--cluster-secret-file', join(directory, 'cluster-secret')]
    const daemon = startCommand(
      'backpack-images',
      [servers.zooKeeper.connectString, root, '127.0.0.1', '0', ...files],
      { env },
    )
    const [url] = await daemon.printed(/http:\/\/127\.0\.0\.1:\d+/)
    const outcomes = new Set(await burst(url, 100, 'w=400'))
    expect([kills(), ...outcomes], daemon.stdout).toEqual([0, 'ok'])
  },
)

test.for([
  ['1', 6, 15],
  ['2', 6, 15],
  ['1', 90, 1],
] as const)(
  'with --workers %s, sixteen scans of %i photos of %i MB kill no process',
  options,
  async ([workers, count, megabytes], { skip }) => {
    const { env, kills } = limitedGroup(skip)
    const { unlimited, ...site } = await prepare(Array<Buffer>(count).fill(randomBytes(megabytes * 1e6)))
    await unlimited.stop()
    const server = await new TestServer({ ...site, env }).start('--workers', workers)
    await server.untilReady()
    const scans = Array.from({ length: 16 }, () =>
      scanBucket({ endpoint: server.url, bucket: 'photos', retryForMs: 0 }),
    )
    // The readers take turns, so that most of them keep the server waiting. Then all read as fast as they can.
    for (const scan of scans) await scan.next()
    const readRest = async (scan: (typeof scans)[number]) => {
      let objects = 1
      for await (const entry of scan) objects += Number(entry.type === 'object')
      return objects
    }
    const outcomes = new Set(await Promise.all(scans.map((scan) => readRest(scan).catch(String))))
    expect([kills(), ...outcomes]).toEqual([0, count])
  },
)

test('large variants take turns, and what cannot fit is refused', options, async ({ skip }) => {
  const { env, kills } = limitedGroup(skip)
  const plain = await jpegOf(4000, 3000)
  const photos = [plain, plain, Buffer.alloc(200 * 1024 ** 2)]
  const { unlimited, ...site } = await prepare(photos, { workers: 2 })
  await unlimited.stop()
  const server = await new TestServer({ ...site, env }).start()
  await server.untilReady()
  const refused = expect.stringMatching(/^503 .*IMAGE_FAILED/) as string
  expect(await burst(server.url, 3, 'w=3840&fm=avif')).toEqual(['ok', 'ok', refused])
  expect(kills()).toBe(0)
  await server.process!.printed(/memory limit of the server/)
})

test.for([
  ['1', 120],
  ['2', 35],
] as const)(
  'with --workers %s, originals of %i MiB return their memory, and a large video is no failure',
  options,
  async ([workers, mebibytes], { skip }) => {
    const { env, kills } = limitedGroup(skip)
    const photo = Buffer.concat([await jpegOf(400, 300)], mebibytes * 1024 ** 2)
    const { unlimited, ...site } = await prepare([photo])
    const video = { body: Buffer.alloc(2 * photo.length), headers: { 'content-type': 'video/mp4' } }
    await fetch(`${unlimited.url}/photos/1.jpg`, { method: 'PUT', ...video })
    await unlimited.stop()
    const server = await new TestServer({ ...site, env }).start('--workers', workers)
    await server.untilReady()
    for (const width of [10, 20, 30, 40])
      expect(await burst(server.url, 2, `w=${width}`)).toEqual([
        'ok',
        expect.stringContaining('IMAGE_UNSUPPORTED'),
      ])
    expect(kills()).toBe(0)
  },
)
