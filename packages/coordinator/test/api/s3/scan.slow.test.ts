// The scan of a bucket through real stores, with the client, GNU tar and raw requests.
import { revokeKey, treePaths, writeNode } from '@backpack/cluster-model'
import { untilSeen } from '@backpack/test-cluster/small-cluster'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { flipBit, volumePath } from '../../../../store/test/helpers/volume-on-disk.js'
import { bucketShards, type ScanBucketOptions, scanBucket } from '../../../src/client.js'
import type { Core } from '../../../src/core/index.js'
import { tokenOf } from './signing.js'
import { anonymous, type S3Plan, smallS3 } from './small-s3.js'

const mebibyte = 1024 * 1024

async function start(plan: S3Plan = {}) {
  const site = await smallS3({ nodesPerShard: [2], ...plan })
  const bucket = site.coordinator.bucket('photos')
  const access = {
    endpoint: `http://127.0.0.1:${site.s3.port}`,
    credentials: { accessKeyId: 'wendy', secretAccessKey: tokenOf('wendy') },
    bucket: 'photos',
  }
  const stored = new Map<string, Buffer>()
  const put = async (key: string, sizeBytes: number) => {
    stored.set(key, randomBytes(sizeBytes))
    await bucket.put(key, stored.get(key)!)
  }
  const putInParts = async (key: string, sizes: number[]) => {
    const upload = await bucket.uploads.begin(key)
    const bodies = sizes.map((size) => randomBytes(size))
    const parts = []
    for (const [at, body] of bodies.entries())
      parts.push(await bucket.uploads.putPart({ ...upload, number: at + 1 }, body))
    await bucket.uploads.complete(upload, parts)
    stored.set(key, Buffer.concat(bodies))
    return upload.uploadId
  }
  /** A line for each entry. An object must have the bytes that were stored. */
  const scan = async (options: Partial<ScanBucketOptions> = {}) => {
    const lines: string[] = []
    for await (const entry of scanBucket({ ...access, retryForMs: 0, ...options })) {
      if (entry.type === 'object') expect((await entry.bytes()).equals(stored.get(entry.key)!)).toBe(true)
      lines.push(
        entry.type === 'object' ? entry.key : `${entry.type} ${'key' in entry ? entry.key : entry.shard}`,
      )
    }
    return lines
  }
  const damage = async (nodeId: string, end: string, atBytes: number) => {
    const { store, path } = site.node(nodeId)
    for await (const { info } of store.scan())
      if (info.name.includes(end))
        flipBit(volumePath(path, info.location.volumeId), info.location.offsetBytes + atBytes, 0)
  }
  return { ...site, bucket, access, stored, put, putInParts, scan, damage }
}

async function firstOf(options: ScanBucketOptions) {
  for await (const entry of scanBucket(options)) return entry
  throw new Error('The scan is empty')
}

test.each([true, false])(
  'every current object arrives once, in the order of the disk; fast path: %s',
  async (fastLane) => {
    const { put, putInParts, scan, bucket } = await start({ fastLane })
    for (const key of ['z', 'gone', 'twice', 'dir/a', 'dir/é +%']) await put(key, 3_000)
    await put('empty', 0)
    await put('large', 3 * mebibyte)
    await putInParts('parts', [9 * mebibyte, 9 * mebibyte, 5])
    await put('twice', 512)
    await bucket.delete('gone')
    expect(await scan()).toEqual(['z', 'dir/a', 'dir/é +%', 'empty', 'parts', 'twice', 'large'])
    expect(await scan({ prefix: 'dir/é' })).toEqual(['dir/é +%'])
    expect(await scan({ prefix: 'nothing' })).toEqual([])
  },
)

test('an entry has the metadata that S3 shows', async () => {
  const { ask, access } = await start()
  const headers = { 'content-type': 'image/png', 'x-amz-meta-owner': 'ann', 'x-amz-tagging': 'a=b' }
  await ask('PUT /photos/cat', { body: 'meow', headers })
  expect(await firstOf(access)).toMatchObject({
    key: 'cat',
    sizeBytes: 4,
    etag: (await ask('HEAD /photos/cat')).headers['etag'],
    contentType: 'image/png',
    headers: { 'x-amz-meta-owner': 'ann' },
    tags: { a: 'b' },
    shard: '1',
  })
})

