// On a main thread that is never quiet, jobs run only by their reservation, which they also share with endless scans.
import { ThreadSlices } from '@backpack/system'
import { runHosted } from '@backpack/test-cluster/command-host'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { readFileSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { filesBelow, Machine, serve, unmount } from '../backup/machine.js'

const erasureMs = 10_000
const keys = Array.from({ length: 1_000 }, (_, at) => `${at}.jpg`)
const secret = 'the content that must be erased'

/** Blocks the thread like requests would, but leaves the core to other tests. */
function saturate(): void {
  let isOver = false
  const block = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
  const request = async () => {
    while (!isOver) await setImmediate().then(() => block(2))
  }
  const scan = async () => {
    for (const slices = new ThreadSlices(); !isOver; await slices.next()) while (!slices.isOver) block(0.25)
  }
  const running = Promise.all([request(), scan(), scan()])
  onTestFinished(async () => {
    isOver = true
    await running
  })
}

test('a saturated server refills a disk, reports a mass deletion, and erases in time', async () => {
  const { directory, disks } = new Machine()
  const backpack = async (...args: string[]) => {
    const { code, stdout, stderr } = await runHosted('backpack', [...args, '--file', directory])
    expect(code, stderr).toBe(0)
    return stdout
  }
  const isOn = (disk: string) => filesBelow(disk).some((path) => readFileSync(path).includes(secret))
  const inBatches = async (names: readonly string[], work: (key: string) => Promise<unknown>) => {
    for (let at = 0; at < names.length; at += 50) await Promise.all(names.slice(at, at + 50).map(work))
  }
  const first = await serve({ directory, disks })
  await inBatches(keys, (key) => first.send('PUT', key, key))
  await first.send('PUT', 'secret.jpg', secret)
  await untilSettled(directory)
  // The next server reads this history at once. After a first reading, it would rest for half a minute.
  await inBatches(keys.slice(0, 600), (key) => first.send('DELETE', key))
  await first.close()
  unmount(disks[1])
  const server = await serve({ directory })
  saturate()

  await backpack('disk', 'replace', disks[1], disks[1], '--force')
  await untilSettled(directory)
  expect(disks.filter(isOn)).toEqual(disks)

  await expect.poll(() => backpack('status', '--json'), { interval: 500 }).toContain('MASS_DELETION')

  await backpack('retention', '--erase-after', `${erasureMs / 1_000}s`, '--yes')
  await server.send('DELETE', 'secret.jpg')
  await expect.poll(() => disks.filter(isOn), { timeout: erasureMs, interval: 250 }).toEqual([])
})
