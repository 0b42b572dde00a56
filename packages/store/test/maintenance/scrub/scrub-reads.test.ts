import { SimulatedDisks } from '@backpack/test-cluster/simulated-disks'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Store } from '../../../src/index.js'
import { newPass } from '../../../src/maintenance/scrub/scrub-pass.js'

test('the scrub reads megabytes at a time, whatever the size of the photos', async () => {
  const [disks, path] = [new SimulatedDisks(), temporaryDirectory()]
  const options = { path, files: disks.files, reserveBytes: 0 }
  const filled = await Store.open(options)
  for (const [at, bytes] of [...Array<number>(30).fill(400_000), 3_000_000, 9_000_000].entries())
    await filled.put(`${at}`, Buffer.alloc(bytes, `photo ${at}.`))
  await filled.close()
  writeFileSync(join(path, 'scrub.json'), JSON.stringify({ ...newPass(), startedAtMs: 0 }))

  await using store = await Store.open({ ...options, scrubDays: 30 })
  const hasEnded = async () => (await store.stats()).scrub?.lastEndedAtMs !== undefined
  expect(await disks.readsOf(() => until(hasEnded, 'the pass has ended'))).toBeLessThan(16)
  expect((await store.stats()).damagedReads).toBe(0)
})
