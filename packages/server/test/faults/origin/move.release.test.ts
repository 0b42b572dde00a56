// A live site moves in under load, with compaction, a short tombstone period, kills of the server and outages of the origin.
// @module-tag minio
import { Replicator } from '@backpack/replicator'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { startCommand } from '@backpack/test-cluster/run-command'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { credentials, startMinio } from '../../backup/off-site/minio.js'
import { s3Client } from '../../start/s3-client.js'
import { key } from '../../start/started.js'
import { makePhotos, nameOf, SiteVisitors } from './site-visitors.js'

const count = faultCount('photos', { short: 1_000, full: 100_000 })
const concurrency = 16
const hourMs = 3_600_000

interface OldPlace {
  readonly words: readonly string[]
  readonly leave: () => void
  readonly comeBack: () => void
}

async function forEachPhoto(action: (at: number) => Promise<void>): Promise<void> {
  let next = 0
  const work = async () => {
    while (next < count) await action(next++)
  }
  await Promise.all(Array.from({ length: concurrency }, work))
}

function oldDirectory(bytesOf: (at: number) => Buffer): OldPlace {
  const old = join(temporaryDirectory(), 'old')
  for (let at = 0; at < count; at++) {
    mkdirSync(dirname(join(old, nameOf(at))), { recursive: true })
    writeFileSync(join(old, nameOf(at)), bytesOf(at))
  }
  return {
    words: [old],
    // An empty mount point is left.
    leave: () => (renameSync(old, `${old}-away`), mkdirSync(old)),
    comeBack: () => renameSync(`${old}-away`, old),
  }
}

async function oldMinio(bytesOf: (at: number) => Buffer): Promise<OldPlace> {
  const { port } = await startMinio(['old'])
  const client = s3Client(`http://127.0.0.1:${port}`, key)
  await forEachPhoto(async (at) =>
    expect(await client.status('PUT', `/old/site/${nameOf(at)}`, bytesOf(at))).toBe(200),
  )
  const proxy = await TcpProxy.start(() => port)
  return {
    words: ['s3://old/site', '--s3-endpoint', proxy.url, '--yes'],
    leave: () => proxy.cut({ refuse: true }),
    comeBack: () => proxy.accept(),
  }
}

/** A server that has no trash, and whose shard is led by a replicator that keeps tombstones for 1 ms. */
async function startServer() {
  const [root, port] = [temporaryDirectory(), await freePort()]
  const [directory, config] = [join(root, 'data'), join(root, 'images.json')]
  const url = `http://127.0.0.1:${port}`
  writeFileSync(config, JSON.stringify({ describe: true }))
  const options = { port, 'images-config': config, 'keep-deleted': '1s', 'compact-grace': '1s' }
  const words = Object.entries(options).map(([name, value]) => `--${name}=${value}`)
  const start = async () => {
    const started = startCommand('backpack', ['start', directory, ...words])
    await started.printed(/Ctrl-C stops it/)
    return started
  }
  let command = await start()
  const kill = async () => (command.kill('SIGKILL'), await command.ended())
  // The server's own replicator leads the shard unless another one already does.
  await kill()
  const replicator = await Replicator.open({
    cluster: { file: join(directory, 'cluster.json') },
    queue: { directory: join(root, 'queue') },
    clusterSecret: readFileSync(join(directory, 'cluster-secret'), 'utf8').trim(),
    keepTombstonesMs: 1,
    repairEveryMs: 2_000,
    repairLimits: { lookEveryMs: 100, settleMs: 1, retryMsMin: 200, retryMsMax: 1_000 },
  })
  onTestFinished(() => replicator.close())
  command = await start()

  // With the full count, a compaction or a comparison can outlast the deadline of runCommand().
  const attempt = (...args: string[]) =>
    startCommand('backpack', [...args, '--file', directory], { env: credentials }).ended()
  const run = async (...args: string[]) => {
    const result = await attempt(...args)
    expect(result.code, `${args.join(' ')}: ${result.stderr}`).toBe(0)
    return result.stdout
  }
  const restart = async () => {
    await kill()
    command = await start()
  }
  const repairAndCompact = async () => {
    const repairs = async () => (await replicator.stats()).repairs
    const before = await repairs()
    await until(async () => (await repairs()) >= before + 2, 'a whole repair has run')
    // The server compacts by itself a minute after each start, and refuses the command meanwhile.
    const result = await vi.waitUntil(
      async () => {
        const ended = await attempt('compact', '--min-garbage', '0')
        return !ended.stderr.includes('Another compaction is running') && ended
      },
      { timeout: hourMs },
    )
    expect(result.code, result.stderr).toBe(0)
  }
  const releasedBeforeMs = () => {
    const path = join(directory, 'store-1', 'tombstones.json')
    return existsSync(path)
      ? (JSON.parse(readFileSync(path, 'utf8')) as { safeBeforeMs: number }).safeBeforeMs
      : 0
  }
  return { url, run, restart, repairAndCompact, releasedBeforeMs }
}