test('shards can be scanned separately, and every cursor continues with the rest', async () => {
  const { put, scan, access, stored } = await start({ nodesPerShard: [1, 2] })
  for (let at = 0; at < 30; at++) await put(`photo-${at}`, 100)
  expect(await bucketShards(access)).toEqual(['1', '2'])
  const all = await scan()
  expect([...(await scan({ shard: '1' })), ...(await scan({ shard: '2' }))]).toEqual(all)
  expect(all.toSorted()).toEqual([...stored.keys()].sort())
  let seen = 0
  for await (const { cursor } of scanBucket(access)) expect(await scan({ cursor })).toEqual(all.slice(++seen))
})

test('the lookup decides, and not the scanned copy', async () => {
  const { scan, node, stored, coordinator } = await start({ nodesPerShard: [2, 1] })
  const [deleted, replaced] = ['deleted', 'replaced']
  const nameOf = (key: string) => `-/b/${coordinator.snapshot.buckets.get('photos')!.namespace}/${key}`
  // An upload could go to either shard.
  const first = { version: BigInt(Date.now()) << 16n }
  for (const key of [deleted, replaced])
    for (const id of ['11', '12']) await node(id).store.put(nameOf(key), Buffer.from('older'), first)
  const version = BigInt(Date.now() + 1_000) << 16n
  await node('21').store.put(nameOf(deleted), Buffer.from('moved'), { version })
  await node('21').store.delete(nameOf(deleted), { version: version + 2n })
  stored.set(replaced, Buffer.from('newer'))
  await node('12').store.put(nameOf(replaced), Buffer.from('newer'), { version })
  const keys = await scan()
  expect([keys.includes(deleted), keys.includes(replaced)]).toEqual([false, true])
})

test('an empty disk is not chosen, even before a replicator has recorded it', async () => {
  const { put, scan, node, tree } = await start()
  await put('cat', 10)
  const record = { run: '0123456789abcdef', changedAtMs: 0 }
  await writeNode(tree, `${treePaths.lineage}/11`, Buffer.from(JSON.stringify(record)))
  await node('11').restartEmpty()
  await node('12').stop()
  await expect(scan()).rejects.toThrow(/cannot be scanned/)
})

test('a copy that gets an empty disk while its reader pauses hides nothing', async () => {
  const { put, coordinator, node, stored } = await start()
  for (let at = 0; at < 70; at++) await put(`photo-${at}`, 10)
  const names = new Set<string>()
  for await (const item of (coordinator.core as Core).bucket('photos').scan()) {
    if (item.kind !== 'object') continue
    if (names.size === 0) await node('11').restartEmpty()
    names.add(item.photo.name)
  }
  expect(names).toEqual(new Set(stored.keys()))
})

test('a copy that waits for a write is not chosen', async () => {
  const { put, scan, node } = await start()
  await put('both', 10)
  await node('11').stop()
  await put('missed', 10)
  await node('11').restart()
  // More photos make it the first choice.
  for (const name of ['a', 'b']) await node('11').store.put(name, Buffer.from(name))
  await expect.poll(() => scan().catch(() => []), { timeout: 20_000 }).toEqual(['both', 'missed'])
})

