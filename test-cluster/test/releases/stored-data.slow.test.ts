// @module-tag ffmpeg
// @module-tag redis
// @module-tag zookeeper
// What each release has stored must open whole. README.md describes the fixtures.
import { type Daemon, startDaemon, Store } from '@backpack/store'
import { Redis } from 'ioredis'
import { createHmac, hash } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, globSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { pino } from 'pino'
import { describe, expect, onTestFinished, test } from 'vitest'
import { type ClusterTree, openTree } from '../../../packages/cluster-model/src/index.js'
import { Coordinator } from '../../../packages/coordinator/src/coordinator.js'
import { Secret } from '../../../packages/protocol/src/index.js'
import { Replicator } from '../../../packages/replicator/src/index.js'
import { type OnePortOptions, serveOnePort } from '../../../packages/server/src/start/serve-one-port.js'
import { patientLimits } from '../../src/helpers/patient-limits.js'
import { sharedServers } from '../../src/helpers/shared-servers.js'
import { untilSettled } from '../../src/helpers/until-settled.js'
import { type OldSite, releases, unpackSite } from './old-site.js'

const servers = sharedServers({ redis: 1 })
const host = '127.0.0.1'
const log = pino({ level: 'silent' })
/** These stores are not compacted, so only the migration could change the old bytes of a volume. */
const storeOptions = { reserveBytes: 0 }
/** The size of large.jpg. Every backup has it already, and a full copy would write it again. */
const largeBytes = 200_000
const migratedFormat = 3
const dayMs = 86_400_000

