// What is read ahead for a repair: the right bytes in any order, and little more than was wanted if that is scattered.
import { randomBytes } from 'node:crypto'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, onTestFinished, test } from 'vitest'
import { nodeDiskFiles } from '../src/engine/disk/disk-files.js'
import { writeFully } from '../src/engine/disk/whole-io.js'
import { VolumeFile } from '../src/engine/volume/volume-file.js'
import { ReadAhead } from '../src/read-ahead.js'

const mebibyte = 1024 * 1024
const contents = Buffer.alloc(24 * mebibyte, randomBytes(65_521))

async function start() {
  const volume = await VolumeFile.create(nodeDiskFiles, temporaryDirectory(), { volumeId: 1, storeId: 1 })
  onTestFinished(() => volume.close())
  await writeFully(volume.file, [contents], 0)
  volume.committedBytes = contents.length
  const disk = { bytesRead: 0, badAt: -1 }
  const read = volume.file.read.bind(volume.file)
  volume.file.read = async (buffer, position) => {
    disk.bytesRead += buffer.length
    if (position <= disk.badAt && disk.badAt < position + buffer.length) throw new Error('EIO')
    return read(buffer, position)
  }
  const ahead = new ReadAhead({ run: (work) => work() }, 8 * 1024 * 1024)
  onTestFinished(() => ahead.close())
  const want = async (offsetBytes: number, lengthBytes: number) => {
    const into = Buffer.alloc(lengthBytes)
    if (!(await ahead.read(volume, [{ offsetBytes, into }]))) return 'failed'
    return into.equals(contents.subarray(offsetBytes, offsetBytes + lengthBytes)) ? 'right' : 'wrong'
  }
  return { volume, disk, want }
}

test('concurrent reads that overlap, skip and go back get their bytes', async () => {
  const { want } = await start()
  const steps = [1, 0.9, 1, 1, 1.7, 1, -0.5, 1, 4, 1, 1, -9, 1, 1, 1, 1, 12, 1]
  let at = 0
  const results = await Promise.all(steps.map((step) => want((at += Math.floor(step * mebibyte)), mebibyte)))
  expect(results).toEqual(steps.map(() => 'right'))
})

test.each([
  [100, 400_000],
  [mebibyte, 4 * mebibyte],
])('photos of %i bytes, one in every %i, cost only their size', async (sizeBytes, stepBytes) => {
  const { disk, want } = await start()
  for (let at = 0; at < 6; at++) expect(await want(at * stepBytes, sizeBytes)).toBe('right')
  expect(disk.bytesRead).toBe(6 * sizeBytes)
})

test('a bad sector fails only its block, and is read once', async () => {
  const { disk, want } = await start()
  disk.badAt = 6 * mebibyte
  const results: string[] = []
  for (let at = 0; at < 24; at++) results.push(await want(at * mebibyte, mebibyte))
  expect(results.join(' ')).toMatch(/^(right )+(failed ){1,9}(right ?)+$/)
  expect(disk.bytesRead).toBe(contents.length)
})

test('bytes are not read before they are committed', async () => {
  const { volume, disk, want } = await start()
  volume.committedBytes = 5 * mebibyte
  for (let at = 0; at < 5; at++) await want(at * mebibyte, mebibyte)
  expect(await want(5 * mebibyte, 10)).toBe('failed')
  expect(disk.bytesRead).toBe(5 * mebibyte)
  volume.committedBytes = contents.length
  expect(await want(5 * mebibyte, 10)).toBe('right')
})
