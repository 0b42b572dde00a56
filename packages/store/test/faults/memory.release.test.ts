// The memory use of the daemon and the table, measured from outside of their processes.
// @module-tag linux
import { forgetPeak, residentBytes } from '@backpack/test-cluster/resident-bytes'
import { bundleSource } from '@backpack/test-cluster/bundle-source'
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { faultCount, fullFaults } from '@backpack/test-cluster/fault-count'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import type { LoadOrders } from '../helpers/daemon-load.js'
import { DaemonProcess } from '../helpers/daemon-process.js'
import type { TableMemory } from '../helpers/daemon-table-memory.js'

const run = promisify(execFile)
const helpers = join(import.meta.dirname, '../helpers')
const mebibyte = 1024 * 1024
const sizeBytes = 20_000_000
const aboveIdleBytesMax = 300 * mebibyte
const bytesPerNameMax = 18
/** A young generation that neither grows nor shrinks, so that resident bytes reflect the table. */
const steadyHeap = ['--expose-gc', '--min-semi-space-size=2', '--max-semi-space-size=2']
/** By how much two runs of one program differ. */
const processNoiseBytes = 16 * mebibyte
const waitMs = 600_000

test('parallel uploads and downloads of 20 MB stay within 300 MB above idle', async () => {
  const count = faultCount('parallel transfers of 20 MB', { short: 4, full: 200 })
  const loadBundle = bundleSource(join(helpers, 'daemon-load.ts'))
  // On a busy machine a transfer may wait long to be scheduled. That is not a failure here.
  const daemon = new DaemonProcess({
    store: { path: temporaryDirectory(), reserveBytes: 0, waitMsMax: waitMs },
  })
  onTestFinished(() => daemon.kill())
  await daemon.opening()
  const port = await daemon.listening()
  // One of each first, so that idle means a process that has warmed up.
  for (const action of ['upload', 'download'] as const)
    await load({ port, action, count: 1, sizeBytes, slowEvery: 0 })
  const idleBytes = residentBytes(daemon.pid).now
  const aboveIdleBytes: number[] = []
  for (const action of ['upload', 'download'] as const) {
    forgetPeak(daemon.pid)
    await load({ port, action, count, sizeBytes, slowEvery: 10 })
    const peakBytes = residentBytes(daemon.pid).peak
    console.log(
      `${count} parallel ${action}s of 20 MB: idle ${inMebibytes(idleBytes)}, peak ${inMebibytes(peakBytes)}, ` +
        `${inMebibytes(peakBytes - idleBytes)} above idle`,
    )
    aboveIdleBytes.push(peakBytes - idleBytes)
  }
  expect(Math.max(...aboveIdleBytes)).toBeLessThanOrEqual(aboveIdleBytesMax)

  async function load(orders: LoadOrders): Promise<void> {
    await run(process.execPath, [loadBundle, JSON.stringify(orders)])
  }
})

test('the table takes at most 18 bytes per name', async () => {
  const bundle = bundleSource(join(helpers, 'daemon-table-memory.ts'))
  for (const names of fullFaults ? [5_000_000, 7_000_000, 10_000_000] : [500_000]) {
    const { stdout } = await run(process.execPath, [
      ...steadyHeap,
      bundle,
      String(names),
      ...(fullFaults ? ['timed'] : []),
    ])
    const memory = JSON.parse(stdout) as TableMemory
    const perName = (bytes: number) => bytes / names
    console.log(
      `table of ${names} names: ${perName(memory.tableBytes).toFixed(2)} bytes per name in its arrays, ` +
        `${perName(memory.arrayBufferBytes).toFixed(2)} in ArrayBuffers, ${perName(memory.residentBytes).toFixed(2)} resident`,
    )
    if (fullFaults)
      console.log(
        `longest publish ${memory.longestPublishMs.toFixed(2)} ms, by processor time ${memory.longestPublishCpuMs.toFixed(2)} ms`,
      )
    expect(memory.names).toBe(names)
    expect(perName(memory.tableBytes)).toBeLessThanOrEqual(bytesPerNameMax)
    expect(perName(memory.arrayBufferBytes)).toBeLessThanOrEqual(bytesPerNameMax)
    expect(memory.residentBytes).toBeLessThanOrEqual(bytesPerNameMax * names + processNoiseBytes)
  }
})

function inMebibytes(bytes: number): string {
  return `${(bytes / mebibyte).toFixed(0)} MiB`
}