describe.each(releases)('what %s has stored', (release) => {
  const isSince = (first: string) => release.localeCompare(first, 'en', { numeric: true }) >= 0
  /** Before that, `npm start` kept both stores in the data directory, and there was no `backup`. */
  const hasDisks = isSince('1.2.0')
  /** Without that record, one copy cannot tell that a name is missing, and responds with 503. */
  const recordsCurrentCopies = isSince('1.5.0')
  /** The data of earlier releases is migrated, and their znodes are open until then. */
  const needsMigration = !isSince('2.0.0')

  test('a server opens, and continues its work', async () => {
    const site = await unpackSite(release, 'server')
    const data = site.at('data')
    const volumes = volumesOf(site)
    const formats = formatsOf(site)
    for (const words of [['status'], ['bucket', 'show'], ['key', 'list']])
      await succeed(site, 'backpack', ...words, '--file', data)
    const backup = await site.run('backpack', 'backup', data, site.at('backup'))
    // The stores of the first release have no UUID until they are started, and a backup needs one.
    expect(backup.code, backup.stderr).toBe(isSince('1.1.0') ? 0 : 1)
    expect(formatsOf(site)).toEqual(formats)

    const received = await receiveEvents(site)
    const options = {
      directory: data,
      ...(hasDisks && { disks: site.disks.map((disk) => site.at(disk)) }),
      ...(hasDisks && { images: site.readJson<object>('images.json') }),
    }
    if (hasDisks) {
      renameSync(site.at(site.disks[1]), site.at('unmounted'))
      const alone = await serve(site, options)
      if (recordsCurrentCopies) await untilReady(alone.coordinator)
      expect(await site.changedResponses({ onlyStoredPhotos: !recordsCurrentCopies })).toEqual([])
      await alone.close()
      renameSync(site.at('unmounted'), site.at(site.disks[1]))
      expect(storeFormatsOf(site).map((format) => format === migratedFormat)).toEqual([true, !needsMigration])
    }

    const server = await serve(site, { ...options, ...(!hasDisks && { plainPort: site.ports.plain }) })
    await untilReady(server.coordinator)
    await untilDisksAreEqual(site)
    expect(await site.changedResponses()).toEqual([])
    await expectEvents(site, received)
    await expectErased(site, 'backpack', '--file', data)
    await expectPresets(site)
    await finishUpload(site)
    await finishMove(site)
    await importExport(site)
    await server.close()
    expect(site.readJson('data/cluster.json')).toMatchObject({ formatVersion: migratedFormat })
    expectMigratedStores(site, volumes)
  })

  if (hasDisks)
    test('a backup continues, and its generations restore', async () => {
      const site = await unpackSite(release, 'server')
      await receiveEvents(site)
      const disks = site.disks.map((disk) => site.at(disk))
      const server = await serve(site, { directory: site.at('data'), disks })
      await finishMove(site)
      // While no disk is known to be complete, a backup copies both.
      await untilDisksAreEqual(site)
      await untilSettled(site.at('data'))
      await server.close()
      // The first release with backups kept one generation, which the next run replaces.
      const keepsGenerations = isSince('1.3.0')
      if (!keepsGenerations) await expectGenerations(site)
      // The last run of the release was on the day after the others, and a target keeps one generation for each day.
      site.clock.aheadMs += 2 * dayMs
      const summary = await succeed(site, 'backpack', 'backup', site.at('data'), site.at('backup'), '--json')
      expect((JSON.parse(summary) as { writtenBytes: number }).writtenBytes).toBeLessThan(largeBytes)
      if (keepsGenerations) await expectGenerations(site)
    })

  test('separate daemons open, and make their queued copies', async () => {
    const { site, tree, address } = await unpackCluster(release, 'daemons')
    const { clusterSecret, ports } = site
    const volumes = volumesOf(site)
    const place = ['--zookeeper', address.zookeeper, '--root', address.root]
    for (const words of [
      ['bucket', 'show'],
      ['key', 'list'],
      ['model', 'save', site.at('saved.json')],
    ])
      await succeed(site, 'backpack-cluster', ...words, ...place)
    await expectUnchanged(site, tree)
    await using stranger = await openTree(address)
    if (needsMigration) expect(await stranger.get('/servers-map')).toBeDefined()
    else await expect(stranger.get('/servers-map')).rejects.toMatchObject({ code: 'TREE_REFUSED' })

    await serveStore(site, 0)
    const coordinator = await Coordinator.open({ cluster: address, clusterSecret, limits: patientLimits })
    onTestFinished(() => coordinator.close())
    if (clusterSecret !== undefined) await expectRestricted(site, stranger)
    await coordinator.listen({ host, port: ports.plain })
    await coordinator.listenS3({ host, port: ports.s3 })
    writeFileSync(site.at('gateway.json'), JSON.stringify({ proxy: { address: `${host}:${ports.gateway}` } }))
    await coordinator.listenGateway({ configFile: site.at('gateway.json') })
    await untilReady(coordinator)
    expect(await site.changedResponses()).toEqual([])

    await serveStore(site, 1)
    const replicator = await Replicator.open({ cluster: address, clusterSecret, repairEveryMs: 0 })
    onTestFinished(() => replicator.close())
    await untilDisksAreEqual(site)
    await expectErased(site, 'backpack-cluster', ...place)
    expect(await textOf(tree, '/format')).toBe(JSON.stringify({ format: migratedFormat }))
    expectMigratedStores(site, volumes)

    if (!existsSync(site.at('model.json'))) return
    const restored = ['--zookeeper', address.zookeeper, '--root', `${address.root}-restored`]
    await succeed(site, 'backpack-cluster', 'model', 'restore', site.at('model.json'), '--yes', ...restored)
    const show = (where: string[]) => succeed(site, 'backpack-cluster', 'bucket', 'show', '--json', ...where)
    expect(await show(restored)).toBe(await show(place))
  })

  if (isSince('1.4.0'))
    test('two members open, one after the other', async () => {
      const { site, tree, address } = await unpackCluster(release, 'members')
      const volumes = volumesOf(site)
      const formats = formatsOf(site)
      await succeed(site, 'backpack', 'bucket', 'show', '--file', site.at('one'))
      await expectUnchanged(site, tree)
      expect(formatsOf(site)).toEqual(formats)

      const received = await receiveEvents(site)
      const redis = servers.redis.map(({ port }) => ({ host, port }))
      const member = { ...address, redis, redisAccess: {}, advertise: host }
      const shared = { member, clusterSecret: new Secret(site.clusterSecret!) }
      await using stranger = await openTree(address)
      const one = await serve(site, { ...shared, directory: site.at('one') })
      await expectRestricted(site, stranger)
      if (recordsCurrentCopies) {
        await untilReady(one.coordinator)
        expect(await site.changedResponses()).toEqual([])
      }

      const { other: port, store2: storePort } = site.ports
      await serve(site, { ...shared, directory: site.at('two'), port, storePort })
      await untilReady(one.coordinator)
      await untilDisksAreEqual(site)
      expect(await site.changedResponses()).toEqual([])
      await expectEvents(site, received)
      await expectErased(site, 'backpack', '--file', site.at('one'))
      expectMigratedStores(site, volumes)
    })
})

/** The limit only guards against a hang. */
function untilReady(coordinator: Pick<Coordinator, 'whenReady'>): Promise<void> {
  return coordinator.whenReady({ signal: AbortSignal.timeout(60_000) })
}

async function succeed(site: OldSite, program: string, ...words: string[]): Promise<string> {
  const { code, stdout, stderr } = await site.run(program, ...words)
  expect(code, `${words.join(' ')}\n${stdout}${stderr}`).toBe(0)
  return stdout
}

