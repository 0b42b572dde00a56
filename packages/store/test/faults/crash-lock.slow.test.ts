// A process killed while it takes the directory's lock leaves nothing that keeps the next one out.
// @module-tag flock
import { readdirSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { DaemonProcess } from '../helpers/daemon-process.js'
import { openStore } from '../helpers/open-store.js'

test('a directory opens at once after a process was killed at any moment of opening it', async () => {
  const kills = faultCount('SIGKILLs while opening', { short: 3, full: 200 })
  const random = printedRandom('killed openings')
  const path = temporaryDirectory()
  for (let kill = 0; kill < kills; kill++) {
    const early = new DaemonProcess({ store: { path, reserveBytes: 0 } })
    onTestFinished(() => early.kill())
    await early.opening()
    // Microseconds matter here: the lock is taken right after this line.
    const untilMs = performance.now() + 4 * random.next()
    while (performance.now() < untilMs);
    await early.kill()
    const store = await openStore({ path })
    await store.close()
  }
})

test('an unfinished lock does not count, and does not stay forever', async () => {
  const path = temporaryDirectory()
  const young = join(path, 'lock-1-00000001.tmp')
  writeFileSync(young, '{"pid":')
  await (await openStore({ path })).close()
  expect(readdirSync(path).filter((name) => name.startsWith('lock-'))).toEqual(['lock-1-00000001.tmp'])
  utimesSync(young, 0, 0)
  await (await openStore({ path })).close()
  expect(readdirSync(path).filter((name) => name.startsWith('lock-'))).toEqual([])
})