test('a damaged photo comes from the sibling, and one without an intact copy is named', async () => {
  const { put, putInParts, scan, damage } = await start()
  for (const kind of ['one', 'both']) {
    await put(`small-${kind}`, 3_000)
    await put(`header-${kind}`, 3_000)
    await put(`large-${kind}`, 3 * mebibyte)
    const uploadId = await putInParts(`parts-${kind}`, [9 * mebibyte, 9 * mebibyte])
    for (const nodeId of kind === 'one' ? ['11'] : ['11', '12']) {
      await damage(nodeId, `small-${kind}`, 2_000)
      await damage(nodeId, `header-${kind}`, 10)
      await damage(nodeId, `large-${kind}`, 2 * mebibyte)
      await damage(nodeId, `${uploadId}/00002`, 5 * mebibyte)
    }
  }
  await put('after', 2 * mebibyte)
  const kinds = ['header', 'large', 'parts', 'small']
  const expected = ['after', ...kinds.flatMap((kind) => [`${kind}-one`, `lost ${kind}-both`])]
  expect((await scan()).sort()).toEqual(expected.sort())
})

test('a cursor survives a restart of its copy, and on another copy the shard begins again', async () => {
  const { put, scan, node, access } = await start({ limits: { scanCopyWaitMs: 1_500 } })
  for (const key of ['a', 'b']) await put(key, 10)
  const { cursor } = await firstOf(access)
  await node('11').restart()
  expect(await scan({ cursor, retryForMs: 20_000 })).toEqual(['b'])
  await node('11').stop()
  expect(await scan({ cursor, retryForMs: 20_000 })).toEqual(['restart 1', 'a', 'b'])
  await node('12').stop()
  await expect(scan({ cursor })).rejects.toMatchObject({ details: { code: 'ServiceUnavailable' } })
})

test('the client resumes a stream that is cut again and again, also inside a large object', async () => {
  const { put, scan, s3, stored } = await start()
  await Promise.all(Array.from({ length: 60 }, (_, at) => put(`photo-${at}`, 100_000)))
  await put('huge', 17 * mebibyte)
  let cuts = 0
  const proxy = await TcpProxy.start(
    () => s3.port,
    (client, server) => {
      let left = 2_500_000
      client.pipe(server)
      server.on('data', (bytes: Buffer) => {
        if (left > 0) client.write(bytes.subarray(0, left))
        if (left > 0 && (left -= bytes.length) <= 0) client.end(() => cuts++)
      })
    },
  )
  const keys = await scan({ endpoint: proxy.url, retryForMs: 20_000 })
  expect([keys.sort(), cuts > 7]).toEqual([[...stored.keys()].sort(), true])
})

test('GNU tar extracts the archive into its folder, and fails for one that has ended early', async () => {
  const site = await start({ nodesPerShard: [1], limits: { scanCopyWaitMs: 0 } })
  const { put, ask, stored, node } = site
  const long = `${'é'.repeat(100)}/${'b'.repeat(200)}`
  for (const key of ['a/b.jpg', long, '../up', '/root', 'line\nfeed', '.backpack-scan/end'])
    await put(key, 512)
  // No file system has a file and a folder with one name.
  for (const key of ['album', 'album/a.jpg', 'late/2027/a.jpg', 'late']) await put(key, 512)
  const folder = temporaryDirectory()
  const extract = (input: Buffer) =>
    spawnSync('tar', ['-x', '--warning=no-unknown-keyword', '--warning=no-timestamp', '-C', folder], {
      input,
    })
  const { body } = await ask('GET /photos?scan')
  expect(extract(body)).toMatchObject({ status: 0, stderr: Buffer.alloc(0) })
  for (const key of ['a/b.jpg', long, 'album', 'late'])
    expect(readFileSync(join(folder, key))).toEqual(stored.get(key))
  expect(readdirSync(join(folder, '.backpack-scan/escaped'))).toHaveLength(6)
  expect(readdirSync(join(folder, '.backpack-scan')).sort()).toEqual(['end', 'escaped'])
  const ofAlbum = (await ask('GET /photos?scan&prefix=album/')).body
  expect(spawnSync('tar', ['-t'], { input: ofAlbum }).stdout.toString()).toContain('album/a.jpg')
  const cursor = /cursor=(\S+)/.exec(body.toString('latin1'))![1]
  await node('11').stop()
  await untilSeen(site, '11', 'down')
  expect((await ask('GET /photos?scan')).outcome).toMatch(/^503/)
  // A resumed scan reports progress while it waits for its copy, so it fails after its status is sent.
  const failed = await ask(`GET /photos?scan&cursor=${cursor}`)
  expect([failed.outcome, extract(failed.body).status]).toEqual(['200', 2])
})