/** It gets no key and no option for public access, so all access comes from the stored configuration. */
async function serve(site: OldSite, options: Pick<OnePortOptions, 'directory'> & Partial<OnePortOptions>) {
  const { s3: port, store1: storePort } = site.ports
  const server = await serveOnePort({
    ...{ host, port, log, store: storeOptions, limits: patientLimits },
    ...(options.member && { storePort }),
    access: { publicRead: undefined },
    onFatal: (error) => expect.unreachable(error.message),
    ...options,
  })
  const close = () => (closing ??= server.close())
  let closing: Promise<void> | undefined
  onTestFinished(close)
  return { coordinator: server.coordinator, close }
}

async function serveStore(site: OldSite, position: 0 | 1): Promise<Daemon> {
  const store = await Store.open({ ...storeOptions, path: site.at(site.disks[position]) })
  onTestFinished(() => store.close())
  const port = position === 0 ? site.ports.store1 : site.ports.store2
  const daemon = await startDaemon({ store, host, port, log, clusterSecret: site.clusterSecret! })
  onTestFinished(() => daemon.drain())
  return daemon
}

/** Also fills ZooKeeper and Redis. */
async function unpackCluster(release: string, kind: 'daemons' | 'members') {
  const zookeeper = servers.zooKeeper.connectString
  const { port } = servers.redis[0]!
  const site = await unpackSite(release, kind, { zookeeper: Number(zookeeper.split(':')[1]), redis: port })
  const address = { zookeeper, root: site.root! }
  const tree = await openTree(address, { clusterSecret: site.clusterSecret })
  onTestFinished(() => tree.close())
  const { '/': rootData, ...znodes } = site.readJson<Record<string, string>>('znodes.json')
  // The root lists the logins that the release has admitted, and each new znode admits only those.
  if (rootData !== undefined) await tree.set('/', Buffer.from(rootData), (await tree.get('/'))!.version)
  for (const [path, data] of Object.entries(znodes)) await tree.create(path, Buffer.from(data))
  const redis = new Redis({ host, port })
  onTestFinished(() => redis.disconnect())
  await redis.flushall()
  for (const [command, ...args] of site.readJson<[string, ...string[]][]>('redis.json'))
    await redis.call(command, args)
  return { site, tree, address }
}

async function textOf(tree: ClusterTree, path: string): Promise<string | undefined> {
  return (await tree.get(path))?.data.toString()
}

async function expectUnchanged(site: OldSite, tree: ClusterTree): Promise<void> {
  const znodes = site.readJson<Record<string, string>>('znodes.json')
  for (const path of ['/buckets-map', '/format', '/before-upgrade'])
    expect(await textOf(tree, path), path).toBe(znodes[path])
}

async function expectRestricted(site: OldSite, stranger: ClusterTree): Promise<void> {
  const paths = Object.keys(site.readJson<object>('znodes.json'))
  // The migration removes some znodes.
  const readable = await Promise.all(
    paths.map((path) =>
      stranger.get(path).then(
        (node) => (node ? path : []),
        () => [],
      ),
    ),
  )
  expect(readable.flat()).toEqual([])
  await expect(stranger.get('/servers-map')).rejects.toMatchObject({ code: 'TREE_REFUSED' })
}

/** What the migration would change on the disks. */
function formatsOf(site: OldSite) {
  const files = globSync('**/{store.json,cluster.json,*.before-upgrade}', { cwd: site.at() })
  return files.sort().map((name) => {
    const { formatVersion, nodes } = site.readJson<{
      formatVersion: number
      nodes?: Record<string, unknown>
    }>(name)
    return { name, formatVersion, buckets: nodes?.['/buckets-map'] }
  })
}

function storeFormatsOf(site: OldSite): number[] {
  return site.disks.map(
    (disk) => site.readJson<{ formatVersion: number }>(`${disk}/store.json`).formatVersion,
  )
}

function volumesOf(site: OldSite): Map<string, Buffer> {
  const paths = site.disks.flatMap((disk) => globSync(site.at(disk, 'volumes/*.volume')))
  expect(paths.length).toBeGreaterThanOrEqual(site.disks.length)
  return new Map(paths.map((path) => [path, readFileSync(path)]))
}

/** Volumes may only have grown. */
function expectMigratedStores(site: OldSite, volumes: ReadonlyMap<string, Buffer>): void {
  expect(storeFormatsOf(site)).toEqual([migratedFormat, migratedFormat])
  for (const [path, before] of volumes)
    expect(readFileSync(path).subarray(0, before.length).equals(before), path).toBe(true)
}

