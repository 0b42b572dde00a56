// One very large blob through a coordinator in a process of its own, whose memory is measured from outside.
// @module-tag linux
import { forgetPeak, residentBytes } from '@backpack/test-cluster/resident-bytes'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { addServer, addShard, FileTree, initCluster, setShardWritable } from '@backpack/cluster-model'
import { ServerProcess } from '@backpack/test-cluster/servers/server-process'
import { createHash, type Hash } from 'node:crypto'
import { readdirSync } from 'node:fs'
import { type IncomingMessage, request as httpRequest } from 'node:http'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { fullFaults } from '@backpack/test-cluster/fault-count'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'

const mebibyte = 1024 * 1024
const aboveIdleBytesMax = 150 * mebibyte
const chunk = patternBytes(mebibyte + 13)

function* bytesOf(sizeBytes: number, hash: Hash): Generator<Buffer> {
  for (let left = sizeBytes; left > 0; left -= chunk.length) {
    const part = chunk.subarray(0, Math.min(left, chunk.length))
    hash.update(part)
    yield part
  }
}

function exchange(
  port: number,
  { method, target, sizeBytes }: { method: string; target: string; sizeBytes?: number },
  body: Iterable<Buffer> = [],
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const headers = sizeBytes === undefined ? {} : { 'Content-Length': sizeBytes }
    const client = httpRequest({ port, host: '127.0.0.1', method, path: target, headers }, resolve)
    client.on('error', reject)
    pipeline(Readable.from(body), client).catch(reject)
  })
}

async function upload(port: number, name: string, sizeBytes: number): Promise<string> {
  const hash = createHash('sha256')
  const response = await exchange(
    port,
    { method: 'PUT', target: `/${name}`, sizeBytes },
    bytesOf(sizeBytes, hash),
  )
  const text = Buffer.concat(await response.toArray()).toString()
  expect([response.statusCode, text]).toEqual([200, '{"shard_id":"1"}'])
  return hash.digest('hex')
}

async function download(port: number, name: string): Promise<string> {
  const response = await exchange(port, { method: 'GET', target: `/1:${name}` })
  expect(response.statusCode).toBe(200)
  const hash = createHash('sha256')
  await pipeline(response, hash)
  return hash.digest('hex')
}

test('a large photo is uploaded to two nodes and downloaded within 150 MB above idle', async () => {
  const sizeBytes = (fullFaults ? 1024 : 192) * mebibyte
  const directory = temporaryDirectory()
  const file = join(directory, 'tree.json')
  const spoolDirectory = join(directory, 'spool')
  const nodes = [await StoreNode.start({ id: '1' }), await StoreNode.start({ id: '2' })]
  {
    await using tree = await FileTree.open({ path: file })
    await initCluster(tree, { queueKey: 'backpack', queueServers: [] }, {})
    for (const { id, url } of nodes) await addServer(tree, { id, url, ifExists: 'refuse' }, {})
    await addShard(tree, { id: '1', nodes: ['1', '2'], capacityBytes: 2 ** 40, ifExists: 'refuse' }, {})
    await setShardWritable(tree, { id: '1', writable: true }, {})
  }
  const options = {
    cluster: { file },
    queue: { directory: join(directory, 'queue') },
    spoolDirectory,
    copies: 2,
  }
  const program = fileURLToPath(new URL('../helpers/coordinator-process.mjs', import.meta.url))
  const coordinator = new ServerProcess(process.execPath, [program, JSON.stringify(options)])
  onTestFinished(() => coordinator.stop())
  const port = Number((await coordinator.printed(/^(\d+)$/m))[1])

  // One of each first, so that idle means a warmed-up process.
  expect(await upload(port, 'first', 8 * mebibyte)).toBe(await download(port, 'first'))
  const idleBytes = residentBytes(coordinator.pid).now
  forgetPeak(coordinator.pid)
  const sent = await upload(port, 'large', sizeBytes)
  const uploadPeakBytes = residentBytes(coordinator.pid).peak
  forgetPeak(coordinator.pid)
  const received = await download(port, 'large')
  const downloadPeakBytes = residentBytes(coordinator.pid).peak
  const shown = [idleBytes, uploadPeakBytes, downloadPeakBytes].map((bytes) => (bytes / mebibyte).toFixed(0))
  console.log(
    `${sizeBytes / mebibyte} MiB: idle ${shown[0]} MiB, peak up ${shown[1]} MiB, peak down ${shown[2]} MiB`,
  )
  expect(received).toBe(sent)
  expect(Math.max(uploadPeakBytes, downloadPeakBytes) - idleBytes).toBeLessThanOrEqual(aboveIdleBytesMax)
  expect(readdirSync(spoolDirectory)).toEqual([])
  const etags = await Promise.all(nodes.map(async ({ store }) => (await store.head('large'))?.etag))
  expect(new Set(etags).size).toBe(1)
})
