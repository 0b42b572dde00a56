// A store with half of its photos deleted shrinks to the size of the rest, and the cost grows linearly with the photos.
import { execFile } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { bundleSource } from '@backpack/test-cluster/bundle-source'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import type { HalfDeleted } from '../helpers/half-deleted-main.js'

const run = promisify(execFile)
const overLiveSizeMax = 1.05

async function halfDelete(bundle: string, photos: number): Promise<HalfDeleted> {
  const path = temporaryDirectory()
  const { stdout } = await run(process.execPath, [bundle, JSON.stringify({ path, photos })])
  rmSync(path, { recursive: true })
  const result = JSON.parse(stdout) as HalfDeleted
  const { diskBytes, diskCalls, ms, cpuMs, peakBytes } = result
  const inSeconds = Object.entries(ms).map(([what, time]) => `${what} ${(time / 1000).toFixed(1)} s`)
  const ofLive = (diskBytes.compacted / (diskBytes.full / 2)) * 100
  console.log(
    `${photos} photos, half deleted: ${inMegabytes(diskBytes.full)}, compacted ${inMegabytes(diskBytes.compacted)}, ` +
      `${ofLive.toFixed(1)} % of the live size; ${inSeconds.join(', ')}; ${(cpuMs / 1000).toFixed(1)} s of processor; ` +
      `${diskCalls} calls of the disk to compact; peak ${inMegabytes(peakBytes)}`,
  )
  return result
}

test('half of the photos deleted and compacted leave the size of the other half', async () => {
  const photos = faultCount('photos of which half are deleted', { short: 3_000, full: 2_000_000 })
  const bundle = bundleSource(join(import.meta.dirname, '../helpers/half-deleted-main.ts'))
  const few = await halfDelete(bundle, photos / 10)
  const many = await halfDelete(bundle, photos)
  for (const { diskBytes, wrongPhotos } of [few, many]) {
    expect(wrongPhotos).toBe(0)
    expect(diskBytes.compacted).toBeLessThanOrEqual((diskBytes.full / 2) * overLiveSizeMax)
  }
  expect(many.names).toBe(photos / 2)
  // CPU time would depend on other processes. The number of disk calls does not.
  expect(many.diskCalls).toBeLessThanOrEqual(few.diskCalls * 10 * 1.05)
  expect(many.peakBytes).toBeLessThanOrEqual(few.peakBytes * 10)
})

function inMegabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(1)} MB`
}
