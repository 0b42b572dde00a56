import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { sleep } from '@backpack/system'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { nodeDiskFiles } from '../../../src/engine/disk/disk-files.js'
import { turnBytes } from '../../../src/engine/disk/disk-share.js'
import { DiskTime } from '../../../src/engine/disk/disk-time.js'
import { decodeLoad, encodeLoad } from '../../../src/engine/disk/load-file.js'
import { OutsideShare, yieldingToClients } from '../../../src/engine/disk/outside-share.js'

test('a reader in another process reads less at once and rests, but only while clients wait', async () => {
  const [path, buffer] = [temporaryDirectory(), Buffer.alloc(turnBytes.maintenance + 1)]
  mkdirSync(join(path, 'incoming'))
  writeFileSync(join(path, 'volume'), buffer)
  const time = new DiskTime({ path, readOnly: false, readsInFlight: () => 0 })
  onTestFinished(() => time.close())
  const file = await yieldingToClients(nodeDiskFiles, path).open(join(path, 'volume'), 'r')
  onTestFinished(() => file.close())
  expect(await file.read(buffer, 0)).toBe(buffer.length)

  time.beginClientRead()
  for (let read = 0; read < 10_000; read++) time.endClientRead(time.beginClientRead() - 150)
  await until(async () => (await file.read(buffer, 0)) === turnBytes.maintenance, 'the reader yields')
  const share = new OutsideShare(path)
  const startedAtMs = performance.now()
  await share.run(() => sleep(30))
  expect((await share.run(async () => performance.now())) - startedAtMs).toBeGreaterThan(250)

  await time.close()
  await until(async () => (await file.read(buffer, 0)) === buffer.length, 'the reader has the disk again')
})

test('a load survives its file, and an empty or torn file means a disk that is never idle', () => {
  expect(encodeLoad({ idleRatio: 0.42, queueMs: 5_000 })).toBe('1 420 999\n')
  const random = printedRandom('loads')
  for (let round = 0; round < 200; round++) {
    const load = { idleRatio: random.between(0, 999) / 1000, queueMs: random.between(0, 999) }
    const text = encodeLoad(load)
    expect(decodeLoad(text)).toEqual(load)
    for (const other of [text.slice(0, round % text.length), random.bytes(text.length).toString('latin1')])
      expect(decodeLoad(other)).toEqual({ idleRatio: 0, queueMs: 0 })
  }
})