test.for([
  ['a directory', oldDirectory],
  ['MinIO', oldMinio],
] as const)('photos move from %s, and the result equals the reference', async ([source, makeOld]) => {
  const startedAtMs = performance.now()
  const note = (text: string) =>
    console.log(`${source}, ${Math.round((performance.now() - startedAtMs) / 1_000)} s: ${text}`)
  const photoOf = await makePhotos()
  const old = await makeOld((at) => photoOf(at, 0).bytes)
  const { url, run, restart, repairAndCompact, releasedBeforeMs } = await startServer()
  // At this rate, the copy outlasts the first rounds.
  await run('bucket', 'origin', 'photos', ...old.words, '--rate', `${count / 500}kb`)
  const setAtMs = Date.now()
  note('the origin is set')
  const visitors = new SiteVisitors({ url, count, photoOf, random: printedRandom('requests') })
  onTestFinished(() => visitors.stop())

  const progress = async () => {
    const { origins } = JSON.parse(await run('status', '--json')) as {
      origins: [{ phase: string; done: number; isCopied: boolean }]
    }
    return origins[0]
  }
  const reach = async (holds: (report: Awaited<ReturnType<typeof progress>>) => boolean) => {
    const hasReached = async () => {
      const report = await progress()
      if (report.isCopied || holds(report)) return true
      await visitors.made(count / 200)
      return visitors.problems.length > 0
    }
    await until(hasReached, 'the copy has advanced', hourMs)
  }
  const round = async () => {
    await visitors.made(100)
    await visitors.during('origin', async () => {
      old.leave()
      await visitors.made(60)
      old.comeBack()
    })
    await repairAndCompact()
    await visitors.made(100)
    await visitors.during('server', restart)
    expect(visitors.problems).toEqual([])
    const { phase, done } = await progress()
    note(`${phase} ${done}, ${JSON.stringify(visitors.tally)}`)
  }

  await round()
  await round()
  expect(await progress()).toMatchObject({ isCopied: false })
  await run('bucket', 'origin', 'photos', ...old.words, '--rate', `${count / 20}kb`)
  await reach(({ phase, done }) => phase === 'verifying' || (phase === 'copying' && done > count / 3))
  await round()
  await reach(({ phase }) => phase === 'verifying')
  await round()
  await reach(() => false)
  note('the copy is verified')

  // From here on no client may need the origin.
  old.leave()
  await visitors.made(100)
  expect(releasedBeforeMs()).toBeLessThan(setAtMs)
  old.comeBack()
  await run('bucket', 'origin', 'photos', '--off')
  note('the origin is compared once more')
  old.leave()
  await repairAndCompact()
  expect(releasedBeforeMs()).toBeGreaterThan(setAtMs)
  await visitors.stop()
  await forEachPhoto((at) => visitors.read(at))
  expect(visitors.problems).toEqual([])
  const live = Array.from({ length: count }, (_, at) => at).filter(
    (at) => visitors.known.get(at) !== 'deleted',
  )
  expect(await s3Client(url).keys('photos')).toEqual(live.map(nameOf).sort())
  note(`${live.length} photos are compared, after ${JSON.stringify(visitors.tally)}`)
})