test('a scan needs a key, also in a public bucket, and refuses what it does not understand', async () => {
  const { outcome } = await start({ buckets: { photos: { wendy: 2, rita: 0, '*': 3 }, other: { otto: 2 } } })
  expect(await outcome('GET /photos', anonymous)).toBe('200')
  expect(await outcome('GET /photos?scan', { user: 'rita' })).toBe('200')
  for (const query of ['scan', 'scan=shards'])
    for (const sender of [anonymous, { user: 'otto' }])
      expect(await outcome(`GET /photos?${query}`, sender)).toBe('403 AccessDenied')
  for (const query of [
    'scan&cursor=nonsense',
    'scan&shard=9',
    'scan&prefx=a',
    'scan=all',
    `scan&prefix=${'a'.repeat(1_025)}`,
  ])
    expect(await outcome(`GET /photos?${query}`)).toMatch(/^400 /)
})

test.each([true, false])('a stop does not wait for a scan; fast path: %s', async (fastLane) => {
  const { put, access, s3 } = await start({ fastLane, limits: { drainMs: 3_600_000, stalledMs: 3_600_000 } })
  for (let at = 0; at < 30; at++) await put(`photo-${at}`, mebibyte)
  const stalled = scanBucket({ ...access, retryForMs: 0 })
  await stalled.next()
  await s3.drain()
  await expect(async () => {
    for await (const _ of stalled);
  }).rejects.toMatchObject({ code: 'GATEWAY_AWAY' })
})

test('scans are bounded, and the place of a stalled reader becomes free', async () => {
  const { put, access, outcome } = await start({ limits: { scansMax: 1, stalledMs: 1_500 } })
  for (let at = 0; at < 30; at++) await put(`photo-${at}`, mebibyte)
  const stalled = scanBucket(access)
  await stalled.next()
  expect(await outcome('GET /photos?scan&prefix=none')).toBe('503 SlowDown')
  await expect.poll(() => outcome('GET /photos?scan&prefix=none'), { timeout: 20_000 }).toBe('200')
  let count = 1
  for await (const _ of stalled) count++
  expect(count).toBe(30)
})

test('a key that is revoked ends its scan, with an archive that tar refuses', async () => {
  const { put, access, tree, coordinator } = await start({ buckets: { photos: { wendy: 2, rita: 0 } } })
  for (let at = 0; at < 30; at++) await put(`photo-${at}`, mebibyte)
  const received: Buffer[] = []
  const proxy = await TcpProxy.start(
    () => Number(new URL(access.endpoint).port),
    (client, server) =>
      client
        .pipe(server)
        .on('data', (bytes: Buffer) => received.push(bytes))
        .pipe(client),
  )
  const entries = scanBucket({ ...access, endpoint: proxy.url })
  await entries.next()
  const before = coordinator.snapshot
  await revokeKey(tree, { accessKey: 'wendy' })
  await expect.poll(() => coordinator.snapshot !== before).toBe(true)
  const rest = async () => {
    for await (const _ of entries);
  }
  await expect(rest()).rejects.toMatchObject({
    code: 'REQUEST_REFUSED',
    details: { code: 'InvalidAccessKeyId' },
  })
  const input = Buffer.from(withoutChunks(Buffer.concat(received).toString('latin1')), 'latin1')
  expect(spawnSync('tar', ['-t'], { input }).stderr.toString()).toContain('Unexpected EOF')
})

function withoutChunks(response: string): string {
  let body = ''
  for (let at = response.indexOf('\r\n\r\n') + 4; ;) {
    const start = response.indexOf('\r\n', at) + 2
    const size = Number.parseInt(response.slice(at, start), 16)
    if (!(size > 0) || start === 1) return body
    body += response.slice(start, start + size)
    at = start + size + 2
  }
}
