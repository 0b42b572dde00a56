// A small file can be a huge image. With the limit of docs/appendix/nginx.md a worker refuses it and goes on.
// @module-tag linux
// @module-tag nginx
import { StoreNode } from '@backpack/test-cluster/store-node'
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { crc32, deflateSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { requestBlob, putOn } from './blob-requests.js'
import { imageSize } from './image-size.js'
import { snapshotOf } from './snapshots.js'
import { startTier } from './start-tier.js'

const photo = new URL('../../../../store/test/fixtures/images/animals/clown_loach_01.jpg', import.meta.url)
const docs = readFileSync(new URL('../../../../../docs/appendix/nginx.md', import.meta.url), 'utf8')

/** A black square, one bit a pixel. */
function blackPng(side: number): Buffer {
  const head = Buffer.alloc(13)
  head.writeUInt32BE(side, 0)
  head.writeUInt32BE(side, 4)
  head[8] = 1
  const rowBytes = 1 + Math.ceil(side / 8)
  const chunks = [
    ['IHDR', head],
    ['IDAT', deflateSync(Buffer.alloc(rowBytes * side))],
    ['IEND', Buffer.alloc(0)],
  ] as const
  return Buffer.concat([
    Buffer.from('89504e470d0a1a0a', 'hex'),
    ...chunks.map(([type, data]) => chunk(type, data)),
  ])
}

function chunk(type: string, data: Buffer): Buffer {
  const [length, checksum] = [Buffer.alloc(4), Buffer.alloc(4)]
  length.writeUInt32BE(data.length)
  checksum.writeUInt32BE(crc32(data, crc32(type)))
  return Buffer.concat([length, Buffer.from(type), data, checksum])
}

test('an image that exceeds the memory limit of a worker gets 415, and later ones are resized', async () => {
  const mebibytes = Number(/^LimitDATA=(\d+)M$/m.exec(docs)?.[1])
  const node = await StoreNode.start()
  const huge = blackPng(16_000)
  expect(huge.length).toBeLessThan(40_000)
  await putOn(node, '/huge.png', huge)
  await putOn(node, '/cat.jpg', readFileSync(photo))
  const storage = await startTier({}, snapshotOf({ 1: [node] }))
  const resizer = await startTier({ tier: 'resizer', storage: [storage.address] })
  const limit = (pid: string) => execFileSync('prlimit', [`--data=${mebibytes * 2 ** 20}`, '--pid', pid])
  // For the workers that the master has not started yet.
  limit(String(resizer.pid))
  const workers = readFileSync(`/proc/${resizer.pid}/task/${resizer.pid}/children`, 'latin1')
    .trim()
    .split(' ')
  for (const pid of workers) limit(pid)
  for (let round = 0; round < 5; round++) {
    expect((await requestBlob(resizer.port, '/1:huge.png?w=100')).status).toBe(415)
    expect(imageSize((await requestBlob(resizer.port, '/1:cat.jpg?w=100')).body).width).toBe(100)
  }
})