async function untilDisksAreEqual(site: OldSite): Promise<void> {
  async function blobsOn(disk: string): Promise<string[]> {
    await using store = await Store.open({ path: site.at(disk), readOnly: true })
    const blobs: string[] = []
    for await (const { info } of store.scan())
      blobs.push(`${info.name} ${hash('sha256', (await store.get(info.name))?.data ?? '')}`)
    return blobs
  }
  const difference = async () => {
    const [first, second] = [new Set(await blobsOn(site.disks[0])), new Set(await blobsOn(site.disks[1]))]
    return [...first.symmetricDifference(second)]
  }
  await expect.poll(difference, { interval: 250 }).toEqual([])
}

async function expectGenerations(site: OldSite): Promise<void> {
  for (const [position, { createdAt, photos }] of site.generations!.entries()) {
    const directory = site.at(`restored-${position}`)
    await succeed(site, 'backpack', 'restore', site.at('backup'), directory, '--at', createdAt)
    const server = await serve(site, { directory })
    await untilReady(server.coordinator)
    expect(await site.read(photos)).toEqual(photos)
    const privateOnes = { '/private/users/1/a.jpg': 'denied', '/originals/a.png': 'denied' }
    expect(await site.read(privateOnes, 'stranger')).toEqual(privateOnes)
    await server.close()
  }
}

/** Returns a set that gets the id of each event that arrives with its signature and its authorization. */
async function receiveEvents({ events, ports }: OldSite): Promise<Set<string>> {
  const ids = new Set<string>()
  if (events === undefined) return ids
  const key = Buffer.from(events.secret.replace('whsec_', ''), 'base64')
  const receiver = createServer((request, response) => {
    const { authorization, ...headers } = request.headers as Record<string, string>
    void text(request).then(
      (body) => {
        const signed = `${headers['webhook-id']}.${headers['webhook-timestamp']}.${body}`
        const signature = `v1,${createHmac('sha256', key).update(signed).digest('base64')}`
        if (headers['webhook-signature'] === signature && authorization === events.authorization)
          ids.add(headers['webhook-id']!)
        response.end()
      },
      () => undefined,
    )
  })
  await once(receiver.listen(ports.receiver, host), 'listening')
  onTestFinished(() => receiver.close().closeAllConnections())
  return ids
}

async function expectEvents({ events }: OldSite, received: ReadonlySet<string>): Promise<void> {
  await expect.poll(() => [...received].sort()).toEqual(events?.ids ?? [])
}

/** The trash has an ordinary deleted photo, but none that was erased. */
async function expectErased(site: OldSite, program: string, ...place: string[]): Promise<void> {
  if (site.erased === undefined) return
  await succeed(site, program, 'undelete', 'photos/deleted.jpg', '--list', ...place)
  for (const path of site.erased) {
    const { code, stderr } = await site.run(program, 'undelete', path.slice(1), ...place)
    expect(code, path).toBe(1)
    expect(stderr).toContain('VERSION_GONE')
    expect(await site.read({ [path]: null })).toEqual({ [path]: null })
  }
}

async function expectPresets(site: OldSite): Promise<void> {
  for (const [bucket, preset] of Object.entries(site.presets ?? {}))
    expect(await succeed(site, 'backpack', 'generate', bucket, '--file', site.at('data'))).toContain(preset)
}

async function finishUpload(site: OldSite): Promise<void> {
  if (site.upload === undefined) return
  const { path, completion, sha256 } = site.upload
  const response = await site.request('owner', 'POST', path, completion)
  expect(await response.text()).toContain('<CompleteMultipartUploadResult')
  const photos = { [path.split('?')[0]!]: sha256 }
  expect(await site.read(photos)).toEqual(photos)
}

async function finishMove(site: OldSite): Promise<void> {
  if (site.move === undefined) return
  const { reader, photos } = site.move
  await expect.poll(() => readFileSync(site.at('data/cluster.json'), 'utf8')).toContain('copiedAtMs')
  // A read would otherwise fetch what the move has left behind.
  await succeed(site, 'backpack', 'bucket', 'origin', 'moving', '--off', '--file', site.at('data'))
  expect(await site.read(photos)).toEqual(photos)
  const last = '/moving/c.jpg'
  const forStrangers = { [last]: reader === 'stranger' ? photos[last]! : 'denied' }
  expect(await site.read(forStrangers, 'stranger')).toEqual(forStrangers)
}

async function importExport(site: OldSite): Promise<void> {
  if (site.exported === undefined) return
  await succeed(site, 'backpack', 'import', site.at('export'), 'photos/imported/', '--file', site.at('data'))
  const photos = Object.fromEntries(
    Object.entries(site.exported).map(([name, sha256]) => [`/photos/imported/${name}`, sha256]),
  )
  expect(await site.read(photos)).toEqual(photos)
}
